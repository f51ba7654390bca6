using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;

namespace Dcron.Actors.History;

/// <summary>Trims responses to fit in one message, because an oversized one would never arrive.</summary>
internal static class HistoryReplies
{
    private const int MaxReasonLength = 200;

    /// <summary>Shortens a page whose executions have too many attempts, and adjusts its cursor.</summary>
    /// <param name="cursorAfter">Creates the cursor that continues after an execution.</param>
    public static ExecutionsListed ForPage(Page<RecordedExecution> page, Func<ExecutionId, string> cursorAfter)
    {
        var fit = MessageBudget.TakeWhileFits(
            page.Items.Select(ShrinkIfTooLarge),
            one => one.Bytes,
            MessageSize.MaxBytes
        );
        var next = fit.Length == page.Items.Length ? page.Next : cursorAfter(fit[^1].Execution.Id);
        return new ExecutionsListed(new Page<RecordedExecution>([.. fit.Select(one => one.Execution)], next));

        // Measuring encodes every attempt, so it is done only once.
        static (RecordedExecution Execution, int Bytes) ShrinkIfTooLarge(RecordedExecution one) =>
            WithSize(one) is { Bytes: <= MessageSize.MaxBytes } whole ? whole : WithSize(ShrinkToFit(one, ""));

        static (RecordedExecution Execution, int Bytes) WithSize(RecordedExecution one) => (one, MessageSize.Of(one));
    }

    /// <summary>Builds the response for one execution. If its output does not all fit, the given node keeps its
    /// output first, then failed attempts, then the latest. The rest counts as truncated.</summary>
    public static ExecutionFound ForExecution(RecordedExecution? execution, string node = "") =>
        new(execution is null ? null : ShrinkToFit(execution, node));

    public static object ForRange(ReadRange asked, RecordedRange range)
    {
        var bytes = range.Executions.Sum(e => (long)MessageSize.Of(e)) + range.Skips.Sum(s => (long)MessageSize.Of(s));
        if (bytes <= MessageSize.MaxBytes)
            return new RangeRead(range);
        var what = $"The history of {asked.Job} from {asked.After:u} to {asked.Through:u}";
        var reason = $"{what} is too large for one response: request a shorter time range.";
        return new HistoryFailed(reason) { TooMuch = true };
    }

    /// <summary>Returns the summaries after the cursor. A remote caller gets only as many as fit, in name
    /// order.</summary>
    public static SummaryRead ForSummaries(ReadSummary asked, ImmutableArray<JobSummary> all, bool isRemote)
    {
        var jobs = asked.Behind is { } behind ? all.RemoveAll(summary => summary.Job <= behind) : all;
        if (!isRemote)
            return new SummaryRead(jobs, null);
        var sized = jobs.OrderBy(summary => summary.Job).Select(OmitIfTooLarge);
        var fit = MessageBudget.TakeWhileFits(sized, one => one.Bytes, MessageSize.MaxBytes);
        JobId? next = fit.Length < jobs.Length ? fit[^1].Summary.Job : null;
        return new SummaryRead([.. fit.Select(one => one.Summary)], next);

        static (JobSummary Summary, int Bytes) OmitIfTooLarge(JobSummary job) =>
            WithSize(job) is { Bytes: <= MessageSize.MaxBytes } whole ? whole : WithSize(JobSummary.Omitted(job.Job));

        static (JobSummary Summary, int Bytes) WithSize(JobSummary summary) => (summary, MessageSize.Of(summary));
    }

    private static RecordedExecution ShrinkToFit(RecordedExecution execution, string node)
    {
        if (FitsInMessage(execution))
            return execution;

        // The causes must be found before the output is dropped. Thousands of distinct ones may not fit either.
        var summarized = execution with { Summary = ExecutionSummaries.Summarize(execution) };
        if (GetSummarySize(summarized) <= MessageSize.MaxBytes / 16)
            execution = summarized;

        // Every attempt repeats the run request, but views read it only from the first attempt, so drop the other
        // copies.
        var first = execution.Attempts.FirstOrDefault(a => a.ManualRunRequest is not null);
        var attempts = execution
            .Attempts.Select(a => ReferenceEquals(a, first) ? a : a with { ManualRunRequest = null })
            .ToList();
        if (!FitsInMessage(execution with { Attempts = [.. attempts.Select(WithoutOutput)] }))
            attempts = attempts.ConvertAll(a => a with { Result = WithShortReason(a.Result) });

        var shown = attempts.ConvertAll(WithoutOutput);
        var room = MessageSize.MaxBytes - GetSummarySize(execution) - shown.Sum(MessageSize.Of);
        var byPriority = attempts
            .Index()
            .OrderByDescending(x =>
                (
                    x.Item.Id.Node == node,
                    x.Item.Result.Outcome != Outcome.Succeeded && execution.Summary is not null,
                    x.Item.Result.FinishedAt
                )
            );
        foreach (var (i, attempt) in byPriority)
        {
            var output = MessageSize.Of(attempt) - MessageSize.Of(shown[i]);
            if (output <= room)
            {
                shown[i] = attempt;
                room -= output;
            }
        }
        return execution with { Attempts = [.. shown] };

        static AttemptResult WithShortReason(AttemptResult result) =>
            result with
            {
                Reason = Excerpt.TakeAndAppendEllipsis(result.Reason, MaxReasonLength),
            };
    }

    private static bool FitsInMessage(RecordedExecution execution) =>
        GetSummarySize(execution) + execution.Attempts.Sum(a => (long)MessageSize.Of(a)) <= MessageSize.MaxBytes;

    private static int GetSummarySize(RecordedExecution execution) =>
        execution.Summary is null ? 0 : MessageSize.Of(execution with { Attempts = [] });

    private static AttemptRecord WithoutOutput(AttemptRecord attempt) =>
        attempt with
        {
            Output = "",
            TruncatedOutputBytes = attempt.TruncatedOutputBytes + Encoding.UTF8.GetByteCount(attempt.Output),
        };
}
