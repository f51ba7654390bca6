using System.Collections.Concurrent;
using Dcron.Actors.Changes;
using Dcron.Core.Changes;

namespace Dcron.Application.Changes;

/// <summary>A bulk change or an undo that this node has begun.</summary>
/// <param name="Ended">Gives the result, with all its remarks.</param>
public sealed record RunningChange(bool IsUndo, ChangeRun Run, Task<ChangeSummary> Ended);

/// <summary>The bulk changes and undos of this node. It reports their progress to the change log, which tells other nodes that they are alive.</summary>
public sealed class RunningChanges(ChangeLog log, TimeProvider clock)
{
    private static readonly TimeSpan ReportEvery = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, RunningChange> running = new(StringComparer.Ordinal);

    public RunningChange? Find(string id) => running.GetValueOrDefault(id) is { Ended.IsCompleted: false } change ? change : null;

    /// <param name="report">Puts the run's progress into an update.</param>
    /// <param name="summarize">Gives the result from the final progress.</param>
    internal RunningChange Follow(
        string id, bool isUndo, ChangeRun run, Func<ChangeProgress, ChangeUpdate> report, Func<ChangeProgress, ChangeSummary> summarize)
    {
        var change = running[id] = new RunningChange(isUndo, run, ReportAsync());
        _ = change.Ended.ContinueWith(_ => running.TryRemove(KeyValuePair.Create(id, change)), TaskScheduler.Default);
        return change;

        async Task<ChangeSummary> ReportAsync()
        {
            ChangeProgress progress;
            do
            {
                await run.Ended.WaitAsync(ReportEvery, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                progress = run.Progress();
                await log.AddAsync(report(progress));
            }
            while (!progress.IsOver);

            await run.Ended;
            return summarize(progress);
        }
    }
}
