using Dcron.Testing.Processes;

namespace Dcron.SystemTests.EndToEnd;

public sealed class HungJobsSpec
{
    [Fact]
    public async Task A_node_low_on_file_descriptors_queues_hung_jobs_but_runs_a_healthy_one()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The open file limit is watched on Linux only.");
        await using var node = await OneNode.StartAsync("dcron.executor.max-running=1500");
        await new Command("prlimit", "--pid", $"{node.Process.Id}", "--nofile=1024:1024").OutputAsync();

        var hung = new { schedule = "* * * * * *", work = new { kind = "shell", command = "exec sleep 600" } };
        for (var i = 0; i < 30; i++)
            await node.Process.PutJobAsync($"hung-{i}", hung);
        await node.UntilAsync("the log names the limit", () =>
            node.Process.Log.Contains("The open file limit of 1024 allows only", StringComparison.Ordinal)
        );
        await node.Process.PutJobAsync(
            "healthy",
            new { schedule = "@manually", work = new { kind = "shell", command = "true" } }
        );

        var why = "";
        await node.UntilAsync("why names the limit", async () =>
        {
            why = (await node.Process.GetAsync("/api/jobs/hung-0/why")).GetProperty("notNow").ToString();
            return why.Contains("the open file limit of 1024", StringComparison.Ordinal);
        });
        Assert.Contains($"not started: waiting for a free slot on {OneNode.Name}, ", why, StringComparison.Ordinal);
        Assert.Equal("Succeeded", (await node.RunJobAsync("healthy")).GetProperty("outcome").GetString());
    }
}
