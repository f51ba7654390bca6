using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Core.Alerts;

/// <summary>
/// Decides which alerts of a job fire and resolve. Evaluation is idempotent, so a new scheduler can safely re-evaluate
/// every job.
/// </summary>
public sealed class JobIncidents
{
    private const string JobDeleted = "the job was deleted";
    private const int MaxDescription = 300;

    private readonly JobAlertFacts job;
    private readonly DateTimeOffset now;
    private readonly List<Alert> raised = [];
    private Watch watch;

    private JobIncidents(JobAlertFacts job, Watch watch, DateTimeOffset now)
    {
        this.job = job;
        this.watch = watch;
        this.now = now;
    }

    private TimeSpan Damping => job.Definition.Alerts.KeepFiringFor ?? TimeSpan.Zero;

    private RunTimes? OverlongRun =>
        job.Runs.FirstOrDefault(run => run.Outcome is null && WhyOverlong(run) is not null);

    public static AlertEntry CloseForDeletedJob(Watch watch, DateTimeOffset now) =>
        new()
        {
            Forgotten = [watch.Key],
            Alerts = watch.Open.IsEmpty ? [] : [CreateClosingAlert([.. watch.Open], JobDeleted, now)],
        };

    /// <param name="known">The job's stored alert state, or null if it has had no recent alerts.</param>
    /// <param name="floor">As in <see cref="AlertState.Floor"/>.</param>
    public static AlertEntry Evaluate(JobAlertFacts job, Watch? known, DateTimeOffset floor, DateTimeOffset now)
    {
        // A per-node line's latest result may be reported long after the watermark has passed it.
        if (job.Definition.IsLocal)
            floor = DateTimeOffset.UnixEpoch;
        known ??= new Watch(job.Name.Value, floor, []);
        var incidents = new JobIncidents(job, known, now);
        incidents.Close(alert => alert.At < job.CreatedAt, JobDeleted);
        incidents.Close(
            alert =>
                !ExpectationRules.IsApplicable(job.Definition.Expect, alert.Kind)
                && !DefaultDurationLimit.IsSourceOf(alert),
            "its SLA was removed"
        );
        incidents.DiscardFutureState();
        incidents.SyncLabelsAndOwner();
        var seen = Instants.Later(incidents.watch.Seen, floor);
        incidents.RaiseRestoredFailure();
        incidents.EvaluateProblem();
        if (!job.IsCatchingUp(now))
            incidents.EvaluateResults(seen);
        incidents.EvaluateSla(Instants.Later(job.UpdatedAt, floor));
        incidents.EvaluatePause();
        incidents.ResolveDamped();
        return incidents.watch == known
            ? new AlertEntry()
            : new AlertEntry { Watches = [incidents.watch], Alerts = [.. incidents.raised] };
    }

    private string? WhyOverlong(RunTimes run) =>
        DefaultDurationLimit.WhyExceeded(job.Definition, job.Durations, run.Length, now);

    // State recorded while the clock was far ahead would hide every result until that time.
    private void DiscardFutureState()
    {
        if (job.Last.Any(end => ClockResets.IsAhead(end.At, now)))
            return;
        Close(alert => ClockResets.IsAhead(alert.At, now), "the clock was set back");
        if (ClockResets.IsAhead(watch.Seen, now))
            watch = watch with { Seen = now - ClockResets.Tolerance };
    }

    // Labels and owner determine who sees an alert, and reminders go to the channels that currently match them.
    private void SyncLabelsAndOwner()
    {
        foreach (var open in watch.Open)
        {
            var current = (
                open with
                {
                    Labels = job.Definition.Labels,
                    Owner = job.Definition.Owner,
                }
            ).TruncateForStorage();
            if (!current.HasSameAudience(open))
                watch = watch with { Open = watch.Open.Replace(open, current) };
        }
    }

    private void EvaluateProblem()
    {
        if (job.Problem is { } problem)
        {
            Raise(
                AlertKind.Skipped,
                now,
                $"{problem.Cause}. {problem.Reason.Remedy(job.Name.Value)}",
                null,
                problem.Reason,
                isOngoing: true
            );
        }
        else if (job.IsSettled && watch.Find(AlertKind.Skipped) is { IsOngoing: true } open)
        {
            // If a due time was skipped meanwhile, only a success resolves the alert.
            var hasMissed =
                OverlapStreak.Describe(job.Last) is not null
                || RunFailure.FindLatestConclusive(job.Last)?.Outcome == Outcome.Skipped;
            if (hasMissed)
                watch = watch with { Open = watch.Open.Replace(open, open with { IsOngoing = false }) };
            else
                Clear(alert => alert.IsOngoing, now, null);
        }
    }

