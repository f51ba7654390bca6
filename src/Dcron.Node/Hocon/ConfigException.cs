namespace Dcron.Node.Hocon;

/// <summary>The configuration is invalid. Lists every problem with its key or position.</summary>
internal sealed class ConfigException : Exception
{
    public ConfigException(string field, string message)
        : this([new Problem(field, message)]) { }

    public ConfigException(ImmutableArray<Problem> problems)
        : base(string.Join('\n', problems)) => Problems = problems;

    public ImmutableArray<Problem> Problems { get; }
}
