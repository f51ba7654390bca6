using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Core.Alerts;

/// <summary>Decides which alerts of a job fire and resolve. Evaluation is idempotent, so a new scheduler can safely
/// re-evaluate every job.</summary>
public sealed class JobIncidentDetector
{
    private const string JobDeletedCause = "the job was deleted";
    private const int MaxDescriptionLength = 300;

    private readonly JobAlertFacts jobFacts;
    private readonly DateTimeOffset now;
    private readonly List<Alert> newAlerts = [];
    private Watch jobAlertState;

    private JobIncidentDetector(JobAlertFacts job, Watch watch, DateTimeOffset now)
    {
        this.jobFacts = job;
        jobAlertState = watch;
        this.now = now;
    }

    private TimeSpan FlapDampingPeriod => jobFacts.Definition.Alerts.KeepFiringFor ?? TimeSpan.Zero;

    private RunTimes? RunOverDefaultLimit =>
        jobFacts.RunTimings.FirstOrDefault(run => run.Outcome is null && GetDurationBreachReason(run) is not null);

    public static AlertEntry CloseForDeletedJob(Watch watch, DateTimeOffset now) =>
        new()
        {
            Forgotten = [watch.Key],
            Alerts = watch.Open.IsEmpty ? [] : [CreateClosingAlert([.. watch.Open], JobDeletedCause, now)],
        };

    /// <param name="known">The job's stored alert state, or null if it has had no recent alerts.</param>
    /// <param name="floor">As in <see cref="AlertState.EvaluationWatermark"/>.</param>
    public static AlertEntry Evaluate(JobAlertFacts job, Watch? known, DateTimeOffset floor, DateTimeOffset now)
    {
        // Ignore the watermark for a per-node line, because its node may report a result long after the watermark has
        // passed that result's time.
        if (job.Definition.IsLocal)
            floor = DateTimeOffset.UnixEpoch;
        known ??= new Watch(job.Name.Value, floor, []);
        var incidents = new JobIncidentDetector(job, known, now);
        incidents.CloseObsoleteAlerts(alert => alert.At < job.CreatedAt, JobDeletedCause);
        incidents.CloseObsoleteAlerts(
            alert =>
                !SlaRules.IsAlertKindApplicable(job.Definition.Expect, alert.Kind)
                && !DefaultDurationLimit.IsDefaultLimitAlert(alert),
            "its SLA was removed"
        );
        incidents.DiscardFutureState();
        incidents.SyncLabelsAndOwner();
        var seen = Instants.Later(incidents.jobAlertState.Seen, floor);
        incidents.RaiseAlertForRestoredJob();
        incidents.EvaluateOngoingProblem();
        if (!job.HasReportBacklog(now))
            incidents.EvaluateResults(seen);
        incidents.EvaluateSla(Instants.Later(job.UpdatedAt, floor));
        incidents.EvaluatePause();
        incidents.ResolveAlertsAfterDamping();
        return incidents.jobAlertState == known
            ? new AlertEntry()
            : new AlertEntry { Watches = [incidents.jobAlertState], Alerts = [.. incidents.newAlerts] };
    }

    private string? GetDurationBreachReason(RunTimes run) =>
        DefaultDurationLimit.GetBreachReason(jobFacts.Definition, jobFacts.DurationStatistics, run.Duration, now);

    // Discards alert state that was recorded while the clock was far ahead, because it would hide every result until
    // that time.
    private void DiscardFutureState()
    {
        if (jobFacts.LastOutcomes.Any(end => ClockResets.IsTooFarAhead(end.At, now)))
            return;
        CloseObsoleteAlerts(alert => ClockResets.IsTooFarAhead(alert.At, now), "the clock was set back");
        if (ClockResets.IsTooFarAhead(jobAlertState.Seen, now))
            jobAlertState = jobAlertState with { Seen = now - ClockResets.FutureTimeTolerance };
    }

    // Labels and owner determine who sees an alert, and reminders go to the channels that currently match them.
    private void SyncLabelsAndOwner()
    {
        foreach (var open in jobAlertState.Open)
        {
            var relabeled = open with { Labels = jobFacts.Definition.Labels, Owner = jobFacts.Definition.Owner };
            var current = relabeled.TruncateForStorage();
            if (!current.HasSameOwnerAndLabels(open))
                ReplaceFiringAlert(open, current);
        }
    }

