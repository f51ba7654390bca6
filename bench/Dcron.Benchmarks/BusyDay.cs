using System.Collections;
using System.Net.Http.Json;
using System.Text.Json;
using Dcron.Actors.Backups;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Primitives;
using Dcron.Node.Configuration;
using Dcron.Storage.Factories;

namespace Dcron.Benchmarks;

/// <summary>Times the timeline and the run report for a day of shell jobs that run each minute. Every fiftieth job
/// fails. The past runs are written directly to the store, and the jobs keep running.</summary>
internal sealed class BusyDay(int jobCount, Store storeKind, Timing timing) : Scenario
{
    private const int MinutesPerDay = 1440;
    private const string FailureOutput = "ERROR: the database is unavailable";

    public override string Title => $"day: {jobCount:#,0} shell jobs, due each minute for a day, on {storeKind}";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var store = await StoreUnderTest.StartAsync(storeKind);
        var backup = await CreateJobsAsync(node);
        var through = await WriteHistoryAsync(node, store);
        await node.StartAsync(store.Settings);

        // Only a restore can give jobs an earlier creation time.
        var created = through.AddDays(-1);
        var pages = backup
            .ReadPages()
            .Select(page =>
                page with
                {
                    Jobs =
                    [
                        .. page.Jobs.Select(job =>
                            job with
                            {
                                CreatedAt = created,
                                UpdatedAt = created,
                                Cursor = through,
                            }
                        ),
                    ],
                }
            );
        var aged = BackupFile.Create(through, backup.Contents, [.. pages.Select(BackupFile.Compress)], backup.Release);
        (
            await node.Http.PostAsJsonAsync("api/backup:restore?catchUp=true", aged, BackupFile.JsonOptions)
        ).EnsureSuccessStatusCode();
        await timing.CreateNextWindow().WaitForStartAsync();

        var now = TimeProvider.System.GetUtcNow();
        var timeline = await MeasureAsync("timeline", $"api/timeline?from={now.AddDays(-1):s}Z&to={now:s}Z&step=15m");
        report.AddFigure(
            "runs in the timeline",
            JsonElement
                .Parse(timeline)
                .GetProperty("items")
                .EnumerateArray()
                .SelectMany(step => step.GetProperty("outcomes").EnumerateObject())
                .Sum(count => count.Value.GetInt64()),
            atLeast: jobCount
        );
        report.AddNote((await MeasureAsync("run report", "api/night?when=24h&format=text")).Split('\n')[0]);
        report.AddFigure("RSS", ProcessStats.ReadResidentMiB(node.RunningProcessId), "MiB");
        await node.KillAsync();

        async Task<string> MeasureAsync(string view, string path)
        {
            var text = "";
            await ViewTimes.MeasureAsync(report, view, async () => text = await node.Http.GetStringAsync(path));
            return text;
        }
    }

    private static string GetName(int job) => $"minutely-{job:0000}";

    private static bool Fails(int job) => job % 50 == 9;

    private async Task<BackupFile> CreateJobsAsync(NodeUnderTest node)
    {
        await using var source = node.CreateSibling();
        await source.StartAsync();
        await Jobs.ApplyAsync(
            source,
            Enumerable
                .Range(0, jobCount)
                .Select(job =>
                    (
                        GetName(job),
                        JsonSerializer.Serialize(
                            new
                            {
                                schedule = "* * * * *",
                                history = new { keep = 2 * MinutesPerDay },
                                work = new
                                {
                                    kind = "shell",
                                    command = Fails(job) ? $"echo {FailureOutput}; exit 1" : "echo done",
                                },
                            }
                        )
                    )
                )
        );
        using var answer = await source.Http.PostAsync("api/backup:create", null);
        return BackupFile.Read(await answer.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync());
    }

    /// <returns>The last due time.</returns>
    private async Task<DateTimeOffset> WriteHistoryAsync(NodeUnderTest node, StoreUnderTest store)
    {
        var config = NodeConfig.Load(
            ["single.conf"],
            [$"dcron.data-dir={node.GetFilePath("")}", .. store.Settings, .. node.Settings],
            new Hashtable()
        );
        await using var history = HistoryStore.Create(config.Storage);
        await history.InitializeAsync(default);
        var due = DateTimeOffset.FromUnixTimeSeconds(
            TimeProvider.System.GetUtcNow().AddDays(-1).ToUnixTimeSeconds() / 60 * 60
        );
        for (; due < TimeProvider.System.GetUtcNow(); due = due.AddMinutes(1))
            await history.WriteAsync(
                [.. Enumerable.Range(0, jobCount).Select(job => CreateRun(job, due))],
                [],
                default
            );
        return due.AddMinutes(-1);
    }

    private static AttemptRecord CreateRun(int job, DateTimeOffset due)
    {
        var started = due.AddMilliseconds(job + due.Minute);
        var (outcome, code, reason, output) = Fails(job)
            ? (Outcome.Failed, 1, "exit code 1", FailureOutput)
            : (Outcome.Succeeded, 0, "", "done");
        return new(
            new(ExecutionId.Scheduled(JobId.Parse(GetName(job)), due), "bench", 1),
            Trigger.Schedule,
            1,
            new(outcome, code, reason, started, started.AddMilliseconds(5)),
            output + "\n",
            0,
            HistoryPolicy.Default
        )
        {
            ExpectedStartAt = due,
        };
    }
}
