using Dcron.Core.Nodes;
using Microsoft.Extensions.Logging;

namespace Dcron.Actors.Upgrades;

/// <summary>The version in the store by which release 0.1.0 decides at its start whether it can read all that is there.</summary>
public interface IFormatMark
{
    Task<bool> IsMarkedAsync(CancellationToken cancel);

    /// <summary>From now on that release refuses the store.</summary>
    Task MarkAsync(CancellationToken cancel);
}

/// <summary>
/// Says whether this node may write what release 0.1.0 cannot read. Every scheduler node has to agree, and the store is marked first: without
/// that such a node would start, and fail only when it takes over.
/// </summary>
/// <param name="members">The roles of each.</param>
public sealed class FormatGate(IFormatMark mark, Func<IEnumerable<IReadOnlySet<string>>> members, ILogger log, TimeProvider clock)
{
    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromSeconds(10);

    private readonly Lock gate = new();
    private Task<bool>? marking;
    private long triedAt;

    /// <summary>Scheduler nodes of that release, and those that are told to keep the way back open.</summary>
    public IReadOnlyList<string> Holders =>
        [.. members().Where(roles => roles.Contains(NodeRoles.Scheduler) && !NodeRoles.AdmitsNewFormats(roles)).Select(roles => NodeRoles.NameOf(roles) ?? "")];

    /// <summary>A node that is in no cluster knows of nobody who might object.</summary>
    public bool AllAgree => Holders.Count == 0 && members().Any();

    public async Task<bool> IsWayBackOpenAsync(CancellationToken cancel) => !await mark.IsMarkedAsync(cancel);

    /// <summary>Only for a write that would gain by it, since it closes the way back. It never waits: until the mark is there, it says no.</summary>
    internal bool TryPass()
    {
        if (!AllAgree) return false;
        lock (gate)
        {
            if (marking is { IsCompletedSuccessfully: true, Result: true }) return true;
            if (marking is null || (marking.IsCompleted && clock.GetElapsedTime(triedAt) >= TryAgainAfter))
                (triedAt, marking) = (clock.GetTimestamp(), Task.Run(MarkAsync));
            return false;
        }
    }

    private async Task<bool> MarkAsync()
    {
        try
        {
            if (await mark.IsMarkedAsync(CancellationToken.None)) return true;
            await mark.MarkAsync(CancellationToken.None);
            log.LogInformation("Large journal entries are compressed from now on, and release 0.1.0 does not start on this store any more.");
            return true;
        }
        catch (Exception e)
        {
            log.LogWarning("Large journal entries stay uncompressed for now, since the store could not be marked: {Reason}", e.Message);
            return false;
        }
    }
}
