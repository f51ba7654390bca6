namespace Dcron.Application.Options;

/// <summary>What the use cases know about the node that they run on.</summary>
public sealed record ApplicationOptions(string NodeName, string DataDir, bool IsScheduler)
{
    /// <summary>Says why the store cannot lose the named node now; null if it can.</summary>
    public Func<string, CancellationToken, Task<string?>> ObjectToRevocationAsync { get; init; } = (_, _) => Task.FromResult<string?>(null);
}
