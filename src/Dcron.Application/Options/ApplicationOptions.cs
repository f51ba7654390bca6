namespace Dcron.Application.Options;

/// <summary>Information about the local node for the application services.</summary>
public sealed record ApplicationOptions(string NodeName, string DataDir, bool IsScheduler)
{
    /// <summary>Returns why the store still needs the named node, or null if the node can be revoked.</summary>
    public Func<string, CancellationToken, Task<string?>> FindRevocationBlockerAsync { get; init; } =
        (_, _) => Task.FromResult<string?>(null);
}
