using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;

namespace Dcron.Benchmarks;

/// <summary>Applies many jobs in one request, then repeats the request, which changes nothing.</summary>
internal sealed class Apply(int jobs, Store kind) : Scenario
{
    private const int SecondsPerDay = 24 * 60 * 60;
    private const double MaxSeconds = 30;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(10);

    public override string Title => $"apply: {jobs:#,0} jobs in one request, on {kind}";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var store = await StoreUnderTest.StartAsync(kind);
        await node.StartAsync(store.Settings);
        using var http = new HttpClient { BaseAddress = node.Endpoint, Timeout = RequestTimeout };
        var lines = Encoding.UTF8.GetBytes(string.Join('\n', Enumerable.Range(0, jobs).Select(CreateJobJson)));
        report.Add("size of the request", lines.Length / 1048576.0, "MiB");
        await ApplyAsync(node, http, lines, report, "created", below: MaxSeconds);
        await ApplyAsync(node, http, lines, report, "unchanged", below: null);
        report.Add("RSS, peak", Measures.PeakResidentMiB(node.RunningProcessId), "MiB");
    }

    private async Task ApplyAsync(
        NodeUnderTest node,
        HttpClient http,
        byte[] lines,
        Report report,
        string result,
        double? below
    )
    {
        var cpu = new CpuMeter(node.RunningProcessId);
        var since = TimeProvider.System.GetTimestamp();
        using var body = new ByteArrayContent(lines)
        {
            Headers = { ContentType = new MediaTypeHeaderValue("application/x-ndjson") },
        };
        using var answer = await http.PostAsync("api/jobs:apply", body);
        if (!answer.IsSuccessStatusCode)
            throw new BenchException(
                $"jobs:apply was answered by {(int)answer.StatusCode}: {await answer.Content.ReadAsStringAsync()}"
            );
        using var json = JsonDocument.Parse(await answer.Content.ReadAsStreamAsync());
        report.Add($"{result}: until answered", TimeProvider.System.GetElapsedTime(since).TotalSeconds, "s", below);
        report.Add($"{result}: CPU of the node", cpu.Seconds, "s");
        report.Add(
            $"{result}: jobs",
            json.RootElement.GetProperty("summary").GetProperty(result).GetInt32(),
            "",
            exactly: jobs
        );
    }

    private string CreateJobJson(int i)
    {
        var second = (int)((long)i * SecondsPerDay / jobs);
        return $$"""{"name": "applied-{{i:000000}}", "schedule": "{{second % 60}} {{second / 60 % 60}} {{second / 3600}} * * *", "work": {"kind": "noop"} }""";
    }
}
