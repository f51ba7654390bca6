using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;

namespace Dcron.Benchmarks;

/// <summary>Applies many jobs in one request, then repeats the request, which changes nothing.</summary>
internal sealed class Apply(int jobCount, Store storeKind) : Scenario
{
    private const int SecondsPerDay = 24 * 60 * 60;
    private const double TargetDurationSeconds = 30;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(10);

    public override string Title => $"apply: {jobCount:#,0} jobs in one request, on {storeKind}";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var store = await StoreUnderTest.StartAsync(storeKind);
        await node.StartAsync(store.Settings);
        using var http = new HttpClient { BaseAddress = node.Endpoint, Timeout = RequestTimeout };
        var lines = Encoding.UTF8.GetBytes(string.Join('\n', Enumerable.Range(0, jobCount).Select(CreateJobJson)));
        report.AddFigure("size of the request", lines.Length / 1048576.0, "MiB");
        await MeasureApplyRequestAsync(node, http, lines, report, "created", below: TargetDurationSeconds);
        await MeasureApplyRequestAsync(node, http, lines, report, "unchanged", below: null);
        report.AddFigure("RSS, peak", ProcessStats.ReadPeakResidentMiB(node.RunningProcessId), "MiB");
    }

    private async Task MeasureApplyRequestAsync(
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
        report.AddFigure(
            $"{result}: until answered",
            TimeProvider.System.GetElapsedTime(since).TotalSeconds,
            "s",
            below
        );
        report.AddFigure($"{result}: CPU of the node", cpu.CpuSecondsUsed, "s");
        report.AddFigure(
            $"{result}: jobs",
            json.RootElement.GetProperty("summary").GetProperty(result).GetInt32(),
            "",
            exactly: jobCount
        );
    }

    private string CreateJobJson(int i)
    {
        var second = (int)((long)i * SecondsPerDay / jobCount);
        return $$"""{"name": "applied-{{i:000000}}", "schedule": "{{second % 60}} {{second / 60 % 60}} {{second / 3600}} * * *", "work": {"kind": "noop"} }""";
    }
}