    private void EvaluateResults(DateTimeOffset seen)
    {
        var ends = job
            .RecentFailures.Where(s => !job.Last.Contains(s.Result) && !IsCaughtUp(s))
            .Select(s => (End: s.Result, Setback: (RunFailure?)s))
            .Concat(job.Last.Reverse().Select(end => (End: end, Setback: RunFailure.FromOutcome(end))))
            .OrderBy(x => x.End.At)
            .ToList();
        // For a per-node line, the node uploads the results of a whole outage at once. Only missed due times and the
        // latest result count, even if that result predates the line's job.
        var latest = ends.LastOrDefault(x => x.Setback is not null || x.End.Outcome == Outcome.Succeeded);
        var relevant = ends.Where(x =>
            job.Definition.IsLocal ? x == latest || x.Setback is { IsExecution: false } : x.End.At >= job.CreatedAt
        );
        foreach (var (end, setback) in relevant.Where(x => x.End.At > seen))
        {
            var before = watch;
            if (setback is not null && MeetsAlertThreshold(setback))
                Raise(
                    setback.Kind,
                    Instants.Later(end.At, job.CreatedAt),
                    setback.Cause,
                    setback.IsExecution ? end.Execution : null,
                    setback.Reason
                );
            else if (end.Outcome == Outcome.Succeeded)
                Clear(open => IsResolvedBy(open, end), end.At, end.Execution);
            if (watch != before)
                watch = watch with { Seen = end.At };
        }

        if (
            OverlapStreak.Describe(job.Last) is not { } streak
            || job.Last[0].At <= seen
            || watch.Find(AlertKind.Skipped) is { ClearedAt: null }
        )
            return;
        Raise(
            AlertKind.Skipped,
            Instants.Later(job.Last[0].At, job.CreatedAt),
            streak,
            job.Last[0].Execution,
            MissReason.Hung
        );
        watch = watch with { Seen = job.Last[0].At };
    }

    // A job restored from the trash keeps its outcomes, but its alerts were closed when it was deleted.
    private void RaiseRestoredFailure()
    {
        if (
            job.Definition.IsLocal
            || watch.Seen >= job.CreatedAt
            || job.RestoredFailure is not { } setback
            || !MeetsAlertThreshold(setback)
        )
            return;
        Raise(setback.Kind, job.CreatedAt, setback.Cause, setback.Result.Execution);
        watch = watch with { Seen = job.CreatedAt };
    }

    // Only a resume resolves the alert: after a manual success or an operator's own pause, the job still does not run.
    private void EvaluatePause()
    {
        if (job.AutomaticPause is { } pause)
            Raise(AlertKind.Paused, Instants.Later(pause.At, job.CreatedAt), $"{pause.By}: {pause.Reason}", null);
        else if (!job.IsPaused && watch.Find(AlertKind.Paused) is { } paused)
            Resolve([paused], now, null);
    }

    // The consecutive failure count is known only for the latest failure. The threshold does not apply to an alert that
    // is already firing.
    private bool MeetsAlertThreshold(RunFailure setback)
    {
        var hasThreshold =
            setback.Kind is (AlertKind.Failed or AlertKind.Lost)
            && job.Definition.Alerts.AfterFailures is not (null or 1);
        if (!hasThreshold || watch.Find(setback.Kind) is not null)
            return true;
        if (!job.ReachesThreshold)
            return false;
        var hasLaterResult = job.Last.Any(end =>
            end.At > setback.Result.At && end.Outcome is not (Outcome.Skipped or Outcome.Cancelled)
        );
        return !hasLaterResult;
    }

    // After an outage, the misfire policy skips the older due times and runs a later one in their place.
    private bool IsCaughtUp(RunFailure skip) =>
        skip is { Reason: MissReason.Misfire, IsExecution: false }
        && job.Definition.Misfire.Policy != CatchUp.Skip
        && job.Definition.NextDue(skip.Result.Execution.Due) <= skip.Result.At;

    private bool IsResolvedBy(Alert open, LastOutcome success) =>
        open.Kind switch
        {
            _ when open.IsOngoing => false,
            AlertKind.Failed or AlertKind.Lost or AlertKind.NoNode or AlertKind.Skipped => !IsForEarlierDueTime(
                success,
                open
            ),
            AlertKind.Overdue => success.At >= open.At && !(success.Execution.Due < job.RequiredDueTime),
            AlertKind.TooLong when job.Definition.Expect.RunsAtMost is null => success.At >= open.At
                && OverlongRun is null
                && !job.Open.Contains(ExecutionId.Parse(open.Execution)),
            _ => false,
        };

    // A success for an earlier due time, such as a backfill or an older concurrent run, does not resolve a later
    // failure. Exception: a rerun of a scheduled run ignores later manual runs that failed.
    private bool IsForEarlierDueTime(LastOutcome success, Alert open)
    {
        var failures = job
            .Last.Where(end => end.At >= open.At && end.At <= success.At && RunFailure.FromOutcome(end) is not null)
            .Select(end => end.Execution)
            .Concat(open.Execution.Length > 0 ? [ExecutionId.Parse(open.Execution)] : [])
            .ToList();
        var due = success.Execution.Due;
        var isRepair =
            !string.IsNullOrEmpty(success.Execution.Suffix)
            && (failures.Exists(failed => failed.Due == due) || job.Definition.NextDue(due.AddSeconds(-1)) == due);
        return failures.Exists(failed => failed.Due > due && (!isRepair || string.IsNullOrEmpty(failed.Suffix)));
    }

