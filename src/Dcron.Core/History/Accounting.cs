using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Core.History;

/// <summary>
/// What became of each due time of a job: the promise that none vanishes, made visible. Pure: what is recorded, open, skipped and still
/// to come is put side by side, and a due time of the present schedule that nobody can account for is called Unknown.
/// </summary>
/// <remarks>
/// Where several speak of one due time, an open execution comes before a recorded one (it may yet change the outcome), that before a
/// skip, and all before what the present schedule says. Due times before the job's last change are known by their records only: the
/// schedule they came from is gone. Runs that a person asked for have no due time and are left out; what ran after such a run, or should
/// have, is an entry of its own beside that of its due time.
/// </remarks>
public static class Accounting
{
    /// <summary>More due times than this are not accounted for at once.</summary>
    public const int MaxEntries = 10_000;

    /// <summary>One entry per due time and <see cref="AccountingEntry.Suffix"/> after <paramref name="from"/> and through <paramref name="to"/>, oldest first.</summary>
    /// <param name="recorded">Of the same time, as the history has it.</param>
    /// <param name="candidates">Null: which nodes were candidates is not told.</param>
    /// <param name="scheduled">The due times that get an entry even without a record. Null: all of the present schedule.</param>
    /// <exception cref="TooManyDueTimesException">There are more than <see cref="MaxEntries"/>.</exception>
    public static ImmutableArray<AccountingEntry> Of(JobView job, RecordedRange recorded, DateTimeOffset from, DateTimeOffset to, DateTimeOffset now,
        CandidateHistory? candidates = null, IEnumerable<DateTimeOffset>? scheduled = null)
    {
        // A plain crontab line runs on its node even if the scheduler does not see that node.
        var book = candidates is null || job.Definition.IsLocal ? CandidateHistory.Empty(job) : candidates;
        var account = new Account(job.Definition.Name, from, to);
        foreach (var open in job.Open.Where(o => o.Trigger != Trigger.Manual)) account.Add(Open(job, open, book, now));
        // What has run comes before what never started, and what was run again for the same due time before that.
        var ended = recorded.Executions.Where(e => e.Attempts.Any(a => a.Trigger != Trigger.Manual))
            .OrderByDescending(e => e.Attempts.Max(a => a.Result.FinishedAt)).Select(e => Ended(e, book)).ToList();
        // Only a later rerun overrides a mark: not the late result of a lost attempt, nor a node whose clock is ahead.
        var marked = ended.Where(e => e.IsMark()).Select(e => e.Due).ToHashSet();
        var ranked = ended.OrderBy(e => e.Outcome == nameof(Outcome.Skipped) && !e.IsMark())
            .ThenByDescending(e => marked.Contains(e.Due) ? e.DecidedAt : null);
        foreach (var entry in ranked) account.Add(entry);
        foreach (var skip in recorded.Skips) AddSkipped(account, job.Definition, skip, book.At(skip.At));

        var trimmed = recorded.TrimmedThrough ?? DateTimeOffset.MinValue;
        // The schedule of a quarantined job cannot be asked.
        if (job.Fault is not null) return account.Entries();
        foreach (var due in scheduled ?? DueTimes.Between(job.Definition, Instants.Later(from, job.UpdatedAt), to))
            account.Add(WithoutRecord(job, due, trimmed, now, book));
        return account.Entries();
    }

    private static AccountingEntry Open(JobView job, ExecutionView open, CandidateHistory book, DateTimeOffset now)
    {
        var left = open.Attempts.Where(a => a.Result is null).ToList();
        var decided = left.Exists(a => a.State == AttemptState.Unplaced) ? null : left.Max(a => a.PlannedAt);
        return new AccountingEntry(
            open.Id.Due,
            "Open",
            string.Join(", ", left.Select(a => a.Reason.Length > 0 ? $"{a.State.Word()}: {a.Reason}" : a.State.Word()).Distinct()),
            Nodes(left.Select(a => a.Id.Node)),
            open.Id)
        {
            Suffix = SuffixOf(open.Id, open.Trigger),
            StartedAt = open.Attempts.Min(a => a.StartedAt),
            ToStartAt = open.Attempts.Where(a => a.StartedAt is not null).Min(a => ToStart(job, a)),
            DecidedAt = decided,
            Candidates = book.At(decided ?? now),
        };
    }

    private static DateTimeOffset? ToStart(JobView job, AttemptView attempt) =>
        attempt.StartAt is { } at ? PendingPlacement.TurnAt(job.Definition, job.Last, asked: null, at) ?? at : null;

