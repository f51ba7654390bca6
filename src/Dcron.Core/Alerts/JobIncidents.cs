using Dcron.Core.Jobs;

namespace Dcron.Core.Alerts;

/// <summary>Which troubles of a job begin and which end. Judged again, the same sight gives nothing: so a new scheduler may look at everything anew.</summary>
public sealed class JobIncidents
{
    private readonly JobAlertFacts job;
    private readonly List<Alert> raised = [];
    private Watch watch;

    private JobIncidents(JobAlertFacts job, Watch watch) => (this.job, this.watch) = (job, watch);

    /// <param name="known">Null: nothing has been told of it lately.</param>
    /// <param name="floor">As in <see cref="AlertState.Floor"/>.</param>
    public static AlertEntry Judge(JobAlertFacts job, Watch? known, DateTimeOffset floor, DateTimeOffset now)
    {
        // The latest result of a plain crontab line may arrive long after the floor has passed it.
        if (job.Definition.IsLocal) floor = DateTimeOffset.UnixEpoch;
        known ??= new Watch(job.Name.Value, floor, []);
        var open = known.Open.RemoveAll(alert => alert.At < job.CreatedAt || !ExpectationRules.Holds(job.Definition.Expect, alert.Kind));
        var troubles = new JobIncidents(job, known with { Open = open });
        if (!job.IsCatchingUp(now)) troubles.JudgeEnds(Instants.Later(known.Seen, floor));
        troubles.JudgeExpectations(Instants.Later(job.UpdatedAt, floor), now);
        return troubles.watch == known ? new AlertEntry() : new AlertEntry { Watches = [troubles.watch], Alerts = [.. troubles.raised] };
    }

    private void JudgeEnds(DateTimeOffset seen)
    {
        var ends = job.Setbacks.Where(s => !job.Last.Contains(s.End) && !IsCaughtUp(s)).Select(s => (s.End, Setback: (Setback?)s))
            .Concat(job.Last.Reverse().Select(end => (End: end, Setback: Setback.Of(end))))
            .OrderBy(x => x.End.At);
        // A node uploads the results of a whole outage. Only the last one is news, even if it is older than the mirror.
        var relevant = job.Definition.IsLocal
            ? ends.Where(x => x.Setback is not null || x.End.Outcome == Outcome.Succeeded).TakeLast(1)
            : ends.Where(x => x.End.At >= job.CreatedAt);
        foreach (var (end, setback) in relevant.Where(x => x.End.At > seen))
        {
            var before = raised.Count;
            if (setback is not null) Raise(setback.Kind, Instants.Later(end.At, job.CreatedAt), setback.Cause, setback.IsExecution ? end.Execution : null);
            else if (end.Outcome == Outcome.Succeeded) Close(open => IsMendedBy(open, end), end.At, end.Execution);
            if (raised.Count > before) watch = watch with { Seen = end.At };
        }

        if (OverlapStreak.Describe(job.Last) is not { } streak || job.Last[0].At <= seen || watch.Find(AlertKind.Skipped) is not null) return;
        Raise(AlertKind.Skipped, Instants.Later(job.Last[0].At, job.CreatedAt), streak, job.Last[0].Execution);
        watch = watch with { Seen = job.Last[0].At };
    }

    // After an outage the misfire policy skips the older due times, and a later one runs for them.
    private bool IsCaughtUp(Setback skip) =>
        skip is { Kind: AlertKind.Skipped, IsExecution: false } && job.Definition.NextDue(skip.End.Execution.Due) <= skip.End.At;

    private bool IsMendedBy(Alert open, LastOutcome success) => open.Kind switch
    {
        AlertKind.Failed or AlertKind.Lost or AlertKind.NoNode or AlertKind.Skipped => !IsForEarlierDueTime(success, open),
        AlertKind.Overdue => success.At >= open.At && !(success.Execution.Due < job.Owed),
        _ => false,
    };

    // A backfill of last week says nothing about today's run. A manual attempt in between does not devalue the repair of a scheduled one.
    private bool IsForEarlierDueTime(LastOutcome success, Alert open) =>
        job.Last.Where(end => end.At >= open.At && end.At <= success.At && Setback.Of(end) is not null).Select(end => end.Execution)
            .Concat(open.Execution.Length > 0 ? [ExecutionId.Parse(open.Execution)] : [])
            .Any(failed => string.IsNullOrEmpty(failed.Suffix) && failed.Due > success.Execution.Due);

    /// <param name="since">What was over by then was expected of nobody.</param>
    private void JudgeExpectations(DateTimeOffset since, DateTimeOffset now)
    {
        if (ExpectationRules.Deadline(job.Definition, now) is { } deadline && deadline > since && ExpectationRules.WhyOverdue(job) is { } why)
            Raise(AlertKind.Overdue, deadline, why, null);
        foreach (var (kind, run, broken) in ExpectationRules.Verdicts(job))
        {
            if (broken is null) Close(open => open.Kind == kind && run.SeenAt >= open.At, now, run.Id);
            else if (run.SeenAt > since) Raise(kind, run.SeenAt, broken, run.Id);
        }
    }

    private void Raise(AlertKind kind, DateTimeOffset at, string cause, ExecutionId? execution)
    {
        if (watch.Find(kind) is not null) return;
        var alert = About(kind, at, cause, execution);
        watch = watch with { Open = watch.Open.Add(alert.Shortened()) };
        raised.Add(alert with { Downstream = job.Downstream });
    }

    private void Close(Func<Alert, bool> isOver, DateTimeOffset at, ExecutionId execution)
    {
        var over = watch.Open.Where(isOver).ToList();
        if (over.Count == 0) return;
        watch = watch with { Open = watch.Open.RemoveRange(over) };
        raised.Add(About(AlertKind.Recovered, at, AlertWords.After(at - over[0].At), execution) with { Was = [.. over.Select(a => a.Kind)] });
    }

    private Alert About(AlertKind kind, DateTimeOffset at, string cause, ExecutionId? execution) =>
        new(kind, job.Name.Value, at, cause) { Labels = job.Definition.Labels, Owner = job.Definition.Owner, Execution = execution?.ToString() ?? "" };
}
