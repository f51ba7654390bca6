using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Core.RunReports;

/// <summary>The outcome of a due time. Each due time has exactly one, so the counts add up to the total.</summary>
public enum Fate
{
    /// <summary>Succeeded, on the first run or on a rerun.</summary>
    Ran,

    /// <summary>Failed, timed out, lost, or killed while running.</summary>
    Failed,

    /// <summary>Did not start, and the skip was not intended.</summary>
    NeverRan,

    /// <summary>Running or waiting.</summary>
    Open,

    /// <summary>Skipped because of a pause, a calendar or a cooldown, or because the run was not required.</summary>
    LeftOut,

    /// <summary>Repaired outside Dcron and marked as succeeded.</summary>
    Marked,

    /// <summary>Never recorded, or already trimmed from the history.</summary>
    Unknown,
}

/// <summary>One due time of one job, with its outcome.</summary>
public sealed record DueFate(JobId Job, Fate Fate, AccountingEntry Entry)
{
    public DateTimeOffset Due => Entry.Due;

    /// <summary>The execution that a rerun of this due time replaces.</summary>
    public ExecutionId RerunTarget => new(Job, Due, Entry.Suffix);

    public bool IsFailure => Fate is Fate.Failed or Fate.NeverRan;

    /// <summary>Whether it succeeded, but did not run on some nodes that should have run it.</summary>
    public bool HasMissedNodes => Fate == Fate.Ran && Entry.Summary is { NeedsRerun: true };

    /// <summary>Whether the entry comes from a later rerun of this due time.</summary>
    public bool IsRerun => Entry.Execution is { Suffix: { Length: > 0 } suffix } && suffix != Entry.Suffix;

    /// <summary>Whether an upstream job prevented this due time from running.</summary>
    public bool IsBlockedByUpstream => Fate == Fate.NeverRan && StoredReason.IsDependencySkip(Entry.Reason);

    /// <summary>Whether this due time can be rerun. Due times blocked by an upstream job cannot, because they would run
    /// without their dependencies. Nor can those with an unknown outcome, because they may have run.</summary>
    public bool CanRunAgain =>
        (IsFailure || HasMissedNodes)
        && !IsBlockedByUpstream
        && !IsPerNodeLine
        && Entry.Summary is not { IsFinishedOnConnectedNodes: false };

    /// <summary>Whether the due time can be marked as succeeded, which requires that it failed or that its skip is
    /// final.</summary>
    public bool CanBeMarkedSucceeded =>
        !IsPerNodeLine
        && (IsFailure || Fate == Fate.LeftOut)
        && Entry is not ({ Outcome: DueTimeOutcome.Pending } or { Summary.IsFinished: false });

    /// <summary>Whether the job is a per-node crontab line. Only the line's own node can run such a due time.</summary>
    public bool IsPerNodeLine { get; init; }

    /// <summary>The upstream job that the reason names, in the format of <see cref="Cause.Text"/>.</summary>
    public JobId? BlockingJob => IsBlockedByUpstream ? StoredReason.FindUpstreamJob(Entry.Reason) : null;

    /// <summary>One outcome per due time. Runs triggered by a manual run are ignored; runs triggered by a backfill
    /// replace the skip.</summary>
    public static IEnumerable<DueFate> FromEntries(
        JobView job,
        IEnumerable<AccountingEntry> entries,
        DateTimeOffset now
    )
    {
        foreach (var same in entries.GroupBy(entry => entry.Due))
        {
            if (same.FirstOrDefault(entry => entry.Suffix.Length == 0) is not { } own)
                continue;
            var ran = same.Where(entry => entry.StartedAt is not null || entry.IsMarkedSucceeded());
            var latest =
                own.Outcome == DueTimeOutcome.Skipped
                    ? ran.MaxBy(entry => entry.StartedAt ?? entry.DecidedAt) ?? own
                    : own;
            yield return FromEntry(job, latest, now);
        }
    }

