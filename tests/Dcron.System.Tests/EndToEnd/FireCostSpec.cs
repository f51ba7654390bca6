using System.Globalization;
using System.Net.Http.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Measures the bytes allocated and written per run on a real SQLite node. Unlike timings, bytes hardly depend
/// on the machine. The bounds are generous, because at this rate background work weighs more than in <c>./build.sh
/// bench</c>.</summary>
[Trait("tier", "release")]
public sealed class FireCostSpec
{
    private const int WarmUpRounds = 5,
        MeasuredRounds = 5;

    [Fact]
    public Task A_no_op_run_stays_within_its_allocation_and_write_budget() =>
        AssertCostAsync(
            2000,
            i => new
            {
                name = $"job-{i}",
                schedule = "* * * * * *",
                work = new { kind = "noop" },
            },
            10_000,
            1000
        );

    [Fact]
    public async Task An_HTTP_run_stays_within_its_allocation_and_write_budget()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        var url = $"http://127.0.0.1:{FreePorts.Next()}";
        builder.WebHost.UseKestrelCore().UseUrls(url);
        await using var server = builder.Build();
        server.Run(http => http.Response.WriteAsync("""{"status":"accepted","queue":"default","position":17}"""));
        await server.StartAsync();

        // Round-robin placement keeps these jobs on the same code path as jobs with an ordinary schedule.
        var work = new { kind = "http", url };
        var target = new { place = "round-robin" };
        await AssertCostAsync(
            1000,
            i => new
            {
                name = $"job-{i}",
                schedule = "* * * * * *",
                timezone = "Europe/Berlin",
                target,
                work,
            },
            45_000,
            4000
        );
    }

    private static async Task AssertCostAsync(int count, Func<int, object> job, int maxAllocated, int maxWritten)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "what Linux tells of processes");
        var folder = Directory.CreateTempSubdirectory("dcron-cost-").FullName;
        var ports = FreePorts.Next(2);
        try
        {
            // Compress the history from the first result on, as under sustained load.
            string[] packed = ["dcron.history.pack-above=0"];
            await using var node = TestNode.Start(
                "cost",
                ports[0],
                ports[1],
                folder,
                packed,
                TestNode.ConfigPath("single.conf")
            );
            await node.UntilReadyAsync();
            var jobs = Enumerable.Range(0, count).Select(job);
            (await node.Http.PostAsJsonAsync("/api/jobs:apply", jobs)).EnsureSuccessStatusCode();

            var before = await ReadCountersAsync(
                node,
                (await ReadCountersAsync(node, 0)).Fires + (WarmUpRounds * count)
            );
            var after = await ReadCountersAsync(node, before.Fires + (MeasuredRounds * count));

            var fires = after.Fires - before.Fires;
            var allocated = (after.Allocated - before.Allocated) / fires;
            var written = (after.Written - before.Written) / fires;
            TestContext.Current.TestOutputHelper!.WriteLine(
                $"a fire allocates {allocated:0} bytes and writes {written:0}"
            );
            Assert.InRange(allocated, 1, maxAllocated);
            Assert.InRange(written, 1, maxWritten);
        }
        finally
        {
            await Folders.DeleteAsync(folder);
        }
    }

    // Waits until at least minFires runs have ended, and returns the counters. The Written value counts the bytes
    // passed to write system calls, so it does not depend on the file system.
    private static async Task<(double Fires, double Allocated, double Written)> ReadCountersAsync(
        TestNode node,
        double minFires
    )
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(3), TimeProvider.System);
        // Poll rarely, because the responses add to the counters.
        using var pace = new PeriodicTimer(TimeSpan.FromSeconds(1), TimeProvider.System);
        while (true)
        {
            var metrics = (await node.Http.GetStringAsync("/metrics")).Split('\n');
            if (SumValues(metrics, "dcron_attempts_ended_total") is var fires && fires >= minFires)
                return (
                    fires,
                    SumValues(metrics, "dotnet_gc_heap_total_allocated_bytes"),
                    SumValues(await File.ReadAllLinesAsync($"/proc/{node.Id}/io"), "wchar:")
                );
            await pace.WaitForNextTickAsync(timeout.Token);
        }
    }

    private static double SumValues(string[] lines, string name) =>
        lines
            .Where(line => line.StartsWith(name, StringComparison.Ordinal))
            .Sum(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
}
