using System.Collections.Immutable;
using Dcron.Core.Executions;

namespace Dcron.Core.Health;

/// <summary>What a node has to do, as it says itself.</summary>
/// <param name="Items">The first of them: what runs, then the rest in the order of its time.</param>
/// <param name="Queued">Should run by now, and wait for room or for another one of their job.</param>
public sealed record NodeAttempts(ImmutableArray<AttemptView> Items, int Running, int Queued, int Armed)
{
    /// <summary>Why the due attempts of the job that was asked for get no slot; null: none waits for one, or the node does not say.</summary>
    public string? WaitReason { get; init; }

    public bool IsEmpty => Running + Queued + Armed == 0;

    /// <param name="most">More are counted, not listed.</param>
    public static NodeAttempts Of(IEnumerable<AttemptView> attempts, int most)
    {
        var all = attempts.ToList();
        return new NodeAttempts([.. all.Take(most)], Count(AttemptState.Running), Count(AttemptState.Queued), Count(AttemptState.Armed));

        int Count(AttemptState state) => all.Count(a => a.State == state);
    }
}
