namespace Dcron.Application.Options;

/// <summary>Information about the local node for the application services.</summary>
public sealed record ApplicationOptions(string NodeName, string DataDir, bool IsScheduler)
{
    /// <summary>Returns why the store cannot lose the named node at present, or null if it can.</summary>
    public Func<string, CancellationToken, Task<string?>> WhyNotRevocableAsync { get; init; } =
        (_, _) => Task.FromResult<string?>(null);
}