    /// <summary>The job's state in a manual or backfill workflow run, or null if the job is not part of it.</summary>
    /// <param name="runs">The job's executions of that due time, open ones first.</param>
    public static DueFate? ForWorkflowRun(
        JobView job,
        string suffix,
        IReadOnlyList<ExecutionView> runs,
        DateTimeOffset now
    )
    {
        var own = runs.Where(run => (run.InPlaceOf ?? run.Id).Suffix == suffix).ToList();
        if (own.Count == 0)
            return null;
        // As in Accounting, only a later rerun overrides a run that was marked as succeeded.
        var isMarked = own.Exists(IsMark);
        // Include all unfinished backfill runs, because an unfinished rerun does not record which execution it
        // replaces.
        var ranked = own.Concat(runs.Where(run => run is { Outcome: null, Trigger: Trigger.Backfill }))
            .OrderByDescending(run =>
                (run.Outcome is null, run.Outcome != Outcome.Skipped || IsMark(run), TimeOf(run))
            );
        return FromEntry(
            job,
            PartialReruns.Combine(
                ranked.Select(run =>
                    (ToEntry(run), job.Definition.Target.Nodes is null && !run.Request.Overrides.Nodes.IsEmpty)
                )
            ),
            now
        );

        AccountingEntry ToEntry(ExecutionView run)
        {
            var node = RunComparison.FindDecidingAttempt(run)?.Id.Node;
            var outcome = (DueTimeOutcome?)run.Outcome ?? DueTimeOutcome.Open;
            return new(run.Id.Due, outcome, run.Reason, node is "" ? null : node, run.Id)
            {
                Suffix = suffix,
                Summary = run.Summary ?? ExecutionSummaries.Summarize(run.Attempts),
                StartedAt = run.Attempts.Min(attempt => attempt.StartedAt),
            };
        }

        static bool IsMark(ExecutionView run) => StoredReason.IsMarkedSucceeded(run.Outcome, run.Reason);

        DateTimeOffset? TimeOf(ExecutionView run) =>
            isMarked ? run.Attempts.Min(one => one.PlannedAt) : run.Attempts.Max(one => one.Result?.FinishedAt);
    }

    private static DueFate FromEntry(JobView job, AccountingEntry entry, DateTimeOffset now)
    {
        if (entry.Outcome == DueTimeOutcome.Pending && job.Pause is { } pause && entry.Due > pause.At)
        {
            var author = pause.By.Length > 0 ? $" by {pause.By}" : "";
            var reason = pause.Reason.Length > 0 ? $": {pause.Reason}" : "";
            var paused = entry with { Reason = $"paused{author}{reason}" };
            return new DueFate(job.Definition.Name, pause.IsAutomatic ? Fate.NeverRan : Fate.LeftOut, paused);
        }

        // An absent or hung node must not hide the final failures of the others.
        if (
            job.Definition.Target.Nodes is null
            && entry is { Outcome: DueTimeOutcome.Open, Summary.WorstFailure: { Outcome: { } outcome } worst }
        )
            entry = entry with { Outcome = (DueTimeOutcome)outcome, Reason = worst.Reason, Node = worst.Nodes[0] };

        var fate = entry.Outcome switch
        {
            DueTimeOutcome.Succeeded => Fate.Ran,
            DueTimeOutcome.Failed when StoredReason.IsUnmetCondition(entry.Reason) => Fate.LeftOut,
            DueTimeOutcome.Skipped when entry.IsMarkedSucceeded() => Fate.Marked,
            DueTimeOutcome.Failed or DueTimeOutcome.TimedOut or DueTimeOutcome.Lost => Fate.Failed,
            DueTimeOutcome.Cancelled => entry.StartedAt is null ? Fate.NeverRan : Fate.Failed,
            DueTimeOutcome.Skipped => entry.Execution is null && StoredReason.IsIntendedSkip(entry.Reason)
                ? Fate.LeftOut
                : Fate.NeverRan,
            DueTimeOutcome.Pending
                when job.Definition.IsLocal && now - entry.Due > UnreportedDueTimes.ReportGracePeriod => Fate.Unknown,
            DueTimeOutcome.Open or DueTimeOutcome.Pending => Fate.Open,
            DueTimeOutcome.Unknown when entry.Due > now - ExecutionMerger.RecordingGracePeriod => Fate.Open,
            _ => Fate.Unknown,
        };
        return new DueFate(job.Definition.Name, fate, entry) { IsPerNodeLine = job.Definition.IsLocal };
    }
}
