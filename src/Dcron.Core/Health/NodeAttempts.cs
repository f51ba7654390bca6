using Dcron.Core.Executions;

namespace Dcron.Core.Health;

/// <summary>The unfinished attempts that a node reports.</summary>
/// <param name="Items">The first attempts: running ones, then the rest by start time.</param>
/// <param name="Queued">The number of due attempts that are waiting for a slot or for another attempt of their
/// job.</param>
public sealed record NodeAttempts(ImmutableArray<AttemptView> Items, int Running, int Queued, int Armed)
{
    /// <summary>Why the requested job's due attempts get no slot. Null if none is waiting or the node does not report
    /// it.</summary>
    public string? WaitReason { get; init; }

    public bool IsEmpty => Running + Queued + Armed == 0;

    /// <param name="maxListed">The maximum number of attempts to list. The counts include all of them.</param>
    public static NodeAttempts FromAttempts(IEnumerable<AttemptView> attempts, int maxListed)
    {
        var all = attempts.ToList();
        var running = Count(AttemptState.Running);
        return new([.. all.Take(maxListed)], running, Count(AttemptState.Queued), Count(AttemptState.Armed));

        int Count(AttemptState state) => all.Count(a => a.State == state);
    }
}
