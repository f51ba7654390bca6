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

    /// <summary>Keeps a scrape below the exporter's limit on the size of a response.</summary>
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

    /// <summary>Saves the 5 MiB that the gauges reserve on a node that is never scraped.</summary>
    public bool WaitsForFirstScrape { get; init; }

    private Sample? UnexpiredSample =>
        latestSample is { } known && clock.GetElapsedTime(known.TakenTimestamp) < SampleLifetime ? known : null;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _ = warningProvider.Value;
        if (WaitsForFirstScrape)
            return Task.CompletedTask;
        EnsureGaugesFit();
        resizeTimer = clock.CreateTimer(_ => EnsureGaugesFit(), null, SampleLifetime, SampleLifetime);
        return Task.CompletedTask;
    }

    /// <summary>Refreshes the node list, so that jobs are not evaluated against the last scrape's nodes.</summary>
    public async Task RefreshBeforeScrapeAsync(CancellationToken cancel)
    {
        if (UnexpiredSample is null)
            await warningProvider.Value.ReadBlockersAsync(cancel);
        _ = GetSample();
        EnsureGaugesFit();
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
        var count = latestSample?.JobCount ?? 0;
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
        meter.CreateObservableGauge(
            "dcron.job.healthy",
            () => GetSample().Health,
            unit: null,
            "1 if the job is healthy and 0 if it is failing, by job_name. Absent while a user has paused it or drained its node."
        );
        meter.CreateObservableGauge(
            "dcron.job.last_success.timestamp",
            () => GetSample().LastSuccessTimes,
            "s",
            "Unix time at which an attempt last succeeded, by job_name."
        );
        meter.CreateObservableGauge(
            "dcron.job.last_duration",
            () => GetSample().LastDurations,
            "s",
            "Duration of the last attempt that succeeded, failed or timed out, by job_name."
        );
        meter.CreateObservableGauge(
            "dcron.job.crontab.info",
            () => GetSample().CrontabLines,
            unit: null,
            "1 for each per-node crontab line, by job_name, line and node. Join it with the other job metrics on job_name."
        );
    }

    private Sample GetSample()
    {
        if (UnexpiredSample is { } known)
            return known;

        // Without a scheduler the state is unknown, and a stale value would look healthy.
        if (jobs.Current is not { IsFullyLoaded: true, StaleSince: null } readModel)
            return new Sample(0, 0, [], [], [], []);
        var blockers = warningProvider.Value.GetBlockersFromCache();

        // The lines of a large group must not displace the other jobs.
        var measured = readModel.Jobs.OrderBy(job => job.Definition.IsLocal).Take(MaxJobs).ToList();
        return latestSample = new Sample(
            clock.GetTimestamp(),
            measured.Count,
            Measure(job => GetHealthValue(job, blockers)),
            Measure(job => job.Counters.LastSuccess?.ToUnixTimeSeconds()),
            Measure(job => job.Counters.Durations.Last?.TotalSeconds),
            [.. measured.Where(job => job.Definition.IsLocal).Select(DescribeLine)]
        );

        Measurement<double>[] Measure(Func<JobView, double?> read) =>
            [
                .. from job in measured
                let value = read(job)
                where value is not null
                select new Measurement<double>(
                    value.Value,
                    new KeyValuePair<string, object?>("job_name", job.Definition.Name.Value)
                ),
            ];
    }

    private static Measurement<double> DescribeLine(JobView job)
    {
        var name = job.Definition.Name.Value;
        KeyValuePair<string, object?>[] labels =
        [
            new("job_name", name),
            new("line", WatchedNames.GetShortName(name)),
            new("node", job.Definition.Crontab!.Nodes[0]),
        ];
        return new(1, labels);
    }

    private static double? GetHealthValue(JobView job, JobBlockers blockers)
    {
        var blocker = blockers.FindBlockingProblem(job);
        var isDrained = blocker?.Reason == MissReason.NoNode && blockers.HasDrainedNode(job);
        if (isDrained || JobFindings.IsIntentionallyStopped(job, blocker))
            return null;
        return JobFindings.Evaluate(job, blocker) is null ? 1 : 0;
    }

    private sealed record Sample(
        long TakenTimestamp,
        int JobCount,
        Measurement<double>[] Health,
        Measurement<double>[] LastSuccessTimes,
        Measurement<double>[] LastDurations,
        Measurement<double>[] CrontabLines
    );

    private sealed class SizedMeter(int seriesLimit) : Meter(MeterName)
    {
        public int SeriesLimit => seriesLimit;
    }
}
