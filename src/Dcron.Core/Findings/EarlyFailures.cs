using Dcron.Core.Jobs;

namespace Dcron.Core.Findings;

/// <summary>Finds the unfinished executions of a job for all nodes that have finally failed on some node, so that an
/// absent or hung node does not delay the alert.</summary>
public static class EarlyFailures
{
    // An ordinary run ends within this time of its first failure, and is then reported once, with all its nodes.
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(30);

    /// <returns>One failure per execution. Its time advances as more nodes fail.</returns>
    public static ImmutableArray<RunFailure> Find(JobState job, DateTimeOffset now)
    {
        if (
            job.Definition.Target.Nodes is not null
            || job.ConsecutiveFailures + 1 < job.Definition.Alerts.AfterFailures
        )
            return [];
        return
        [
            .. job
                .Open.Where(open =>
                    open.Attempts.CountInPhase(AttemptPhase.Ended) > 0 && !job.BelongsToDeletedJob(open)
                )
                .Select(open => Find(open, now))
                .OfType<RunFailure>(),
        ];
    }

    private static RunFailure? Find(OpenExecution open, DateTimeOffset now)
    {
        var results = NodesToRepair.GetFinalFailures(open).Select(attempt => attempt.Result!).ToList();
        var overdue = results.Select(result => result.FinishedAt + Delay).Where(at => at < now).ToList();
        if (overdue.Count == 0)
            return null;
        var worst = results.MinBy(result => Outcomes.GetSeverityRank(result.Outcome))!;
        return RunFailure.FromOutcome(new(open.Id, worst.Outcome, worst.Reason, overdue.Max()));
    }
}
