using System.Runtime.InteropServices;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Jobs;

namespace Dcron.Core.RunReports;

/// <summary>Counts a job's due times from its view and its <see cref="JobSummary"/>, with the same result as
/// <see cref="Accounting"/> on its full history. Successes and trimmed due times are counted without details. A job is
/// not counted if the scheduler may have more information.</summary>
/// <param name="now">A time after the views were taken and before the summaries were read.</param>
/// <param name="isLive">If false, the views' open and pending entries are not trusted.</param>
public sealed class BulkAccounting(RunReportTally tally, RunReportWindow window, DateTimeOffset now, bool isLive)
{
    private readonly SharedDueTimes shared = new(window.After, window.Through);
    private readonly DateTimeOffset after = window.After,
        through = window.Through;

    // Unix seconds, ascending; reused from job to job.
    private readonly List<long> successes = [],
        missing = [];

    public ScheduledJob GetScheduledJob(JobView job) =>
        shared.GetDueTimes(job.Definition) is { } all
            ? new(job, all, Since(all, job.CreatedAt).Length)
            : new(job, null, Records: 1_000);

    /// <summary>
    /// Counts a job without reading its history, if its recent outcomes include a success for every due time.
    /// </summary>
    public bool TryCountFromRecentOutcomes(ScheduledJob asked)
    {
        var (job, all, records) = asked;
        if (
            records > JobState.MaxLastOutcomes
            || all is null
            || job.Fault is not null
            || job.Definition.Schedule is Schedules.AfterSchedule
        )
            return false;
        var scheduled = Since(all, job.CreatedAt);
        if ((job.UpdatedAt >= window.From && job.UpdatedAt != job.CreatedAt) || HasOpenExecution(job))
            return false;

        var count = 0;
        foreach (var last in job.Last)
        {
            if (!IsInWindow(last.Execution))
                continue;
            if (!IsPlainSuccess(last) || last.Execution.Due < job.CreatedAt)
                return false;
            count++;
        }

        if (count != scheduled.Length)
            return false;
        tally.AddSuccesses(job.Definition, scheduled);
        return true;
    }

    /// <returns>False if nothing was counted, and the job must be read individually.</returns>
    public bool TryCount(ScheduledJob asked, JobSummary summary)
    {
        var job = asked.View;
        var others = summary.Others;
        if (summary.IsOmitted || job.Fault is not null || asked.DueTimes is not { } all)
            return false;
        successes.Clear();
        foreach (var series in summary.Successes)
            series.CopyTo(successes);
        if (!TryAddUnrecorded(job, others) || MayBeIncomplete(job, others))
            return false;

        FindMissing(Since(all, job.UpdatedAt));
        var trimmed = others.TrimmedThrough is { } mark
            ? CountThrough(CollectionsMarshal.AsSpan(missing), TrimmedThrough(job, mark))
            : 0;
        if (trimmed < missing.Count || !others.Executions.IsEmpty || !others.Skips.IsEmpty || HasOpenExecution(job))
        {
            if (ClassifyDueTimes(job, others, missing[trimmed..]) is not { } fates)
                return false;
            missing.RemoveRange(trimmed, missing.Count - trimmed);
            foreach (var due in fates)
            {
                Remove(successes, due.Due);
                Remove(missing, due.Due);
            }

            tally.Add(job.Definition, fates);
        }

        tally.AddSuccesses(job.Definition, CollectionsMarshal.AsSpan(successes));
        tally.AddTrimmed(job.Definition, CollectionsMarshal.AsSpan(missing));
        return true;
    }

    private static bool IsPlainSuccess(LastOutcome last) =>
        last.Outcome == Outcome.Succeeded && string.IsNullOrEmpty(last.Execution.Suffix);

    private static int CountThrough(ReadOnlySpan<long> dueTimes, DateTimeOffset instant) =>
        dueTimes.BinarySearch(instant.ToUnixTimeSeconds()) is var at && at >= 0 ? at + 1 : ~at;

    private static ReadOnlySpan<long> Since(long[] dueTimes, DateTimeOffset instant) =>
        dueTimes.AsSpan(CountThrough(dueTimes, instant));

    private static void Remove(List<long> dueTimes, DateTimeOffset due)
    {
        if (dueTimes.BinarySearch(due.ToUnixTimeSeconds()) is >= 0 and var at)
            dueTimes.RemoveAt(at);
    }

    private bool IsInWindow(ExecutionId id) => id.Due > after && id.Due <= through;

    private bool HasOpenExecution(JobView job)
    {
        foreach (var open in job.Open)
            if (IsInWindow(open.Id))
                return true;
        return false;
    }

