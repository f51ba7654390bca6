using Dcron.Core.Work;

namespace Dcron.Api.Dkron;

/// <summary>Reads the output of running executions from their nodes.</summary>
internal sealed class DkronLiveOutput(IDcronClient client, IJobProjection jobs, TimeProvider clock)
{
    /// <summary>Further running executions are listed without output.</summary>
    private const int MaxExecutionsToRead = 100;

    private const int MaxParallelReads = 8;

    /// <summary>Keeps a slow node from delaying the list.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Returns the executions, with the current output added to the running ones.</summary>
    /// <param name="limit">How many trailing bytes of each output to keep, or null for all.</param>
    public async Task<List<DkronExecution>> AddOutputAsync(
        List<DkronExecution> executions,
        int? limit,
        CancellationToken cancel
    )
    {
        var unfinished = Enumerable.Range(0, executions.Count).Where(i => executions[i].FinishedAt is null);
        var running = unfinished.Take(MaxExecutionsToRead).ToList();
        if (running.Count == 0)
            return executions;
        var shown = executions.ToArray();
        using var timeout = new CancellationTokenSource(ReadTimeout, clock);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel, timeout.Token);
        await Parallel.ForEachAsync(
            running,
            new ParallelOptions { MaxDegreeOfParallelism = MaxParallelReads, CancellationToken = cancel },
            async (i, _) =>
                shown[i] = (shown[i] with { Output = await ReadAsync(shown[i], stop.Token) }).TruncateOutput(limit)
        );
        return [.. shown];
    }

    private async Task<string> ReadAsync(DkronExecution execution, CancellationToken stop)
    {
        var output = new StringBuilder();
        try
        {
            var attempt = new AttemptId(execution.ExecutionId, execution.Node, execution.Attempt);
            await foreach (var part in client.ReadOutputAsync(attempt, 0, stop))
                output.Append(part.Text);
        }
        catch (Exception e) when (e is OperationCanceledException or SchedulerUnavailableException)
        {
            // Return the partial output. All of it is available once the execution ends.
        }

        // Strip the HTTP status line, as for finished executions. Check the job type, because a command could print the
        // same line.
        return jobs.Current.Find(execution.ExecutionId.Job)?.Definition.Work is HttpWork
            ? HttpOutput.WithoutStatusLine(output.ToString())
            : output.ToString();
    }
}
