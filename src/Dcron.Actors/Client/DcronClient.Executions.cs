using Akka.Actor;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Client;

// Execution queries. They read the history first, then the scheduler, and merge the two with ExecutionFacts.
public sealed partial class DcronClient
{
    private static readonly TimeSpan RecordTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RecordPollInterval = TimeSpan.FromMilliseconds(50);

    // Short, so that lists stay available during a failover.
    private static readonly TimeSpan SchedulerLookupTimeout = TimeSpan.FromSeconds(1);

    public async Task<ExecutionView?> FindExecutionAsync(ExecutionId id, CancellationToken cancel)
    {
        for (var since = clock.GetTimestamp(); ; )
        {
            var recorded = (await AskHistoryAsync<ExecutionFound>(new FindExecution(id), cancel)).Execution;
            var known = await AskSchedulerAsync<OpenFound>(new AskOpen(id), cancel);
            if (known.Execution is { } open)
                return ExecutionFacts.Merge(recorded, (await AddWaitReasonsAsync([open], cancel))[0], closed: null);
            // A client that follows an execution asks for its output as soon as it ends, so wait for the record.
            if (
                known.Closed is not { } closed
                || ExecutionFacts.IsRecorded(recorded, closed)
                || !IsRecordPending(closed)
                || clock.GetElapsedTime(since) >= RecordTimeout
            )
                return ExecutionFacts.Merge(recorded, open: null, known.Closed);
            await Task.Delay(RecordPollInterval, clock, cancel);
        }
    }

    public async Task<Page<ExecutionView>> ListExecutionsAsync(
        JobId job,
        string? cursor,
        int limit,
        CancellationToken cancel
    )
    {
        var behind = cursor is null ? (ExecutionCursor?)null : ExecutionCursor.Parse(cursor);
        var recorded = (await AskHistoryAsync<ExecutionsListed>(new ListExecutions(job, cursor, limit), cancel)).Page;
        var found = await AskSchedulerAsync<JobFound>(new FindJob(job) { WithRuns = true }, cancel);
        return ExecutionFacts.BuildPage(recorded, found.Job?.Open ?? found.Left, found.Closed, behind, limit);
    }

    public async Task<DeletedOutput?> DeleteOutputAsync(JobId job, ExecutionId? execution, CancellationToken cancel)
    {
        if (HasOlderScheduler)
            throw new NotSupportedException(
                "A scheduler node runs a release that cannot delete output. Upgrade it first."
            );
        var found = await AskSchedulerAsync<JobFound>(new FindJob(job) { WithRuns = true }, cancel);
        var running = (found.Job?.Open ?? found.Left)
            .Where(open => open.Attempts.Any(attempt => attempt.StartedAt is not null))
            .Select(open => open.Id)
            .Where(id => id == (execution ?? id))
            .ToImmutableArray();
        // This lookup waits for a record that has not reached the history yet.
        var latest = execution
            ?? found.Closed.MaxBy(closed => closed.Attempts.Max(attempt => attempt.Result?.FinishedAt))?.Id;
        var isKnown =
            (latest is { } id && await FindExecutionAsync(id, cancel) is not null)
            || (execution is null && found.Job is not null);

        var count = 0;
        var step = new OutputDeleted(0, Next: null);
        do
        {
            step = await AskHistoryAsync<OutputDeleted>(new DeleteOutput(job, execution, step.Next), cancel);
            count += step.Executions;
        } while (step.Next is not null);

        // Delete from the history first, or a new alert would copy the output again. An alert can outlive its job and
        // execution.
        await SendChangeAsync<AlertsShown>(new DeleteAlertOutput(job.Value, execution?.ToString() ?? ""), cancel);
        isKnown =
            isKnown
            || count > 0
            || !running.IsEmpty
            || (execution is null && await FindDeletedAsync(job, cancel) is not null);
        return isKnown ? new DeletedOutput(count, running) : null;
    }

    public async Task<Page<ExecutionView>> FindExecutionsAsync(
        ExecutionQuery query,
        string? cursor,
        int limit,
        CancellationToken cancel
    )
    {
        var page = (await AskHistoryAsync<ExecutionsListed>(new SearchExecutions(query, cursor, limit), cancel)).Page;
        var shown = await Task.WhenAll(
            page.Items.Select(recorded =>
                MayBeIncomplete(recorded)
                    ? ConfirmWithSchedulerAsync(recorded, cancel)
                    : Task.FromResult(ExecutionFacts.Merge(recorded, open: null, closed: null, withOutput: false)!)
            )
        );
        // The search matched recorded attempts, but the execution may be unfinished or have another outcome. Drop those
        // and refill the page.
        var fit = shown
            .Where(e => query.Outcomes.IsEmpty || (e.Outcome is { } outcome && query.Outcomes.Contains(outcome)))
            .ToImmutableArray();
        if (fit.Length == shown.Length || page.Next is null)
            return new Page<ExecutionView>(fit, page.Next);
        var rest = await FindExecutionsAsync(query, page.Next, limit - fit.Length, cancel);
        return rest with { Items = fit.AddRange(rest.Items) };
    }

