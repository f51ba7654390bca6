using System.Text;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Application.Dkron;
using Dcron.Core.Work;

namespace Dcron.Api.Dkron;

/// <summary>What running executions have written by now, read from the nodes that run them.</summary>
internal sealed class DkronLiveOutput(IDcronClient client, IJobProjection jobs, TimeProvider clock)
{
    /// <summary>Beyond this many, what runs is shown without output.</summary>
    private const int MaxRead = 100;

    private const int ReadsAtOnce = 8;

    /// <summary>A node that answers more slowly does not hold up the list.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>The same executions; those that run have their output.</summary>
    /// <param name="limit">Bytes of each, the last ones; null: all.</param>
    public async Task<List<DkronExecution>> AddAsync(List<DkronExecution> executions, int? limit, CancellationToken cancel)
    {
        var running = Enumerable.Range(0, executions.Count).Where(i => executions[i].Finished is null).Take(MaxRead).ToList();
        if (running.Count == 0) return executions;
        var shown = executions.ToArray();
        using var patience = new CancellationTokenSource(Patience, clock);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel, patience.Token);
        await Parallel.ForEachAsync(running, new ParallelOptions { MaxDegreeOfParallelism = ReadsAtOnce, CancellationToken = cancel }, async (i, _) =>
            shown[i] = (shown[i] with { Output = await ReadAsync(shown[i], stop.Token) }).CutTo(limit));
        return [.. shown];
    }

    private async Task<string> ReadAsync(DkronExecution execution, CancellationToken stop)
    {
        var output = new StringBuilder();
        try
        {
            await foreach (var part in client.ReadOutputAsync(new AttemptId(execution.Of, execution.Node, execution.Attempt), 0, stop)) output.Append(part.Text);
        }
        catch (Exception e) when (e is OperationCanceledException or SchedulerUnavailableException)
        {
            // What has come by now is shown; the whole is there when it has ended.
        }

        // As of what has ended; only the job tells whether a status line is the work's own or what a command printed.
        return jobs.Current.Find(execution.Of.Job)?.Definition.Work is HttpWork ? HttpOutput.WithoutStatus(output.ToString()) : output.ToString();
    }
}
