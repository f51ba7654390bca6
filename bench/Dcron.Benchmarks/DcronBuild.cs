namespace Dcron.Benchmarks;

/// <summary>The programs to measure.</summary>
/// <param name="PublishedDirectory">Has a subdirectory for each program. Null selects the programs next to the
/// benchmark.</param>
internal sealed record DcronBuild(string? PublishedDirectory)
{
    public static readonly DcronBuild Current = new(
        Environment.GetEnvironmentVariable("DCRON_PUBLISHED") is { Length: > 0 } published ? published : null
    );

    /// <summary>An unpublished CLI is taken from next to the benchmark, because CI does not publish the CLI.</summary>
    public string FindProgram(string program)
    {
        var beside = Path.Combine(AppContext.BaseDirectory, program);
        if (PublishedDirectory is null)
            return beside;
        var path = Path.GetFullPath(
            Path.Combine(PublishedDirectory, Path.GetFileNameWithoutExtension(program), program)
        );
        return program == "dcron.dll" && !File.Exists(path) ? beside : path;
    }
}