    public async Task<HistoryChart> ChartAsync(
        DateTimeOffset from,
        DateTimeOffset to,
        TimeSpan step,
        JobId? job,
        CancellationToken cancel
    )
    {
        var end = new ChartBuilder(from, to, step).End; // Validates the range locally, before a remote store would reject it.
        var ask = new ReadChart(from, to, step, job);
        if (projection is not null)
            ask = ask with
            {
                Except = (await projection.LatestAsync(cancel)).FindUnsettled(job, from, end, ReadChart.MaxExcept),
            };
        return (await AskHistoryAsync<ChartRead>(ask, cancel)).Chart;
    }

    public async Task<ImmutableArray<JobSummary>?> SummarizeAsync(
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel
    )
    {
        foreach (var history in peers.Histories())
        {
            if (
                await TryAskAsync<HistoryHealth>(history, AskHistoryHealth.Instance, cancel) is not { Summarizes: true }
            )
                continue;
            try
            {
                ImmutableArray<JobSummary> jobs = [];
                var ask = new ReadSummary(after, through, null);
                while (await history.Ask<object>(ask, timeout, cancel) is SummaryRead read)
                {
                    jobs = jobs.AddRange(read.Jobs);
                    if (read.Next is null)
                        return jobs;
                    ask = ask with { Behind = read.Next };
                }
            }
            catch (AskTimeoutException)
            {
                // The other nodes read the same store, and would take as long.
                break;
            }
        }

        return null;
    }

    /// <summary>Whether the execution may have attempts that are not recorded yet.</summary>
    private bool MayBeIncomplete(RecordedExecution recorded) =>
        projection?.Current.IsUnsettled(recorded.Id) == true
        || recorded.Attempts.Any(a => clock.Now() - a.Result.FinishedAt <= ExecutionFacts.RecordingGrace);

    private async Task<ExecutionView> ConfirmWithSchedulerAsync(RecordedExecution recorded, CancellationToken cancel)
    {
        try
        {
            var known = await AskSchedulerAsync<OpenFound>(new AskOpen(recorded.Id), cancel)
                .WaitAsync(SchedulerLookupTimeout, clock, cancel);
            return ExecutionFacts.Merge(recorded, known.Execution, known.Closed, withOutput: false)!;
        }
        catch (Exception e) when (e is TimeoutException or SchedulerUnavailableException)
        {
            return ExecutionViews.FromRecord(recorded, withOutput: false) with
            {
                Outcome = null,
                Reason = "no scheduler is available to confirm whether it has finished",
            };
        }
    }

    private bool IsRecordPending(ExecutionView closed) =>
        closed.Attempts.Any(a => clock.Now() - a.Result!.FinishedAt < 2 * RecordTimeout);

    /// <summary>
    /// Adds to a job's open executions the reasons, from their nodes, why late attempts have not started.
    /// </summary>
    private async Task<ImmutableArray<ExecutionView>> AddWaitReasonsAsync(
        ImmutableArray<ExecutionView> open,
        CancellationToken cancel
    )
    {
        var now = clock.Now();
        var late = open.SelectMany(o => o.Attempts)
            .Where(a => ExecutionViews.IsLate(a, now))
            .Select(a => a.Id.Node)
            .ToHashSet(StringComparer.Ordinal);
        if (late.Count == 0)
            return open;
        var nodes = await ListNodesAsync(cancel);
        var ask = new AskAttempts(0) { Job = open[0].Id.Job };
        var answers = await Task.WhenAll(
            nodes
                .Where(n => n.Status == "up" && late.Contains(n.Name))
                .Select(async n =>
                    (
                        n.Name,
                        Reason: peers.Executor(n.Name) is { } executor
                            ? (await TryAskAsync<NodeAttempts>(executor, ask, cancel))?.WaitReason
                            : null
                    )
                )
        );
        var reasons = answers
            .Where(a => a.Reason is not null)
            .ToDictionary(a => a.Name, a => a.Reason!, StringComparer.Ordinal);
        return [.. open.Select(o => ExecutionViews.WithWaitReasons(o, nodes, now, reasons))];
    }
}
