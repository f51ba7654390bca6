using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Core.Night;

/// <summary>What became of a due time. Each has exactly one, so their counts add up.</summary>
public enum Fate
{
    /// <summary>It succeeded, at once or when it was run again.</summary>
    Ran,

    /// <summary>It failed, timed out, was lost, or was killed while it ran.</summary>
    Failed,

    /// <summary>It did not start, and nobody wanted that.</summary>
    NeverRan,

    /// <summary>It runs or waits.</summary>
    Open,

    /// <summary>A pause, a calendar or a cooldown left it out, or there was nothing to do.</summary>
    LeftOut,

    /// <summary>Somebody repaired it outside Dcron, and marked it as succeeded.</summary>
    Marked,

    /// <summary>The history has nothing of it, or no longer.</summary>
    Unknown,
}

/// <summary>One due time of one job, judged.</summary>
public sealed record DueFate(JobId Job, Fate Fate, AccountingEntry Entry)
{
    public DateTimeOffset Due => Entry.Due;

    /// <summary>The execution in whose place a run for this due time goes.</summary>
    public ExecutionId Place => new(Job, Due, Entry.Suffix);

    public bool IsBad => Fate is Fate.Failed or Fate.NeverRan;

    /// <summary>Somebody has asked for this due time afterwards.</summary>
    public bool IsRerun => Entry.Execution is { Suffix: { Length: > 0 } suffix } && suffix != Entry.Suffix;

    /// <summary>It did not run because of a job before it.</summary>
    public bool IsDownstream => Fate == Fate.NeverRan && StoredReason.IsDependency(Entry.Reason);

    /// <summary>What is downstream would run without what it depends on, and what is unknown may have run.</summary>
    public bool CanRunAgain => IsBad && !IsDownstream && !IsLocal;

    /// <summary>It has ended without success, or was skipped for good.</summary>
    public bool CanBeMarked => !IsLocal && (IsBad || Fate == Fate.LeftOut) && Entry.Outcome != "Pending";

    /// <summary>It belongs to a plain crontab line, whose due times only its node runs.</summary>
    public bool IsLocal { get; init; }

    /// <summary>The job that the reason names, as <see cref="Cause.Text"/> has it.</summary>
    public JobId? Blamed => IsDownstream ? StoredReason.UpstreamJob(Entry.Reason) : null;

    /// <summary>One for each due time. What ran after a run by hand has none; what ran after a backfill stands in for what was skipped.</summary>
    public static IEnumerable<DueFate> Of(JobView job, IEnumerable<AccountingEntry> entries, DateTimeOffset now)
    {
        foreach (var same in entries.GroupBy(entry => entry.Due))
        {
            if (same.FirstOrDefault(entry => entry.Suffix.Length == 0) is not { } own) continue;
            var ran = same.Where(entry => entry.StartedAt is not null || entry.IsMark());
            var latest = own.Outcome == nameof(Outcome.Skipped) ? ran.MaxBy(entry => entry.StartedAt ?? entry.DecidedAt) ?? own : own;
            yield return Of(job, latest, now);
        }
    }

    /// <summary>The state of a job in a run that a manual run or a backfill began. Null: it has no part in that run.</summary>
    /// <param name="runs">The job's executions of that due time, open ones first.</param>
    public static DueFate? OfRun(JobView job, string suffix, IReadOnlyList<ExecutionView> runs, DateTimeOffset now)
    {
        var own = runs.Where(run => (run.InPlaceOf ?? run.Id).Suffix == suffix).ToList();
        if (own.Count == 0) return null;
        // As in Accounting, only a later rerun overrides a mark.
        var isMarked = own.Exists(IsMark);
        // An open rerun does not say whose place it takes.
        var latest = own.Concat(runs.Where(run => run is { Outcome: null, Trigger: Trigger.Backfill }))
            .MaxBy(run => (run.Outcome is null, run.Outcome != Outcome.Skipped || IsMark(run), TimeOf(run)))!;
        var node = RunComparison.Deciding(latest)?.Id.Node;
        var entry = new AccountingEntry(latest.Id.Due, latest.Outcome?.ToString() ?? "Open", latest.Reason, node is "" ? null : node, latest.Id);
        return Of(job, entry with { Suffix = suffix, StartedAt = latest.Attempts.Min(attempt => attempt.StartedAt) }, now);

        static bool IsMark(ExecutionView run) => StoredReason.IsMark(run.Outcome, run.Reason);

        DateTimeOffset? TimeOf(ExecutionView run) => isMarked ? run.Attempts.Min(one => one.PlannedAt) : run.Attempts.Max(one => one.Result?.FinishedAt);
    }

    private static DueFate Of(JobView job, AccountingEntry entry, DateTimeOffset now)
    {
        if (entry.Outcome == "Pending" && job.Pause is { } pause && entry.Due > pause.At)
        {
            var reason = "paused" + (pause.By.Length > 0 ? $" by {pause.By}" : "") + (pause.Reason.Length > 0 ? $": {pause.Reason}" : "");
            return new DueFate(job.Definition.Name, pause.IsAutomatic ? Fate.NeverRan : Fate.LeftOut, entry with { Reason = reason });
        }

        var fate = entry.Outcome switch
        {
            nameof(Outcome.Succeeded) => Fate.Ran,
            nameof(Outcome.Skipped) when entry.IsMark() => Fate.Marked,
            nameof(Outcome.Failed) or nameof(Outcome.TimedOut) or nameof(Outcome.Lost) => Fate.Failed,
            nameof(Outcome.Cancelled) => entry.StartedAt is null ? Fate.NeverRan : Fate.Failed,
            nameof(Outcome.Skipped) => entry.Execution is null && StoredReason.IsIntendedSkip(entry.Reason) ? Fate.LeftOut : Fate.NeverRan,
            "Pending" when job.Definition.IsLocal && now - entry.Due > Unreported.Tolerance => Fate.Unknown,
            "Open" or "Pending" => Fate.Open,
            "Unknown" when entry.Due > now - ExecutionFacts.RecordUnderWay => Fate.Open,
            _ => Fate.Unknown,
        };
        return new DueFate(job.Definition.Name, fate, entry) { IsLocal = job.Definition.IsLocal };
    }
}
