using Dcron.Core.Crontabs;

namespace Dcron.Application.Alerts;

/// <summary>A metric with one series per job.</summary>
/// <param name="Read">Returns null if the job has no series.</param>
public sealed record JobGauge(string Name, bool IsInSeconds, string Description, Func<JobReading, double?> Read)
{
    public static ImmutableArray<JobGauge> All { get; } =
    [
        new(
            "dcron.job.healthy",
            IsInSeconds: false,
            "1 if the job is healthy and 0 if it is failing, by job_name. Absent while a user has paused it or drained its node.",
            reading => reading.Health
        ),
        new(
            "dcron.job.last_success.timestamp",
            IsInSeconds: true,
            "Unix time at which an attempt last succeeded, by job_name.",
            reading => reading.LastSuccessUnixSeconds
        ),
        new(
            "dcron.job.last_duration",
            IsInSeconds: true,
            "Duration of the last attempt that succeeded, failed or timed out, by job_name.",
            reading => reading.LastDurationSeconds
        ),
        new(
            "dcron.job.crontab.info",
            IsInSeconds: false,
            "1 for each per-node crontab line, by job_name, line and node. Join it with the other job metrics on job_name.",
            reading => reading.Job.IsLocal ? 1 : null
        )
        {
            NamesCrontabLine = true,
        },
    ];

    public string PrometheusName => Name.Replace('.', '_') + (IsInSeconds ? "_seconds" : "");

    private bool NamesCrontabLine { get; init; }

    public IEnumerable<(double Value, KeyValuePair<string, object?>[] Labels)> GetSeries(
        IEnumerable<JobReading> readings
    )
    {
        foreach (var reading in readings)
            if (Read(reading) is { } value)
                yield return (value, GetLabels(reading.Job));
    }

    private KeyValuePair<string, object?>[] GetLabels(JobDefinition job) =>
        NamesCrontabLine
            ?
            [
                new("job_name", job.Name.Value),
                new("line", WatchedNames.GetShortName(job.Name.Value)),
                new("node", job.Crontab!.Nodes[0]),
            ]
            : [new("job_name", job.Name.Value)];
}

/// <summary>The values of one job's gauges. It holds no view, which would keep an outdated read model in memory.</summary>
public readonly record struct JobReading(
    JobDefinition Job,
    int? Health,
    long? LastSuccessUnixSeconds,
    double? LastDurationSeconds
);