    /// <param name="since">Runs and deadlines up to this time are exempt from the SLA.</param>
    private void EvaluateSla(DateTimeOffset since)
    {
        if (
            ExpectationRules.FindLastDeadline(job.Definition, now) is { } deadline
            && deadline > since
            && ExpectationRules.WhyOverdue(job) is { } why
        )
            Raise(AlertKind.Overdue, deadline, why, null);
        if (OverlongRun is { } overlong)
            Raise(AlertKind.TooLong, now, WhyOverlong(overlong)!, overlong.Id);
        foreach (var (kind, run, broken) in ExpectationRules.EvaluateRuns(job))
        {
            if (broken is null)
                Clear(open => open.Kind == kind && run.SeenAt >= open.At, now, run.Id);
            else if (run.SeenAt > since)
                Raise(kind, run.SeenAt, broken, run.Id);
        }
    }

    private void Raise(
        AlertKind kind,
        DateTimeOffset at,
        string cause,
        ExecutionId? execution,
        MissReason reason = default,
        bool isOngoing = false
    )
    {
        if (watch.Find(kind) is { } firing)
        {
            if (firing.ClearedAt is not null)
                watch = watch with { Open = watch.Open.Replace(firing, firing with { ClearedAt = null }) };
            return;
        }

        var definition = job.Definition;
        var description = definition.Description.Length > 0 ? definition.Description : $"{definition.Crontab}";
        var alert = CreateAlert(kind, at, cause, execution) with
        {
            Description = Excerpt.Head(description.ReplaceLineEndings(" "), MaxDescription),
            Runbook = definition.Runbook,
            Reason = reason,
            IsOngoing = isOngoing,
        };
        watch = watch with { Open = watch.Open.Add(alert.TruncateForStorage()) };
        raised.Add(alert with { Downstream = job.Downstream });
    }

    /// <summary>Resolves the matching alerts, or starts their flap damping period.</summary>
    private void Clear(Func<Alert, bool> isOver, DateTimeOffset at, ExecutionId? execution)
    {
        var over = watch.Open.Where(alert => alert.ClearedAt is null && isOver(alert)).ToList();
        if (over.Count == 0)
            return;
        if (Damping == TimeSpan.Zero)
            Resolve(over, at, execution);
        else
            watch = watch with
            {
                Open = [.. watch.Open.Select(alert => over.Contains(alert) ? alert with { ClearedAt = at } : alert)],
            };
    }

    private void ResolveDamped()
    {
        if (watch.Open.Where(alert => alert.ClearedAt + Damping <= now).ToList() is not { Count: > 0 } over)
            return;
        Resolve(
            over,
            over.Max(alert => alert.ClearedAt!.Value),
            job.Last.FirstOrDefault(end => end.Outcome == Outcome.Succeeded)?.Execution
        );
    }

    private void Resolve(List<Alert> over, DateTimeOffset at, ExecutionId? execution)
    {
        watch = watch with { Open = watch.Open.RemoveRange(over) };
        var mark = job.Last.FirstOrDefault(end =>
            end.Execution == execution && StoredReason.IsMark(end.Outcome, end.Reason)
        );
        raised.Add(
            CreateAlert(
                AlertKind.Recovered,
                at,
                mark?.Reason ?? AlertWords.FormatRecoveryCause(at - over[0].At),
                execution
            ) with
            {
                Was = [.. over.Select(a => a.Kind)],
            }
        );
    }

    private void Close(Func<Alert, bool> isObsolete, string why)
    {
        if (watch.Open.Where(isObsolete).ToList() is not { Count: > 0 } obsolete)
            return;
        watch = watch with { Open = watch.Open.RemoveRange(obsolete) };
        raised.Add(CreateClosingAlert(obsolete, why, now));
    }

    private static Alert CreateClosingAlert(List<Alert> obsolete, string why, DateTimeOffset now) =>
        new(AlertKind.Recovered, obsolete[0].Subject, now, why)
        {
            Was = [.. obsolete.Select(alert => alert.Kind)],
            Labels = obsolete[^1].Labels,
            Owner = obsolete[^1].Owner,
            ShortName = obsolete[^1].ShortName,
            IsClosed = true,
        };

    private Alert CreateAlert(AlertKind kind, DateTimeOffset at, string cause, ExecutionId? execution) =>
        new(kind, job.Name.Value, at, cause)
        {
            Labels = job.Definition.Labels,
            Owner = job.Definition.Owner,
            ShortName = job.ShortName,
            Execution = execution?.ToString() ?? "",
        };
}
