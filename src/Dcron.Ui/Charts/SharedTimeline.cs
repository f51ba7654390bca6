using System.Collections.Concurrent;
using Dcron.Core.History;

namespace Dcron.Ui.Charts;

/// <summary>Caches timeline queries briefly, so that all open pages share the results.</summary>
internal sealed class SharedTimeline(Timeline timeline, TimeProvider clock)
{
    private static readonly TimeSpan CacheDuration = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<(TimeWindow, JobId?), (Task<TimelineView> View, DateTimeOffset At)> reads =
        new();

    /// <summary>Sums the jobs' timelines, reading one at a time to avoid overloading the history.</summary>
    public async Task<TimelineView> SumAsync(TimeWindow window, IReadOnlyList<JobId?> jobs)
    {
        if (jobs is [var only])
            return await ReadAsync(window, only);
        var steps = new ChartBuilder(window.From, window.To, window.Step)
            .Build()
            .Steps.Select(step => new TimelineStep(step, 0))
            .ToArray();
        var leftOut = 0;
        foreach (var job in jobs)
        {
            var one = await timeline.ReadAsync(window.From, window.To, window.Step, job, CancellationToken.None);
            leftOut += one.JobsLeftOut;
            foreach (var (i, step) in one.Steps.Index())
                if (step.Past.Total + step.Planned > 0)
                    steps[i] = StepWords.Merge(steps[i], step);
        }

        return new TimelineView(window.Step, [.. steps], leftOut);
    }

    public Task<TimelineView> ReadAsync(TimeWindow window, JobId? job)
    {
        var now = clock.GetUtcNow();
        foreach (var (key, read) in reads)
            if (now - read.At > CacheDuration || read.View.IsFaulted)
                reads.TryRemove(key, out _);
        return reads
            .GetOrAdd((window, job), _ =>
                (timeline.ReadAsync(window.From, window.To, window.Step, job, CancellationToken.None), now)
            )
            .View;
    }
}