    // A success is that of all nodes; anything else is one node's doing.
    private static AccountingEntry Ended(RecordedExecution execution, CandidateHistory book)
    {
        var decisive = ExecutionViews.Decisive(execution);
        var outcome = decisive.Result.Outcome;
        var nodes = outcome == Outcome.Succeeded
            ? Nodes(execution.Attempts.Where(a => a.Result.Outcome == Outcome.Succeeded).Select(a => a.Id.Node))
            : decisive.Id.Node;
        return new AccountingEntry(execution.Id.Due, outcome.ToString(), decisive.Result.Reason, nodes is "" ? null : nodes, execution.Id)
        {
            // The rerun of a manual run is no scheduled run either.
            Suffix = decisive.Request?.InPlaceOf ?? SuffixOf(execution.Id, decisive.Trigger),
            StartedAt = execution.Attempts.Min(a => a.Result.StartedAt),
            ToStartAt = Lateness.ToStart(execution),
            DecidedAt = execution.Attempts.Min(a => a.PlannedAt),
            Candidates = book.Of(execution),
        };
    }

    // A backfill runs the due time itself.
    private static string SuffixOf(ExecutionId id, Trigger trigger) => trigger == Trigger.After ? id.Suffix ?? "" : "";

    private static void AddSkipped(Account account, JobDefinition job, SkipRecord skip, Candidates? candidates)
    {
        if (AfterSchedule.IsText(skip.Schedule))
        {
            account.Add(Told(skip.Through, skip.Reason));
            return;
        }

        var (after, through) = (Instants.Later(account.From, skip.After), Instants.Earlier(skip.Through, account.To));
        if (Reader(job, skip) is { } next)
        {
            for (var due = next(after); due <= through; due = next(due.Value)) account.Add(Told(due.Value, skip.Reason));
        }
        else if (skip.Through > account.From && skip.Through <= account.To)
        {
            account.Add(Told(skip.Through, $"{skip.Reason} (due times through here of '{skip.Schedule}', which can no longer be read)"));
        }

        AccountingEntry Told(DateTimeOffset due, string reason) =>
            new(due, StoredReason.IsUnrecorded(skip.Reason) ? "Unknown" : nameof(Outcome.Skipped), reason, null, null)
            {
                Suffix = skip.Suffix, DecidedAt = skip.At, Candidates = candidates,
            };
    }

    // With the present schedule go the present limits, startsAt and expiresAt; those of an old one are not known.
    private static Func<DateTimeOffset, DateTimeOffset?>? Reader(JobDefinition job, SkipRecord skip)
    {
        if (skip.Schedule == job.Schedule.Text && skip.TimeZone == job.Schedule.TimeZone) return job.NextDue;
        if (!ScheduleParser.TryParse(skip.Schedule, skip.TimeZone, skip.Job, out var schedule, out _)) return null;
        return (job.Crontab is null ? schedule : schedule.WithCronDaylightSaving()).Next;
    }

    private static AccountingEntry WithoutRecord(JobView job, DateTimeOffset due, DateTimeOffset trimmed, DateTimeOffset now, CandidateHistory book)
    {
        // The node may not have received a pause yet.
        if (job.Definition.IsLocal && due > job.Cursor && due <= now)
            return new(due, "Pending", (due > job.Pause?.At ? "the job is paused; " : "") + Unreported.Reason(job.Definition), null, null);
        if (job.Pause is { } pause && due > pause.At) return new(due, "Pending", "the job is paused", null, null);
        if (due > now) return new(due, "Pending", "", null, null);
        if (due > job.Cursor) return new(due, "Pending", "waiting for a node or for the scheduler", null, null) { Candidates = book.At(now) };
        if (due <= trimmed) return new(due, "Trimmed", "removed by history retention", null, null);
        return new(due, "Unknown", due > now - ExecutionFacts.RecordUnderWay ? "no record yet; it may still be written" : "no record", null, null);
    }

    private static string? Nodes(IEnumerable<string> nodes)
    {
        var text = string.Join(", ", nodes.Where(n => n.Length > 0).Distinct().Order(StringComparer.Ordinal));
        return text.Length > 0 ? text : null;
    }

    /// <summary>At most one entry a due time and suffix: the first that was added.</summary>
    private sealed class Account(JobId job, DateTimeOffset from, DateTimeOffset to)
    {
        private readonly SortedDictionary<(DateTimeOffset Due, string Suffix), AccountingEntry> entries = new(
            Comparer<(DateTimeOffset Due, string Suffix)>.Create((a, b) => a.Due != b.Due ? a.Due.CompareTo(b.Due) : string.CompareOrdinal(a.Suffix, b.Suffix)));

        public DateTimeOffset From => from;

        public DateTimeOffset To => to;

        public void Add(AccountingEntry entry)
        {
            if (entry.Due <= from || entry.Due > to || !entries.TryAdd((entry.Due, entry.Suffix), entry)) return;
            if (entries.Count > MaxEntries) throw new TooManyDueTimesException(job, from, to);
        }

        public ImmutableArray<AccountingEntry> Entries() => [.. entries.Values];
    }
}

/// <summary>The time asked about holds more due times, or more that is recorded of them, than are accounted for at once. The message says what to do.</summary>
public sealed class TooManyDueTimesException(string message) : Exception(message)
{
    public TooManyDueTimesException(JobId job, DateTimeOffset from, DateTimeOffset to)
        : this($"{job} has more than {Accounting.MaxEntries} due times from {from:u} to {to:u}. Choose a shorter time range.")
    {
    }
}
