using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>A job's cursor never moves back, so after the clock was far ahead, the job waits until real time catches
/// up. A reset ends that wait. Only an operator may request it, because the due times that ran under the wrong clock
/// will run again.</summary>
public static class ClockResets
{
    /// <summary>A cursor that is ahead of the clock by less than this is ignored, because the clock catches up before
    /// an operator could react.</summary>
    public static readonly TimeSpan FutureTimeTolerance = TimeSpan.FromMinutes(1);

    public static bool IsTooFarAhead(DateTimeOffset instant, DateTimeOffset now) => instant - now > FutureTimeTolerance;

    public static Decision Reset(Decision decision)
    {
        var job = decision.Job;
        if (!IsTooFarAhead(job.Cursor, decision.Context.PlanningHorizon))
            return decision.WithReply(new JobReply.Accepted(JobChange.None, job.Revision, []));
        RewindTimestamps(decision, decision.Now);
        Planning.PlanDueTimes(decision);
        return decision.WithReply(new JobReply.Accepted(JobChange.Updated, job.Revision, []));
    }

    /// <summary>Moves the job's timestamps back. It stores the whole state as a restore does, so it needs no new
    /// storage format.</summary>
    public static void RewindTimestamps(Decision decision, DateTimeOffset now)
    {
        if (decision.State is not { Deleted: false } job)
            return;
        var second = JobState.TruncateToSecond(now);
        var rewound = job with
        {
            Cursor = Instants.Earlier(job.Cursor, second),
            StartedThrough = Instants.Earlier(job.StartedThrough, second),
            CreatedAt = Instants.Earlier(job.CreatedAt, now),
            UpdatedAt = Instants.Earlier(job.UpdatedAt, now),
            EndedAhead = [],
            Open = [.. job.Open.Select(o => o.IsScheduled && o.Due > second ? o with { Withdrawn = true } : o)],
            Last = [.. job.Last.Where(end => !IsTooFarAhead(end.At, now))],
            ScheduleSince = job.ScheduleSince > now ? null : job.ScheduleSince,
            LastRunEnd = job.LastRunEnd > now ? now : job.LastRunEnd,
            Rate = JobRate.None,
        };
        var put = new JobEvent.Put(job.Name, decision.Now, job.Definition, job.Revision) { RestoredState = rewound };
        decision.Emit(put);
        JobDecisions.RevokeExecutions(decision, open => open.Withdrawn, "the clock was reset");
    }
}
