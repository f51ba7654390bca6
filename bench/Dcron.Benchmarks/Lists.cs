using System.Collections.Concurrent;
using System.Net.Http.Headers;
using System.Text;

namespace Dcron.Benchmarks;

/// <summary>Measures the response time of job list pages with various filters and sort orders, on an idle
/// node.</summary>
internal sealed class Lists(int jobCount) : Scenario
{
    private const int MeasuredRequestCount = 300;
    private const int WarmUpRequestCount = 50;

    // The last two queries differ on every request, so that no cache can answer them.
    private static readonly (string Name, Func<int, string> Query)[] PageQueries =
    [
        ("by name", _ => ""),
        ("by next due time", _ => "&sort=next"),
        ("label, latest due time first", _ => "&label=team=t3&sort=-next"),
        ("two words of the command, by state", _ => "&q=backup%207&sort=state"),
        ("words that no job has", _ => "&q=nothing%20has%20this&sort=-last"),
        ("another search each time, by next due time", i => $"&q=backup%20{i * 37}&sort=next"),
        ("a label and another search each time", i => $"&label=team=t{i % 20}&q={i * 41}&sort=-next"),
    ];

    public override string Title => $"lists: a page of 100 out of {jobCount:#,0} jobs";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await node.StartAsync();
        await CreateDailyJobsAsync(node, jobCount);
        foreach (var (name, query) in PageQueries)
        {
            for (var i = 0; i < Math.Min(jobCount, WarmUpRequestCount); i++)
                await MeasurePageAsync(node, query(i));
            var millis = new List<double>();
            for (var i = 0; i < Math.Min(jobCount, MeasuredRequestCount); i++)
                millis.Add(await MeasurePageAsync(node, query(WarmUpRequestCount + i)));
            millis.Sort();
            report.AddFigure($"{name}, p50", ProcessStats.Percentile(millis, 0.5), "ms");
            report.AddFigure($"{name}, p95", ProcessStats.Percentile(millis, 0.95), "ms", below: 30);
        }

        report.AddFigure("RSS", ProcessStats.ReadResidentMiB(node.RunningProcessId), "MiB");
    }

    /// <summary>Creates daily jobs, and waits until the job list contains all of them.</summary>
    public static async Task CreateDailyJobsAsync(NodeUnderTest node, int jobs)
    {
        var lines = new StringBuilder();
        for (var i = 0; i < jobs; i++)
            lines
                .Append(
                    $$"""{"name": "job-{{i:000000}}", "schedule": "{{i % 60}} {{i / 60 % 24}} * * *", "labels": {"team": "t{{i % 20}}"}, "work": {"kind": "shell", "command": "/opt/backup --number {{i}}"} }"""
                )
                .Append('\n');
        using var body = new ByteArrayContent(Encoding.UTF8.GetBytes(lines.ToString()))
        {
            Headers = { ContentType = new MediaTypeHeaderValue("application/x-ndjson") },
        };
        using var answer = await node.Http.PostAsync("api/jobs:apply", body);
        if (!answer.IsSuccessStatusCode)
            throw new BenchException(
                $"jobs:apply was answered by {(int)answer.StatusCode}: {await answer.Content.ReadAsStringAsync()}"
            );
        await node.UntilAsync("all jobs are listed", TimeSpan.FromMinutes(2), async () =>
            await Jobs.CountAsync(node) == jobs
        );
    }

    /// <summary>Returns the time to the last byte of a page, in milliseconds.</summary>
    public static async Task<double> MeasurePageAsync(NodeUnderTest node, string query)
    {
        var since = TimeProvider.System.GetTimestamp();
        using var answer = await node.Http.GetAsync("api/jobs?limit=100" + query);
        if (!answer.IsSuccessStatusCode)
            throw new BenchException($"GET {query} was answered by {(int)answer.StatusCode}");
        return TimeProvider.System.GetElapsedTime(since).TotalMilliseconds;
    }
}

/// <summary>Many concurrent clients that request job list pages without pause.</summary>
internal sealed class Readers(int jobCount, int durationSeconds) : Scenario
{
    private const int ReaderCount = 200;

    public override string Title =>
        $"lists: {ReaderCount} readers at once of {jobCount:#,0} jobs, for {durationSeconds} s";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await node.StartAsync();
        await Lists.CreateDailyJobsAsync(node, jobCount);
        var millis = new ConcurrentBag<double>();
        var cpu = new CpuMeter(node.RunningProcessId);
        using var end = new CancellationTokenSource(TimeSpan.FromSeconds(durationSeconds), TimeProvider.System);
        await Task.WhenAll(
            Enumerable
                .Range(0, ReaderCount)
                .Select(async reader =>
                {
                    while (!end.IsCancellationRequested)
                        millis.Add(await Lists.MeasurePageAsync(node, $"&label=team=t{reader % 20}&sort=next"));
                })
        );
        var sorted = millis.Order().ToList();
        report.AddFigure("pages a second", sorted.Count / (double)durationSeconds);
        report.AddFigure("a page, p50", ProcessStats.Percentile(sorted, 0.5), "ms");
        report.AddFigure("a page, p99", ProcessStats.Percentile(sorted, 0.99), "ms");
        report.AddFigure("CPU of the node, cores in use", cpu.AverageCoresUsed);
        report.AddFigure("RSS, peak", ProcessStats.ReadPeakResidentMiB(node.RunningProcessId), "MiB");
    }
}
