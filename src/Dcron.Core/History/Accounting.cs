using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Core.History;

/// <summary>Accounts for every due time of a job, to show that none is lost. It merges recorded, unfinished, skipped
/// and future due times, and marks any other due time of the current schedule as Unknown. It has no side
/// effects.</summary>
/// <remarks>For each due time, an unfinished execution takes precedence (it may still change the outcome), then a
/// recorded one, then a skip, then the current schedule. Due times before the job's last change are known only from
/// records. Manual runs have no due time and are omitted, but dependent runs that they triggered, or should have, get
/// separate entries.</remarks>
public static class Accounting
{
    /// <summary>The maximum number of due times per request.</summary>
    public const int MaxEntries = 10_000;

    /// <summary>
    /// One entry per due time and <see cref="AccountingEntry.Suffix"/> after <paramref name="from"/> and through
    /// <paramref name="to"/>, oldest first.
    /// </summary>
    /// <param name="recorded">The history for the same range.</param>
    /// <param name="candidates">Null to omit candidate nodes.</param>
    /// <param name="scheduled">The due times that get an entry even without a record. Null for all due times of the
    /// current schedule.</param>
    /// <exception cref="TooManyDueTimesException">There are more than <see cref="MaxEntries"/>.</exception>
    public static ImmutableArray<AccountingEntry> BuildEntries(
        JobView job,
        RecordedRange recorded,
        DateTimeOffset from,
        DateTimeOffset to,
        DateTimeOffset now,
        CandidateHistory? candidates = null,
        IEnumerable<DateTimeOffset>? scheduled = null
    )
    {
        // A per-node crontab line has no candidate nodes: it runs on its own node even if the scheduler cannot see that
        // node.
        var candidateHistory = candidates is null || job.Definition.IsLocal ? CandidateHistory.Empty(job) : candidates;
        var account = new EntryCollector(job.Definition.Name, from, to);
        var lastRunEnd = job.OpenExecutions.Any() ? FindLastRunEnd(job, recorded) : null;
        foreach (var open in job.OpenExecutions.Where(o => o.Trigger != Trigger.Manual))
            account.Add(
                CreateOpenEntry(job, open, lastRunEnd, candidateHistory, now) with
                {
                    Summary = SummarizeOpen(job, open, recorded),
                }
            );
        // An execution that ran takes precedence over one that never started, and a rerun over an earlier run.
        var ended = recorded
            .Executions.Where(e => e.Attempts.Any(a => a.Trigger != Trigger.Manual))
            .OrderByDescending(e => e.Attempts.Max(a => a.Result.FinishedAt))
            .Select(e => CreateFinishedEntry(e, candidateHistory))
            .ToList();
        // If a due time was manually marked as succeeded, only a rerun that was planned later overrides the mark.
        // Sorting by planning time keeps a lost attempt's late result, or a result from a node with a fast clock, from
        // overriding it.
        var marked = ended.Where(e => e.IsMarkedSucceeded()).Select(e => e.Due).ToHashSet();
        var ranked = ended
            .OrderBy(e => e.Outcome == DueTimeOutcome.Skipped && !e.IsMarkedSucceeded())
            .ThenByDescending(e => marked.Contains(e.Due) ? e.DecidedAt : null);
        var named = recorded
            .Executions.Where(e => e.Attempts.Any(a => a.ManualRunRequest is { Overrides.Nodes.IsEmpty: false }))
            .Select(e => e.Id)
            .ToHashSet();
        var latest =
            named.Count == 0 || job.Definition.Target.Nodes is not null
                ? ranked
                : ranked
                    .GroupBy(e => (e.Due, e.Suffix), e => (e, named.Contains(e.Execution!.Value)))
                    .Select(same => PartialReruns.Combine(same));
        foreach (var entry in latest)
            account.Add(entry);
        foreach (var skip in recorded.Skips)
            AddSkippedEntries(account, job.Definition, skip, candidateHistory.GetCandidatesAt(skip.At));

        var trimmed = recorded.TrimmedThrough ?? DateTimeOffset.MinValue;
        // The schedule of a quarantined job is not safe to evaluate.
        if (job.QuarantineReason is not null)
            return account.GetEntries();
        foreach (var due in scheduled ?? DueTimes.Between(job.Definition, Instants.Later(from, job.UpdatedAt), to))
            account.Add(CreateEntryWithoutRecord(job, due, trimmed, now, candidateHistory));
        return account.GetEntries();
    }