    // Due times after the cursor, now or a pause are pending, even if the history is trimmed past them.
    private DateTimeOffset TrimmedThrough(JobView job, DateTimeOffset mark) =>
        Instants.Earlier(Instants.Earlier(mark, job.Cursor), Instants.Earlier(now, job.Pause?.At ?? now));

    // Outcomes reach the view before the history. A missing success can be added as it is; any other difference
    // requires asking the scheduler.
    private bool TryAddUnrecorded(JobView job, RecordedRange others)
    {
        var added = 0;
        foreach (var last in job.Last)
        {
            var id = last.Execution;
            if (!IsInWindow(id))
                continue;
            var at = successes.BinarySearch(id.Due.ToUnixTimeSeconds());
            if (at >= 0 && IsPlainSuccess(last))
                continue;
            if (at >= 0)
                return false;

            if (FindDue(others.Executions, id) is { } recorded)
            {
                if (recorded.Id != id || ExecutionViews.GetDecidingAttempt(recorded).Result.Outcome != last.Outcome)
                    return false;
            }
            else if (now - last.At < ExecutionFacts.RecordingGrace)
            {
                // If all recent outcomes are unrecorded, older ones may be unrecorded too.
                if (!IsPlainSuccess(last) || ++added == JobState.MaxLastOutcomes)
                    return false;
                successes.Insert(~at, id.Due.ToUnixTimeSeconds());
            }
            else if (!(id.Due <= others.TrimmedThrough))
            {
                return false;
            }
        }

        return true;
    }

    private static RecordedExecution? FindDue(ImmutableArray<RecordedExecution> executions, ExecutionId id)
    {
        RecordedExecution? found = null;
        for (var i = executions.Length - 1; i >= 0 && executions[i].Id.Due >= id.Due && found?.Id != id; i--)
            if (executions[i].Id.Due == id.Due)
                found = executions[i];
        return found;
    }

    // Recently trimmed executions are still known to the scheduler, and may be missing here unless the view's outcomes
    // reach further back. An execution that began after the view was taken may have more attempts.
    private bool MayBeIncomplete(JobView job, RecordedRange others)
    {
        if (others.TrimmedThrough > now - (2 * ExecutionFacts.RecordingGrace) && !HasAllRecentOutcomes(job))
            return true;
        foreach (var execution in others.Executions)
        foreach (var attempt in execution.Attempts)
            if (attempt.Result.FinishedAt >= now.AddSeconds(-1) && !Knows(job, execution.Id))
                return true;
        return false;

        static bool Knows(JobView job, ExecutionId id) =>
            job.Open.Any(open => open.Id == id) || job.Last.Any(last => last.Execution == id);
    }

    private bool HasAllRecentOutcomes(JobView job) =>
        isLive && job.Last is [.., var oldest] && now - oldest.At > ExecutionFacts.RecordingGrace;

    private void FindMissing(ReadOnlySpan<long> scheduled)
    {
        missing.Clear();
        var next = 0;
        foreach (var due in scheduled)
        {
            while (next < successes.Count && successes[next] < due)
                next++;
            if (next == successes.Count || successes[next] != due)
                missing.Add(due);
        }
    }

    private List<DueFate>? ClassifyDueTimes(JobView job, RecordedRange others, List<long> scheduled)
    {
        try
        {
            // A recorded success overrides a skip of its due time, but not an open execution.
            var entries = Accounting
                .BuildEntries(
                    job,
                    others,
                    after,
                    through,
                    now,
                    scheduled: scheduled.Select(DateTimeOffset.FromUnixTimeSeconds)
                )
                .Where(entry =>
                    entry.Outcome == DueTimeOutcome.Open
                    || entry.Suffix.Length > 0
                    || successes.BinarySearch(entry.Due.ToUnixTimeSeconds()) < 0
                );
            var fates = DueFate.FromEntries(job, entries, now).ToList();
            return fates.Exists(NeedsScheduler) ? null : fates;
        }
        catch (TooManyDueTimesException)
        {
            return null;
        }

        // Only the scheduler and the job's nodes know why a run has been waiting for a long time.
        bool NeedsScheduler(DueFate due) =>
            due.Entry.Outcome switch
            {
                DueTimeOutcome.Unknown => true,
                DueTimeOutcome.Open => !isLive || tally.IsNotable(job.Definition, due),
                DueTimeOutcome.Pending => !isLive,
                _ => false,
            };
    }
}

/// <param name="DueTimes">Due times of the current schedule in the window, in Unix seconds, or null if unknown. The
/// array is shared with other jobs.</param>
/// <param name="Records">Estimated number of history records in the window, before trimming.</param>
public readonly record struct ScheduledJob(JobView View, long[]? DueTimes, int Records);
