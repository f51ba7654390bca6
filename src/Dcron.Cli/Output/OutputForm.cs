namespace Dcron.Cli.Output;

/// <summary>The values of <c>--output</c>.</summary>
internal enum OutputForm
{
    /// <summary>Human-readable text.</summary>
    Table,

    /// <summary>The server's response as JSON, for scripts.</summary>
    Json,

    /// <summary>The server's response as YAML, for editing.</summary>
    Yaml,

    /// <summary>Only names or IDs, one per line, for <c>xargs</c>.</summary>
    Name,
}
