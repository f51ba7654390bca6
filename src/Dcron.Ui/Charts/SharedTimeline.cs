using System.Collections.Concurrent;
using Dcron.Core.History;

namespace Dcron.Ui.Charts;

/// <summary>Caches timeline queries briefly, so that all open pages share the results.</summary>
internal sealed class SharedTimeline(Timeline timeline, TimeProvider clock)
{
    private static readonly TimeSpan CacheDuration = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<
        (TimeWindow, JobId?),
        (Task<TimelineView> View, DateTimeOffset At)
    > cachedQueries = new();

    /// <summary>Sums the jobs' timelines, reading one at a time to avoid overloading the history.</summary>
    public async Task<TimelineView> ReadTotalsAsync(TimeWindow window, IReadOnlyList<JobId?> jobs)
    {
        if (jobs is [var only])
            return await ReadAsync(window, only);
        var empty = new ChartBuilder(window.From, window.To, window.StepDuration).Build();
        var steps = empty.Steps.Select(step => new TimelineStep(step, 0)).ToArray();
        var leftOut = 0;
        foreach (var job in jobs)
        {
            var one = await QueryAsync(window, job);
            leftOut += one.OmittedJobCount;
            foreach (var (i, step) in one.Steps.Index())
                if (step.PastExecutions.TotalCount + step.FutureDueTimeCount > 0)
                    steps[i] = TimelineStepFormatter.Merge(steps[i], step);
        }

        return new TimelineView(window.StepDuration, [.. steps], leftOut);
    }

    public Task<TimelineView> ReadAsync(TimeWindow window, JobId? job)
    {
        var now = clock.GetUtcNow();
        foreach (var (key, read) in cachedQueries)
            if (now - read.At > CacheDuration || read.View.IsFaulted)
                cachedQueries.TryRemove(key, out _);
        return cachedQueries.GetOrAdd((window, job), _ => (QueryAsync(window, job), now)).View;
    }

    private Task<TimelineView> QueryAsync(TimeWindow window, JobId? job) =>
        timeline.ReadAsync(window.From, window.To, window.StepDuration, job, CancellationToken.None);
}
