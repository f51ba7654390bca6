using System.Collections.Immutable;

namespace Dcron.Core.Jobs;

/// <summary>Counts each node's consecutive failed executions, for <c>pauseAfterFailures</c> with independent nodes.
/// An execution counts from its first failed attempt until a retry succeeds.</summary>
internal static class NodeFailures
{
    // Replaced machines never succeed again, so their counts are dropped once there are this many.
    private const int MaxFormerNodes = 1000;

    /// <summary>How many more executions may fail on the node, or null if that is not limited.</summary>
    public static int? GetRemaining(JobState job, string node) =>
        job.Definition is { Target.Independent: true, PauseAfterFailures: > 0 and var limit }
            ? limit - (job.FailuresByNode?.GetValueOrDefault(node) ?? 0)
            : null;

    public static bool IsAnyNodePaused(JobState job) =>
        job.FailuresByNode?.Keys.Any(node => GetRemaining(job, node) <= 0) == true;

    public static ImmutableDictionary<string, int>? Apply(JobState job, OpenExecution open, JobEvent.AttemptFinished e)
    {
        var node = e.Attempt.Node;
        if (GetRemaining(job, node) is null)
            return null;
        var counts = job.FailuresByNode ?? [];
        if (e.Result.Outcome == Outcome.Succeeded)
            counts = counts.Remove(node);
        else if (e.Attempt.Number == 1 && node.Length > 0 && FailureStreak.IsFailure(e.Result.Outcome))
            counts = counts.SetItem(node, counts.GetValueOrDefault(node) + 1);
        if (!open.IsManual && node.Length > 0 && counts.Count > open.Attempts.Length + MaxFormerNodes)
            counts = WithoutFormerNodes(counts, open);
        return counts.IsEmpty ? null : counts;
    }

    public static ImmutableDictionary<string, int>? Without(JobState job, string node) =>
        job.FailuresByNode?.Remove(node) is { IsEmpty: false } left ? left : null;

    private static ImmutableDictionary<string, int> WithoutFormerNodes(
        ImmutableDictionary<string, int> counts,
        OpenExecution open
    ) => counts.RemoveRange(counts.Keys.Where(name => !open.Attempts.OnNode(name).Any()));
}