    private void ReplaceFiringAlert(Alert old, Alert updated) =>
        jobAlertState = jobAlertState with { Open = jobAlertState.Open.Replace(old, updated) };

    private void EvaluateOngoingProblem()
    {
        if (jobFacts.CurrentProblem is { } problem)
        {
            var cause = $"{problem.Cause}. {problem.Reason.GetRemedy(jobFacts.Name.Value)}";
            RaiseAlert(AlertKind.Skipped, now, cause, null, problem.Reason, isOngoing: true);
        }
        else if (
            jobFacts.IsProblemDetectionComplete
            && jobAlertState.FindFiringAlert(AlertKind.Skipped) is { IsOngoing: true } open
        )
        {
            // The ongoing problem has ended. If a due time was skipped in the meantime, the alert keeps firing until
            // the next success.
            var hasMissed =
                OverlapStreak.Describe(jobFacts.LastOutcomes) is not null
                || RunFailure.FindLatestSuccessOrFailure(jobFacts.LastOutcomes)?.Outcome == Outcome.Skipped;
            if (hasMissed)
                ReplaceFiringAlert(open, open with { IsOngoing = false });
            else
                ResolveOrStartDamping(alert => alert.IsOngoing, now, null);
        }
    }

    private void EvaluateResults(DateTimeOffset seen)
    {
        var ends = jobFacts
            .RecentFailures.Where(s => !jobFacts.LastOutcomes.Contains(s.Result) && !IsReplacedByCatchUpRun(s))
            .Select(s => (End: s.Result, Setback: (RunFailure?)s))
            .Concat(jobFacts.LastOutcomes.Reverse().Select(end => (End: end, Setback: RunFailure.FromOutcome(end))))
            .OrderBy(x => x.End.At)
            .ToList();
        // For a per-node line, the node uploads the results of a whole outage at once. Only missed due times and the
        // latest result count, even if that result predates the line's job.
        var latest = ends.LastOrDefault(x => x.Setback is not null || x.End.Outcome == Outcome.Succeeded);
        var relevant = ends.Where(x =>
            jobFacts.Definition.IsLocal
                ? x == latest || x.Setback is { HasExecution: false }
                : x.End.At >= jobFacts.CreatedAt
        );
        foreach (var (end, setback) in relevant.Where(x => x.End.At > seen))
        {
            var before = jobAlertState;
            if (setback is not null && MeetsAlertThreshold(setback))
            {
                var execution = setback.HasExecution ? end.Execution : (ExecutionId?)null;
                var at = Instants.Later(end.At, jobFacts.CreatedAt);
                RaiseAlert(setback.Kind, at, setback.Cause, execution, setback.SkipReason);
            }
            else if (end.Outcome == Outcome.Succeeded)
                ResolveOrStartDamping(open => IsResolvedBy(open, end), end.At, end.Execution);
            if (jobAlertState != before)
                jobAlertState = jobAlertState with { Seen = end.At };
        }

        if (OverlapStreak.Describe(jobFacts.LastOutcomes) is not { } streak)
            return;
        var last = jobFacts.LastOutcomes[0];
        if (last.At <= seen || jobAlertState.FindFiringAlert(AlertKind.Skipped) is { ClearedAt: null })
            return;
        RaiseAlert(
            AlertKind.Skipped,
            Instants.Later(last.At, jobFacts.CreatedAt),
            streak,
            last.Execution,
            MissReason.Hung
        );
        jobAlertState = jobAlertState with { Seen = last.At };
    }

    // A job restored from the trash keeps its outcomes, but its alerts were closed when it was deleted.
    private void RaiseAlertForRestoredJob()
    {
        if (jobFacts.Definition.IsLocal || jobAlertState.Seen >= jobFacts.CreatedAt)
            return;
        if (jobFacts.FailureBeforeRestore is not { } setback || !MeetsAlertThreshold(setback))
            return;
        RaiseAlert(setback.Kind, jobFacts.CreatedAt, setback.Cause, setback.Result.Execution);
        jobAlertState = jobAlertState with { Seen = jobFacts.CreatedAt };
    }

