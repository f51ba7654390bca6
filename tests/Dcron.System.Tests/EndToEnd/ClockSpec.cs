using System.Globalization;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Shifts a real node's clock forward and back. Nothing may run early or twice, and every due time must be
/// accounted for.</summary>
public sealed class ClockSpec
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task Shifting_the_clock_forward_and_back_runs_nothing_early_or_twice()
    {
        await using var node = new OneNode();
        var clock = await StartAsync(node);
        var runs = new RunFile(Path.Combine(node.Directory, "runs"));
        await node.Process.PutJobAsync(RunFile.Job, runs.CreateJobDocument("* * * * * *"));
        await node.UntilAsync("four runs", () => runs.Read().Count >= 4);
        await node.Process.PutJobAsync(
            "long",
            new
            {
                schedule = "@manually",
                timeout = "30m",
                work = new { kind = "shell", command = "sleep 600" },
            }
        );
        var running = (await node.DcronAsync("job", "run", "long")).Out.Trim();

        var forward = await ShiftClockAsync(node, clock, Hour);
        await node.UntilAsync("runs of the hour ahead", () => runs.Read().Count(r => r.Due > forward) >= 4);
        var back = await ShiftClockAsync(node, clock, TimeSpan.Zero);
        // Due times that already ran under the advanced clock do not run again, so the job is idle until the clock
        // catches up. Other jobs keep running.
        await node.Process.PutJobAsync("new", runs.CreateJobDocument("* * * * * *"));
        await node.UntilAsync("a run of a job that is new", () => GetRuns("new").Count >= 1);
        var served = GetRuns(RunFile.Job).Count;
        await node.UntilAsync("runs of a job that is new", () => GetRuns("new").Count >= 4);
        Assert.Equal(served, GetRuns(RunFile.Job).Count);
        await node.UntilAsync("the list of jobs is live", async () =>
            (await node.Process.GetAsync("/api/jobs?state=running")).GetProperty("total").GetInt32() >= 1
        );
        Assert.Equal(
            "Null",
            (await node.Process.GetAsync($"/api/executions/{running}")).GetProperty("outcome").ValueKind.ToString()
        );

        await node.DcronAsync("job", "delete", "new", "--yes");
        await ShiftClockAsync(node, clock, Hour);
        await node.UntilAsync("runs of the hour ahead go on", () => GetRuns(RunFile.Job).Count >= served + 4);
        var accounting = await node.Process.GetAsync(
            $"/api/jobs/{RunFile.Job}/accounting?from={FormatTime(back.AddMinutes(-1))}&to={FormatTime(forward.AddMinutes(1))}"
        );
        var ticks = GetRuns(RunFile.Job);
        Assert.Equal(ticks.Count, ticks.Select(r => r.Due).Distinct().Count());
        foreach (var entry in accounting.GetProperty("items").EnumerateArray())
            if (
                entry.TryGetProperty("startedAt", out var started)
                && started.ValueKind == System.Text.Json.JsonValueKind.String
            )
                Assert.True(
                    started.GetDateTimeOffset() >= entry.GetProperty("due").GetDateTimeOffset(),
                    $"Early: {entry}\n{node.Process.Log}"
                );

        List<RunFile.Line> GetRuns(string job) =>
            [.. runs.Read().Where(r => r.Execution.StartsWith(job + ".", StringComparison.Ordinal))];
    }

    // Simulates a suspended machine by stopping the process while its clock advances.
    [Fact]
    public async Task Applies_the_misfire_policy_after_a_two_hour_suspend()
    {
        await using var node = new OneNode();
        var clock = await StartAsync(node);
        var runs = new RunFile(Path.Combine(node.Directory, "runs"));
        await node.Process.PutJobAsync(RunFile.Job, runs.CreateJobDocument("* * * * * *", "skip"));
        await node.UntilAsync("four runs", () => runs.Read().Count >= 4);

        await node.Process.SignalAsync("STOP");
        var slept = TimeProvider.System.GetUtcNow();
        var woke = clock.SetOffset(2 * Hour);
        await node.Process.SignalAsync("CONT");
        await node.UntilAsync("runs after the sleep", () => runs.Read().Count(r => r.Due > woke) >= 4);

        // A run less than a minute late is not a misfire, and one run may have been starting at the suspend.
        Assert.DoesNotContain(runs.Read(), r => r.Due > slept.AddSeconds(2) && r.Due < woke.AddSeconds(-61));
        Assert.All(await runs.FindMissingRunsAsync(node.Process, () => node.Process.Log), e =>
            Assert.Contains("misfire", e.GetProperty("reason").GetString())
        );
    }

    private static async Task<ShiftedClock> StartAsync(OneNode node)
    {
        var clock = new ShiftedClock(Path.Combine(node.Directory, "clock"));
        foreach (var (name, value) in clock.Environment)
            node.Environment[name] = value;
        await node.InitializeAsync();
        return clock;
    }

    // The node rereads the clock file every second. Its Date response header shows the change.
    private static async Task<DateTimeOffset> ShiftClockAsync(OneNode node, ShiftedClock clock, TimeSpan offset)
    {
        var now = clock.SetOffset(offset);
        await node.UntilAsync("the node sees its clock", async () =>
        {
            using var answer = await node.Process.Http.GetAsync("/health");
            return answer.Headers.Date is { } date && (date - now).Duration() < TimeSpan.FromMinutes(1);
        });
        return now;
    }

    private static string FormatTime(DateTimeOffset at) =>
        at.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
