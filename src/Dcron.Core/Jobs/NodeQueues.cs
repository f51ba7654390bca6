using Dcron.Core.Definitions;

namespace Dcron.Core.Jobs;

/// <summary>Tells the attempts that an independent node's own runs kept waiting from those that the node only missed.
/// The misfire policy applies to the latter alone.</summary>
internal static class NodeQueues
{
    // As in FailureGuard, no more executions run at once than may still fail.
    public static int? GetMaxConcurrentRuns(JobState job, string node)
    {
        if (job.Definition.Overlap != OverlapPolicy.Allow)
            return 1;
        return NodeFailures.GetRemaining(job, node) is { } remaining ? Math.Max(1, remaining) : null;
    }

    public static IEnumerable<OpenAttempt> GetUnfinished(JobState job, string node) =>
        job.Open.SelectMany(open => open.Attempts.OnNode(node)).Where(attempt => !attempt.IsFinished);

    public static bool WasQueued(JobState job, OpenAttempt attempt) =>
        attempt.QueuedUntil is not null || IsQueued(job, attempt);

    /// <summary>The time of a crash is unknown, so a run that it interrupted is ahead until it has a result.</summary>
    public static bool IsQueued(JobState job, OpenAttempt attempt)
    {
        if (job.Definition is not { Target.Independent: true, Overlap: OverlapPolicy.Queue or OverlapPolicy.Allow })
            return false;
        // A node is given an attempt only when its turn has come.
        if (attempt is not { Phase: AttemptPhase.Unplaced, Id.Number: 1 } || attempt.On != default)
            return false;
        return GetMaxConcurrentRuns(job, attempt.Id.Node) is { } room
            && GetUnfinished(job, attempt.Id.Node).Where(IsAhead).Skip(room - 1).Any();

        // An overdue retry waits for its node, so it holds back nothing that the absence would not.
        bool IsAhead(OpenAttempt other) => other.HasBegun || (other.Id.Number > 1 && other.StartAt > attempt.StartAt);
    }

    /// <summary>Records a run's end in the attempts that waited for it, since its execution may close.</summary>
    /// <param name="job">The state in which the run is still unfinished.</param>
    public static JobState RecordRunEnd(JobState job, string node, DateTimeOffset end)
    {
        return job with { Open = [.. job.Open.Select(Mark)] };

        OpenExecution Mark(OpenExecution open) =>
            open.FindAttempt(new(open.Id, node, 1)) is { } waiting && waiting.StartAt < end && IsQueued(job, waiting)
                ? open.WithAttempt(waiting with { QueuedUntil = end })
                : open;
    }
}