    // Only a resume resolves the alert: after a manual success or an operator's own pause, the job still does not run.
    private void EvaluatePause()
    {
        if (jobFacts.AutomaticPause is { } pause)
            RaiseAlert(
                AlertKind.Paused,
                Instants.Later(pause.At, jobFacts.CreatedAt),
                $"{pause.By}: {pause.Reason}",
                null
            );
        else if (!jobFacts.IsPaused && jobAlertState.FindFiringAlert(AlertKind.Paused) is { } paused)
            ResolveAlerts([paused], now, null);
    }

    // The consecutive failure count is known only for the latest failure. The threshold does not apply to an alert that
    // is already firing.
    private bool MeetsAlertThreshold(RunFailure setback)
    {
        var hasThreshold =
            setback.Kind is (AlertKind.Failed or AlertKind.Lost)
            && jobFacts.Definition.Alerts.AfterFailures is not (null or 1);
        if (!hasThreshold || jobAlertState.FindFiringAlert(setback.Kind) is not null)
            return true;
        if (!jobFacts.HasReachedFailureThreshold)
            return false;
        var hasLaterResult = jobFacts.LastOutcomes.Any(end =>
            end.At > setback.Result.At && end.Outcome is not (Outcome.Skipped or Outcome.Cancelled)
        );
        return !hasLaterResult;
    }

    // After an outage, the misfire policy skips the older due times and runs a later one in their place.
    private bool IsReplacedByCatchUpRun(RunFailure skip) =>
        skip is { SkipReason: MissReason.Misfire, HasExecution: false }
        && jobFacts.Definition.Misfire.Policy != CatchUp.Skip
        && jobFacts.Definition.NextDue(skip.Result.Execution.Due) <= skip.Result.At;

    private bool IsResolvedBy(Alert open, LastOutcome success) =>
        open.Kind switch
        {
            _ when open.IsOngoing => false,
            AlertKind.Failed or AlertKind.Lost or AlertKind.NoNode or AlertKind.Skipped => !IsForEarlierDueTime(
                success,
                open
            ),
            AlertKind.Overdue => success.At >= open.At && !(success.Execution.Due < jobFacts.SlaDueTime),
            AlertKind.TooLong when jobFacts.Definition.Expect.RunsAtMost is null => success.At >= open.At
                && RunOverDefaultLimit is null
                && !jobFacts.UnfinishedExecutionIds.Contains(ExecutionId.Parse(open.Execution)),
            _ => false,
        };

    // A success for an earlier due time, such as a backfill or an older concurrent run, does not resolve a later
    // failure. Exception: a rerun of a scheduled run ignores later manual runs that failed.
    private bool IsForEarlierDueTime(LastOutcome success, Alert open)
    {
        var failures = jobFacts
            .LastOutcomes.Where(end => end.At >= open.At && end.At <= success.At)
            .Where(end => RunFailure.FromOutcome(end) is not null)
            .Select(end => end.Execution)
            .Concat(open.Execution.Length > 0 ? [ExecutionId.Parse(open.Execution)] : [])
            .ToList();
        var due = success.Execution.Due;
        var isRepair =
            !string.IsNullOrEmpty(success.Execution.Suffix)
            && (failures.Exists(failed => failed.Due == due) || jobFacts.Definition.NextDue(due.AddSeconds(-1)) == due);
        return failures.Exists(failed => failed.Due > due && (!isRepair || string.IsNullOrEmpty(failed.Suffix)));
    }

