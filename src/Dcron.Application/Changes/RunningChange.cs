using System.Collections.Concurrent;

namespace Dcron.Application.Changes;

/// <summary>A bulk change or an undo that this node has started.</summary>
/// <param name="Completion">Completes with the result, including all remarks.</param>
public sealed record RunningChange(bool IsUndo, ChangeRun Run, Task<ChangeSummary> Completion);

/// <summary>Tracks this node's bulk changes and undos. It reports their progress to the change log, which shows other
/// nodes that they are still running.</summary>
public sealed class RunningChanges(ChangeLog changeLog, TimeProvider clock)
{
    private static readonly TimeSpan ProgressReportInterval = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, RunningChange> changesById = new();

    public RunningChange? Find(string id) =>
        changesById.GetValueOrDefault(id) is { Completion.IsCompleted: false } change ? change : null;

    /// <param name="report">Converts the run's progress to a change log update.</param>
    /// <param name="summarize">Builds the result from the final progress.</param>
    internal RunningChange Track(
        string id,
        bool isUndo,
        ChangeRun run,
        Func<ChangeProgress, ChangeUpdate> report,
        Func<ChangeProgress, ChangeSummary> summarize
    )
    {
        var change = changesById[id] = new RunningChange(isUndo, run, ReportAsync());
        _ = change.Completion.ContinueWith(
            _ => changesById.TryRemove(KeyValuePair.Create(id, change)),
            TaskScheduler.Default
        );
        return change;

        async Task<ChangeSummary> ReportAsync()
        {
            ChangeProgress progress;
            do
            {
                await run
                    .Completion.WaitAsync(ProgressReportInterval, clock)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                progress = run.GetProgress();
                await changeLog.AddAsync(report(progress));
            } while (!progress.IsOver);

            await run.Completion;
            return summarize(progress);
        }
    }
}