    private static AccountingEntry CreateOpenEntry(
        JobView job,
        ExecutionView open,
        DateTimeOffset? lastRunEnd,
        CandidateHistory candidateHistory,
        DateTimeOffset now
    )
    {
        var left = open.Attempts.Where(a => a.Result is null).ToList();
        var decided = left.Exists(a => a.State == AttemptState.Unplaced) ? null : left.Max(a => a.PlannedAt);
        var states = left.Select(a =>
            a.Reason.Length > 0 ? $"{a.State.ToWireName()}: {a.Reason}" : a.State.ToWireName()
        );
        var nodes = JoinNodeNames(left.Select(a => a.Id.Node));
        return new(open.Id.Due, DueTimeOutcome.Open, string.Join(", ", states.Distinct()), nodes, open.Id)
        {
            Suffix = GetEntrySuffix(open.Id, open.Trigger),
            StartedAt = open.Attempts.Min(a => a.StartedAt),
            ToStartAt = open
                .Attempts.Where(a => a.StartedAt is not null)
                .Min(a => GetExpectedStart(job, a, lastRunEnd)),
            DecidedAt = decided,
            Candidates = candidateHistory.GetCandidatesAt(decided ?? now),
        };
    }

    private static ExecutionSummary? SummarizeOpen(JobView job, ExecutionView open, RecordedRange recorded) =>
        job.Definition.Target.Nodes is null && open.Attempts.Any(a => a.Result is not null)
            ? ExecutionSummaries.Summarize(
                open.Attempts,
                recorded.Executions.LastOrDefault(e => e.Id == open.Id)?.Summary
            )
            : null;

    private static DateTimeOffset? GetExpectedStart(JobView job, AttemptView attempt, DateTimeOffset? lastRunEnd)
    {
        if (attempt.PlannedStartAt is not { } at)
            return null;
        return PendingPlacement.GetUnblockedTime(job.Definition, job.LastOutcomes, asked: null, at) is { } turn
            ? Instants.Later(at, Instants.Earlier(turn, lastRunEnd ?? turn))
            : at;
    }

    // The job has only the time at which the scheduler recorded the end, which an outage delays.
    private static DateTimeOffset? FindLastRunEnd(JobView job, RecordedRange recorded) =>
        job.LastOutcomes.FirstOrDefault(last => last.Outcome != Outcome.Skipped) is { } run
            ? recorded.Executions.FirstOrDefault(e => e.Id == run.Execution)?.Attempts.Max(a => a.Result.FinishedAt)
            : null;

    // The entry of a successful execution lists all nodes that succeeded. For any other outcome, it names only the node
    // whose attempt decided the outcome.
    private static AccountingEntry CreateFinishedEntry(RecordedExecution execution, CandidateHistory candidateHistory)
    {
        var decisive = ExecutionViews.GetDecidingAttempt(execution);
        var outcome = decisive.Result.Outcome;
        var summary = ExecutionSummaries.Summarize(execution);
        var succeeded = execution.IsCondensed
            ? summary!.Groups.Where(group => group.Outcome == Outcome.Succeeded).SelectMany(group => group.Nodes)
            : execution.Attempts.Where(a => a.Result.Outcome == Outcome.Succeeded).Select(a => a.Id.Node);
        var nodes = outcome == Outcome.Succeeded ? JoinNodeNames(succeeded) : decisive.Id.Node;
        var reason = decisive.Result.Reason;
        return new(execution.Id.Due, (DueTimeOutcome)outcome, reason, nodes is "" ? null : nodes, execution.Id)
        {
            // A rerun of a manual run keeps the manual run's suffix, so that it is not counted as a scheduled run.
            Suffix = decisive.ManualRunRequest?.InPlaceOf ?? GetEntrySuffix(execution.Id, decisive.Trigger),
            StartedAt = execution.Attempts.Min(a => a.Result.StartedAt),
            ToStartAt = Lateness.GetExpectedStart(execution),
            DecidedAt = execution.Attempts.Min(a => a.PlannedAt),
            Candidates = candidateHistory.GetCandidatesFor(execution),
            Summary = summary,
        };
    }

    // A backfill gets no suffix, because it runs the due time itself.
    private static string GetEntrySuffix(ExecutionId id, Trigger trigger) =>
        trigger == Trigger.After ? id.Suffix ?? "" : "";

