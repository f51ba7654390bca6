using Dcron.Core.Crontabs;
using Dcron.Core.Findings;
using Dcron.Core.Rules;
using Dcron.Core.Work;

namespace Dcron.Core.Alerts;

/// <summary>Keeps a job's alerts in step with its findings and its definition.</summary>
public static class JobAlerts
{
    private const string JobDeletedCause = "the job was deleted";
    private const int MaxDescriptionLength = 300;

    public static AlertEntry CloseForDeletedJob(Watch watch, DateTimeOffset now)
    {
        var tracker = new IncidentTracker(watch, now);
        tracker.Withdraw(_ => true, JobDeletedCause);
        return tracker.ForgetSubject();
    }

    /// <param name="known">The job's stored alert state, or null if it has had no recent alerts.</param>
    /// <param name="floor">As in <see cref="AlertState.EvaluationWatermark"/>.</param>
    public static AlertEntry Evaluate(
        JobAlertFacts job,
        Watch? known,
        DateTimeOffset floor,
        DateTimeOffset now,
        AlertEnricher? enrich = null
    )
    {
        // The node of a per-node line may report a result long after the watermark has passed it.
        if (job.Definition.IsLocal)
            floor = DateTimeOffset.UnixEpoch;
        var tracker = new IncidentTracker(known ?? new Watch(job.Name.Value, floor, []), CreateTemplate(job), now)
        {
            DampingPeriod = job.Definition.Alerts.KeepFiringFor ?? TimeSpan.Zero,
            Enrich = enrich ?? ((alert, _) => alert),
            StaysClosed = closed => IsExitCodeUsedAsCondition(job, closed),
        };
        tracker.Withdraw(alert => alert.At < job.CreatedAt, JobDeletedCause);
        // State that was recorded while the clock was far ahead would hide every result until that time.
        if (!job.LastOutcomes.Any(end => ClockResets.IsTooFarAhead(end.At, now)))
        {
            tracker.Withdraw(alert => ClockResets.IsTooFarAhead(alert.At, now), "the clock was set back");
            if (ClockResets.IsTooFarAhead(tracker.State.Seen, now))
                tracker.State = tracker.State with { Seen = now - ClockResets.FutureTimeTolerance };
        }

        // Labels and owner determine who sees an alert, and reminders go to the channels that currently match them.
        foreach (var open in tracker.State.Open)
        {
            var relabeled = open with { Labels = job.Definition.Labels, Owner = job.Definition.Owner };
            if (relabeled.TruncateForStorage() is var current && !current.HasSameOwnerAndLabels(open))
                tracker.Replace(open, current);
        }

        new JobCheck(job, tracker, now).Run(tracker.State.Seen, floor);
        tracker.EndDamping(job.LastOutcomes.FirstOrDefault(end => end.Outcome == Outcome.Succeeded)?.Execution);
        return tracker.Changes with { Alerts = [.. tracker.Changes.Alerts.Select(alert => QuoteMark(job, alert))] };
    }

    // A line such as grep succeeds now and then, which must not bring its closed alert back. An edit does.
    private static bool IsExitCodeUsedAsCondition(JobAlertFacts job, Alert closed) =>
        closed is { Kind: AlertKind.Failed, Cause.Length: > 0 }
        && job.Definition.Crontab is not null
        && (closed.ClearedAt >= job.UpdatedAt || closed.CommandHash == CreateTemplate(job).CommandHash)
        && !LineConditions.DiscardsErrors(job.Definition.Work);

    private static Alert QuoteMark(JobAlertFacts job, Alert alert)
    {
        var marks = job.LastOutcomes.Where(end => StoredReason.IsMarkedSucceeded(end.Outcome, end.Reason));
        var mark = marks.FirstOrDefault(end => $"{end.Execution}" == alert.Execution);
        return alert.Kind == AlertKind.Recovered && mark is not null ? alert with { Cause = mark.Reason } : alert;
    }

    private static Alert CreateTemplate(JobAlertFacts job)
    {
        var definition = job.Definition;
        var description = definition.Description.Length > 0 ? definition.Description : $"{definition.Crontab}";
        return new(default, job.Name.Value, job.CreatedAt, "")
        {
            Labels = definition.Labels,
            Owner = definition.Owner,
            ShortName = job.ShortName,
            LineNode = definition.IsLocal ? definition.Crontab!.Nodes[0] : "",
            Description = Excerpt.TakeAndAppendEllipsis(description.ReplaceLineEndings(" "), MaxDescriptionLength),
            Runbook = definition.Runbook,
            CommandHash = definition is { Crontab: not null, Work: ShellWork { Command: { } line } }
                ? (uint)StableHash.Compute(line)
                : 0,
            Downstream = job.DownstreamJobs,
        };
    }
}
