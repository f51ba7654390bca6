using System.Runtime.InteropServices;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Jobs;

namespace Dcron.Core.RunReports;

/// <summary>Counts a job's due times from its view and its <see cref="JobSummary"/>, with the same result as
/// <see cref="Accounting"/> on its full history. Successes and trimmed due times are counted without details. A job is
/// not counted if the scheduler may have more information.</summary>
/// <param name="now">A time after the views were taken and before the summaries were read.</param>
/// <param name="areViewsCurrent">If false, the views' open and pending entries are not trusted.</param>
public sealed class BulkAccounting(
    RunReportTally tally,
    RunReportWindow window,
    DateTimeOffset now,
    bool areViewsCurrent
)
{
    private readonly SharedDueTimes dueTimeCache = new(window.SecondBeforeStart, window.LastIncludedSecond);
    private readonly DateTimeOffset windowStartExclusive = window.SecondBeforeStart,
        windowEndInclusive = window.LastIncludedSecond;

    // These lists hold Unix seconds in ascending order, and are reused from job to job.
    private readonly List<long> succeededDueTimes = [],
        dueTimesWithoutSuccess = [];

    public JobDueTimes GetJobDueTimes(JobView job) =>
        dueTimeCache.GetDueTimes(job.Definition) is { } all
            ? new(job, all, GetDueTimesAfter(all, job.CreatedAt).Length)
            : new(job, null, EstimatedRecordCount: 1_000);

    /// <summary>Counts a job without reading its history, if its recent outcomes include a success for every due
    /// time.</summary>
    public bool TryCountFromRecentOutcomes(JobDueTimes asked)
    {
        var (job, all, records) = asked;
        if (records > JobState.MaxLastOutcomes || all is null)
            return false;
        if (job.QuarantineReason is not null || job.Definition.Schedule is Schedules.AfterSchedule)
            return false;
        // Only the history has the runs from before an edit, a restore from the trash or a re-creation.
        if (job.UpdatedAt >= window.From || HasOpenExecution(job))
            return false;

        var count = 0;
        foreach (var last in job.LastOutcomes)
        {
            if (!IsInWindow(last.Execution))
                continue;
            if (!IsScheduledRunSuccess(last))
                return false;
            count++;
        }

        if (count != all.Length)
            return false;
        tally.AddSuccesses(job.Definition, all);
        return true;
    }

    /// <returns>False if nothing was counted, and the job must be read individually.</returns>
    public bool TryCountFromSummary(JobDueTimes asked, JobSummary summary)
    {
        var job = asked.View;
        var others = summary.OtherRecords;
        if (summary.RequiresSeparateRead || job.QuarantineReason is not null || asked.DueTimes is not { } all)
            return false;
        succeededDueTimes.Clear();
        foreach (var series in summary.SuccessfulDueTimes)
            series.CopyTo(succeededDueTimes);
        if (!TryAddUnrecordedSuccesses(job, others) || MayHistoryBeIncomplete(job, others))
            return false;

        CollectDueTimesWithoutSuccess(GetDueTimesAfter(all, job.UpdatedAt));
        var trimmed = others.TrimmedThrough is { } mark
            ? CountDueTimesThrough(CollectionsMarshal.AsSpan(dueTimesWithoutSuccess), GetEffectiveTrimCutoff(job, mark))
            : 0;
        var hasOtherRecords = !others.Executions.IsEmpty || !others.Skips.IsEmpty;
        if (trimmed < dueTimesWithoutSuccess.Count || hasOtherRecords || HasOpenExecution(job))
        {
            if (ClassifyDueTimes(job, others, dueTimesWithoutSuccess[trimmed..]) is not { } fates)
                return false;
            dueTimesWithoutSuccess.RemoveRange(trimmed, dueTimesWithoutSuccess.Count - trimmed);
            foreach (var due in fates)
            {
                RemoveDueTime(succeededDueTimes, due.Due);
                RemoveDueTime(dueTimesWithoutSuccess, due.Due);
            }

            tally.Add(job.Definition, fates);
        }

        tally.AddSuccesses(job.Definition, CollectionsMarshal.AsSpan(succeededDueTimes));
        tally.AddTrimmedDueTimes(job.Definition, CollectionsMarshal.AsSpan(dueTimesWithoutSuccess));
        return true;
    }

    /// <summary>The job's recent failures on one node that the summary lacks, because the history is behind. The view
    /// knows their outcome and reason, but not their node, start or output.</summary>
    public List<RecordedExecution> GetUnrecordedFailures(JobView job, JobSummary summary) =>
        [
            .. from last in job.LastOutcomes
            where job.Definition.Target.Nodes == 1 && IsInWindow(last.Execution)
            where last is { Outcome: Outcome.Failed or Outcome.TimedOut, Execution.Suffix: null or "" }
            where now - last.At < ExecutionMerger.RecordingGracePeriod
            where FindExecutionByIdOrDueTime(summary.OtherRecords.Executions, last.Execution) is null
            let attempt = new AttemptId(last.Execution, Node: "", 1)
            let result = new AttemptResult(last.Outcome, null, last.Reason, null, last.At)
            select new RecordedExecution(
                last.Execution,
                [new(attempt, Trigger.Schedule, job.Revision, result, "", 0, HistoryPolicy.Default)]
            ),
        ];

    private static bool IsScheduledRunSuccess(LastOutcome last) =>
        last.Outcome == Outcome.Succeeded
        && !StoredReason.HasSkippedNodes(last.Reason)
        && string.IsNullOrEmpty(last.Execution.Suffix);

    private static int CountDueTimesThrough(ReadOnlySpan<long> dueTimes, DateTimeOffset instant) =>
        dueTimes.BinarySearch(instant.ToUnixTimeSeconds()) is var at && at >= 0 ? at + 1 : ~at;

    private static ReadOnlySpan<long> GetDueTimesAfter(long[] dueTimes, DateTimeOffset instant) =>
        dueTimes.AsSpan(CountDueTimesThrough(dueTimes, instant));

    private static void RemoveDueTime(List<long> dueTimes, DateTimeOffset due)
    {
        if (dueTimes.BinarySearch(due.ToUnixTimeSeconds()) is >= 0 and var at)
            dueTimes.RemoveAt(at);
    }

    private bool IsInWindow(ExecutionId id) => id.Due > windowStartExclusive && id.Due <= windowEndInclusive;

    private bool HasOpenExecution(JobView job)
    {
        foreach (var open in job.OpenExecutions)
            if (IsInWindow(open.Id))
                return true;
        return false;
    }

    // A due time that is after the job's cursor, in the future or after the start of a pause is pending, even if the
    // history has been trimmed past it.
    private DateTimeOffset GetEffectiveTrimCutoff(JobView job, DateTimeOffset mark) =>
        Instants.Earlier(Instants.Earlier(mark, job.ScheduleCursor), Instants.Earlier(now, job.Pause?.At ?? now));

    // Outcomes reach the job's view before they reach the history. A success that the history lacks can simply be
    // added, but any other difference requires asking the scheduler.
    private bool TryAddUnrecordedSuccesses(JobView job, RecordedRange others)
    {
        var added = 0;
        foreach (var last in job.LastOutcomes)
        {
            var id = last.Execution;
            if (!IsInWindow(id))
                continue;
            var at = succeededDueTimes.BinarySearch(id.Due.ToUnixTimeSeconds());
            if (at >= 0 && IsScheduledRunSuccess(last))
                continue;
            if (at >= 0)
                return false;

            if (FindExecutionByIdOrDueTime(others.Executions, id) is { } recorded)
            {
                if (recorded.Id != id || ExecutionViews.GetDecidingAttempt(recorded).Result.Outcome != last.Outcome)
                    return false;
            }
            else if (now - last.At < ExecutionMerger.RecordingGracePeriod)
            {
                // If all recent outcomes are unrecorded, older ones may be unrecorded too.
                if (!IsScheduledRunSuccess(last) || ++added == JobState.MaxLastOutcomes)
                    return false;
                succeededDueTimes.Insert(~at, id.Due.ToUnixTimeSeconds());
            }
            else if (!(id.Due <= others.TrimmedThrough))
                return false;
        }

        return true;
    }

    private static RecordedExecution? FindExecutionByIdOrDueTime(
        ImmutableArray<RecordedExecution> executions,
        ExecutionId id
    )
    {
        RecordedExecution? found = null;
        for (var i = executions.Length - 1; i >= 0 && executions[i].Id.Due >= id.Due && found?.Id != id; i--)
            if (executions[i].Id.Due == id.Due)
                found = executions[i];
        return found;
    }

    // The summary may be incomplete in two cases. First, it lacks recently trimmed executions that the scheduler still
    // knows, unless the view's outcomes cover that period. Second, an execution that began after the view was taken may
    // have more attempts.
    private bool MayHistoryBeIncomplete(JobView job, RecordedRange others)
    {
        if (others.TrimmedThrough > now - (2 * ExecutionMerger.RecordingGracePeriod) && !HasAllRecentOutcomes(job))
            return true;
        foreach (var execution in others.Executions)
        foreach (var attempt in execution.Attempts)
            if (attempt.Result.FinishedAt >= now.AddSeconds(-1) && !Knows(job, execution.Id))
                return true;
        return false;

        static bool Knows(JobView job, ExecutionId id) =>
            job.OpenExecutions.Any(open => open.Id == id) || job.LastOutcomes.Any(last => last.Execution == id);
    }

    private bool HasAllRecentOutcomes(JobView job) =>
        areViewsCurrent
        && job.LastOutcomes is [.., var oldest]
        && now - oldest.At > ExecutionMerger.RecordingGracePeriod;

    private void CollectDueTimesWithoutSuccess(ReadOnlySpan<long> scheduled)
    {
        dueTimesWithoutSuccess.Clear();
        var next = 0;
        foreach (var due in scheduled)
        {
            while (next < succeededDueTimes.Count && succeededDueTimes[next] < due)
                next++;
            if (next == succeededDueTimes.Count || succeededDueTimes[next] != due)
                dueTimesWithoutSuccess.Add(due);
        }
    }

    private List<DueFate>? ClassifyDueTimes(JobView job, RecordedRange others, List<long> scheduled)
    {
        try
        {
            var dueTimes = scheduled.Select(DateTimeOffset.FromUnixTimeSeconds);
            // A recorded success overrides a skip of its due time, but not an open execution.
            var entries = Accounting
                .BuildEntries(job, others, windowStartExclusive, windowEndInclusive, now, scheduled: dueTimes)
                .Where(entry =>
                    entry.Outcome == DueTimeOutcome.Open
                    || entry.Suffix.Length > 0
                    || succeededDueTimes.BinarySearch(entry.Due.ToUnixTimeSeconds()) < 0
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
                DueTimeOutcome.Open => !areViewsCurrent || tally.ShouldDescribeIndividually(job.Definition, due),
                DueTimeOutcome.Pending => !areViewsCurrent,
                _ => false,
            };
    }
}

/// <param name="DueTimes">Due times of the current schedule in the window, in Unix seconds, or null if unknown. The
/// array is shared with other jobs.</param>
/// <param name="EstimatedRecordCount">Estimated number of history records in the window, before trimming.</param>
public readonly record struct JobDueTimes(JobView View, long[]? DueTimes, int EstimatedRecordCount);