    /// <param name="since">Runs and deadlines up to this time are exempt from the SLA.</param>
    private void EvaluateSla(DateTimeOffset since)
    {
        var deadline = SlaRules.FindLastDeadline(jobFacts.Definition, now);
        if (deadline > since && SlaRules.GetOverdueReason(jobFacts) is { } why)
            RaiseAlert(AlertKind.Overdue, deadline.Value, why, null);
        if (RunOverDefaultLimit is { } overlong)
            RaiseAlert(AlertKind.TooLong, now, GetDurationBreachReason(overlong)!, overlong.Id);
        foreach (var (kind, run, broken) in SlaRules.EvaluateRuns(jobFacts))
        {
            if (broken is null)
                ResolveOrStartDamping(open => open.Kind == kind && run.FinishedOrObservedAt >= open.At, now, run.Id);
            else if (run.FinishedOrObservedAt > since)
                RaiseAlert(kind, run.FinishedOrObservedAt, broken, run.Id);
        }
    }

    private void RaiseAlert(
        AlertKind kind,
        DateTimeOffset at,
        string cause,
        ExecutionId? execution,
        MissReason reason = default,
        bool isOngoing = false
    )
    {
        if (jobAlertState.FindFiringAlert(kind) is { } firing)
        {
            if (firing.ClearedAt is not null)
                ReplaceFiringAlert(firing, firing with { ClearedAt = null });
            return;
        }

        var definition = jobFacts.Definition;
        var description = definition.Description.Length > 0 ? definition.Description : $"{definition.Crontab}";
        var alert = CreateAlert(kind, at, cause, execution) with
        {
            Description = Excerpt.TakeAndAppendEllipsis(description.ReplaceLineEndings(" "), MaxDescriptionLength),
            Runbook = definition.Runbook,
            Reason = reason,
            IsOngoing = isOngoing,
        };
        jobAlertState = jobAlertState with { Open = jobAlertState.Open.Add(alert.TruncateForStorage()) };
        newAlerts.Add(alert with { Downstream = jobFacts.DownstreamJobs });
    }

    /// <summary>Resolves the matching alerts, or starts their flap damping period.</summary>
    private void ResolveOrStartDamping(Func<Alert, bool> isOver, DateTimeOffset at, ExecutionId? execution)
    {
        var over = jobAlertState.Open.Where(alert => alert.ClearedAt is null && isOver(alert)).ToList();
        if (over.Count == 0)
            return;
        if (FlapDampingPeriod == TimeSpan.Zero)
            ResolveAlerts(over, at, execution);
        else
            jobAlertState = jobAlertState with { Open = [.. jobAlertState.Open.Select(StartDamping)] };

        Alert StartDamping(Alert alert) => over.Contains(alert) ? alert with { ClearedAt = at } : alert;
    }

    private void ResolveAlertsAfterDamping()
    {
        var over = jobAlertState.Open.Where(alert => alert.ClearedAt + FlapDampingPeriod <= now).ToList();
        if (over.Count == 0)
            return;
        var success = jobFacts.LastOutcomes.FirstOrDefault(end => end.Outcome == Outcome.Succeeded);
        ResolveAlerts(over, over.Max(alert => alert.ClearedAt!.Value), success?.Execution);
    }

    private void ResolveAlerts(List<Alert> over, DateTimeOffset at, ExecutionId? execution)
    {
        jobAlertState = jobAlertState with { Open = jobAlertState.Open.RemoveRange(over) };
        var mark = jobFacts.LastOutcomes.FirstOrDefault(end =>
            end.Execution == execution && StoredReason.IsMarkedSucceeded(end.Outcome, end.Reason)
        );
        var cause = mark?.Reason ?? AlertFormatter.FormatRecoveryCause(at - over[0].At);
        var recovery = CreateAlert(AlertKind.Recovered, at, cause, execution);
        newAlerts.Add(recovery with { Was = [.. over.Select(a => a.Kind)] });
    }

    private void CloseObsoleteAlerts(Func<Alert, bool> isObsolete, string why)
    {
        if (jobAlertState.Open.Where(isObsolete).ToList() is not { Count: > 0 } obsolete)
            return;
        jobAlertState = jobAlertState with { Open = jobAlertState.Open.RemoveRange(obsolete) };
        newAlerts.Add(CreateClosingAlert(obsolete, why, now));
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
        new(kind, jobFacts.Name.Value, at, cause)
        {
            Labels = jobFacts.Definition.Labels,
            Owner = jobFacts.Definition.Owner,
            ShortName = jobFacts.ShortName,
            Execution = execution?.ToString() ?? "",
        };
}
