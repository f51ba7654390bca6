using System.Diagnostics.Metrics;
using Dcron.Application.Access;
using Dcron.Core.Crontabs;

namespace Dcron.Application.Alerts;

/// <summary>Publishes job states as gauges from the read model, so a scrape never waits for the scheduler.</summary>
/// <param name="createWarningProvider">Called in StartAsync, because its client needs a running actor system.</param>
public sealed class JobMeters(IJobProjection jobs, Func<JobWarningProvider> createWarningProvider, TimeProvider clock)
    : IHostedService,
        IDisposable
{
    public const string MeterName = "Dcron.Jobs";

    /// <summary>Bounds the size of a scrape, and the memory of an OTLP export.</summary>
    public const int MaxJobs = 150_000;

    private const int MinSeriesLimit = 20_000;

    // Caches samples: each read of the read model makes the scheduler build views of its most frequent jobs, which
    // costs more than running them.
    private static readonly TimeSpan SampleLifetime = TimeSpan.FromSeconds(10);

    private readonly Lock gate = new();
    private readonly Lazy<JobWarningProvider> warningProvider = new(createWarningProvider);
    private volatile Sample? latestSample;
    private SizedMeter? currentMeter;
    private ITimer? resizeTimer;
    private bool isDisposed;

    /// <summary>Only that export needs instruments. A scrape calls <see cref="ReadAsync"/>.</summary>
    public bool ExportsOverOtlp { get; init; }

    private Sample? UnexpiredSample =>
        latestSample is { } known && clock.GetElapsedTime(known.TakenTimestamp) < SampleLifetime ? known : null;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _ = warningProvider.Value;
        if (!ExportsOverOtlp)
            return Task.CompletedTask;
        EnsureGaugesFit();
        resizeTimer = clock.CreateTimer(_ => EnsureGaugesFit(), null, SampleLifetime, SampleLifetime);
        return Task.CompletedTask;
    }

    /// <summary>Refreshes the node list, so that jobs are not evaluated against the last scrape's nodes.</summary>
    public async Task<IReadOnlyList<JobReading>> ReadAsync(CancellationToken cancel)
    {
        if (UnexpiredSample is null)
            await warningProvider.Value.ReadBlockersAsync(cancel);
        return GetSample().Readings;
    }

    /// <summary>Null for other meters.</summary>
    public static int? GetSeriesLimit(Meter meter) => (meter as SizedMeter)?.SeriesLimit;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose()
    {
        resizeTimer?.Dispose();
        lock (gate)
        {
            isDisposed = true;
            currentMeter?.Dispose();
        }
    }

    // The metrics library reserves memory for all series when a gauge is created, so more jobs need new gauges. The
    // spare series are for deleted jobs, which keep theirs for one more collection.
    private void EnsureGaugesFit()
    {
        var count = latestSample?.Readings.Length ?? 0;
        lock (gate)
        {
            if (isDisposed || currentMeter?.SeriesLimit >= count + count / 4)
                return;
            currentMeter?.Dispose();
            currentMeter = new(Math.Max(MinSeriesLimit, 2 * count));
            CreateGauges(currentMeter);
        }
    }

    private void CreateGauges(Meter meter)
    {
        foreach (var gauge in JobGauge.All)
            meter.CreateObservableGauge(
                gauge.Name,
                () =>
                    gauge.GetSeries(GetSample().Readings).Select(one => new Measurement<double>(one.Value, one.Labels)),
                gauge.IsInSeconds ? "s" : null,
                gauge.Description
            );
    }

    private Sample GetSample()
    {
        if (UnexpiredSample is { } known)
            return known;

        // Without a scheduler the state is unknown, and a stale value would look healthy.
        if (jobs.Current is not { IsFullyLoaded: true, StaleSince: null } readModel)
            return new Sample(0, []);
        var blockers = warningProvider.Value.GetBlockersFromCache();

        // The lines of a large group must not displace the other jobs.
        var measured = readModel
            .Jobs.Where(job => !job.Definition.IsLocal)
            .Concat(readModel.Jobs.Where(job => job.Definition.IsLocal));
        var readings = new JobReading[Math.Min(MaxJobs, readModel.Count)];
        foreach (var (index, job) in measured.Take(MaxJobs).Index())
            readings[index] = new(
                job.Definition,
                GetHealthValue(job, blockers),
                job.Counters.LastSuccess?.ToUnixTimeSeconds(),
                job.Counters.Durations.Last?.TotalSeconds
            );
        return latestSample = new Sample(clock.GetTimestamp(), readings);
    }

    private static int? GetHealthValue(JobView job, JobBlockers blockers)
    {
        var blocker = blockers.FindBlockingProblem(job);
        var isDrained = blocker?.Reason == MissReason.NoNode && blockers.HasDrainedNode(job);
        if (isDrained || JobFindings.IsIntentionallyStopped(job, blocker))
            return null;
        return JobFindings.Evaluate(job, blocker) is null ? 1 : 0;
    }

    private sealed record Sample(long TakenTimestamp, JobReading[] Readings);

    private sealed class SizedMeter(int seriesLimit) : Meter(MeterName)
    {
        public int SeriesLimit => seriesLimit;
    }
}