    private static void AddSkippedEntries(
        EntryCollector account,
        JobDefinition job,
        SkipRecord skip,
        Candidates? candidates
    )
    {
        var outcome = StoredReason.IsUnrecorded(skip.Reason) ? DueTimeOutcome.Unknown : DueTimeOutcome.Skipped;
        if (AfterSchedule.IsAfterScheduleText(skip.Schedule))
        {
            account.Add(CreateSkipEntry(skip.Through, skip.Reason));
            return;
        }

        var after = Instants.Later(account.From, skip.After);
        var through = Instants.Earlier(skip.Through, account.To);
        if (GetNextDueFunction(job, skip) is { } next)
        {
            for (var due = next(after); due <= through; due = next(due.Value))
                account.Add(CreateSkipEntry(due.Value, skip.Reason));
        }
        else if (skip.Through > account.From && skip.Through <= account.To)
        {
            var note = $"due times through here of '{skip.Schedule}', which can no longer be read";
            account.Add(CreateSkipEntry(skip.Through, $"{skip.Reason} ({note})"));
        }

        AccountingEntry CreateSkipEntry(DateTimeOffset due, string reason) =>
            new(due, outcome, reason, null, null)
            {
                Suffix = skip.Suffix,
                DecidedAt = skip.At,
                Candidates = candidates,
            };
    }

    // The current schedule is bounded by startsAt and expiresAt. The bounds of an earlier schedule are unknown.
    private static Func<DateTimeOffset, DateTimeOffset?>? GetNextDueFunction(JobDefinition job, SkipRecord skip)
    {
        if (skip.Schedule == job.Schedule.Text && skip.TimeZone == job.Schedule.TimeZone)
            return job.WhyUninterpretable() is null ? job.NextDue : null;
        if (!ScheduleParser.TryParse(skip.Schedule, skip.TimeZone, skip.Job, out var schedule, out _))
            return null;
        return (job.Crontab is null ? schedule : schedule.WithCronDaylightSaving()).GetNextDueTime;
    }

    private static AccountingEntry CreateEntryWithoutRecord(
        JobView job,
        DateTimeOffset due,
        DateTimeOffset trimmed,
        DateTimeOffset now,
        CandidateHistory candidateHistory
    )
    {
        // This check comes before the pause check, because the node of a per-node line may not have received the pause
        // yet and may still have run it.
        if (job.Definition.IsLocal && due > job.ScheduleCursor && due <= now)
            return Pending(
                (due > job.Pause?.At ? "the job is paused; " : "") + UnreportedDueTimes.FormatReason(job.Definition)
            );
        // A failure that is recorded late can pause the job before an earlier due time is planned.
        if (job.Pause is { } pause && (due > pause.At || due > job.ScheduleCursor))
            return Pending("the job is paused");
        if (due > now)
            return Pending("");
        if (due > job.ScheduleCursor)
            return new(due, DueTimeOutcome.Pending, "waiting for a node or for the scheduler", null, null)
            {
                Candidates = candidateHistory.GetCandidatesAt(now),
            };
        if (due <= trimmed)
            return new(due, DueTimeOutcome.Trimmed, "removed by history retention", null, null);
        var isRecent = due > now - ExecutionMerger.RecordingGracePeriod;
        var reason = isRecent ? "no record yet; it may still be written" : "no record";
        return new(due, DueTimeOutcome.Unknown, reason, null, null);

        AccountingEntry Pending(string cause) => new(due, DueTimeOutcome.Pending, cause, null, null);
    }

    private static string? JoinNodeNames(IEnumerable<string> nodes)
    {
        var text = string.Join(", ", nodes.Where(n => n.Length > 0).Distinct().Order(StringComparer.Ordinal));
        return text.Length > 0 ? text : null;
    }

    /// <summary>Keeps only the first entry that is added for each due time and suffix.</summary>
    private sealed class EntryCollector(JobId job, DateTimeOffset from, DateTimeOffset to)
    {
        private readonly HashSet<AccountingEntry> entries = new(
            EqualityComparer<AccountingEntry>.Create(
                (a, b) => Compare(a!, b!) == 0,
                entry => HashCode.Combine(entry.Due, entry.Suffix)
            )
        );

        public DateTimeOffset From => from;

        public DateTimeOffset To => to;

        public void Add(AccountingEntry entry)
        {
            if (entry.Due <= from || entry.Due > to || !entries.Add(entry))
                return;
            if (entries.Count > MaxEntries)
                throw new TooManyDueTimesException(job, from, to);
        }

        public ImmutableArray<AccountingEntry> GetEntries() => entries.ToImmutableArray().Sort(Compare);

        private static int Compare(AccountingEntry a, AccountingEntry b) =>
            a.Due != b.Due ? a.Due.CompareTo(b.Due) : string.CompareOrdinal(a.Suffix, b.Suffix);
    }
}

/// <summary>The requested range has too many due times or records for one request. The message gives the
/// remedy.</summary>
public sealed class TooManyDueTimesException(string message) : Exception(message)
{
    public TooManyDueTimesException(JobId job, DateTimeOffset from, DateTimeOffset to)
        : this(
            $"{job} has more than {Accounting.MaxEntries} due times from {from:u} to {to:u}. Choose a shorter time range."
        ) { }
}
