namespace Dcron.SystemTests.EndToEnd;

/// <summary>The short commands: create, run, logs, kill and status.</summary>
public sealed partial class OneNodeSpec
{
    [Fact]
    public async Task Creates_and_runs_a_job_and_prints_its_logs()
    {
        await node.DcronAsync("job", "create", "welcome", "--schedule", ManualSchedule, "--", "echo", "hello");

        Assert.Contains("hello", (await node.DcronAsync("run", "welcome", "--dry-run")).Out);
        Assert.Empty((await node.DcronAsync("job", "history", "welcome", "-o", "name")).Out);
        Assert.StartsWith("welcome.", (await node.DcronAsync("run", "welcome", "--wait", "--", "world")).Out);
        Assert.Equal("hello world\n", (await node.DcronAsync("logs", "welcome")).Out);
        Assert.Contains("1 of 1 up", (await node.DcronAsync("status")).Out);
        await node.DcronAsync("job", "rm", "welcome");
    }

    [Fact]
    public async Task A_run_that_succeeds_on_a_retry_exits_with_0()
    {
        await node.DcronAsync(
            "job",
            "create",
            "flaky",
            "--schedule",
            ManualSchedule,
            "--retries",
            "1",
            "--retry-delay",
            "1s",
            "--",
            "test $DCRON_ATTEMPT = $1"
        );

        Assert.Equal(0, (await node.TryDcronAsync("run", "flaky", "--wait", "--", "2")).ExitCode);
        Assert.Equal(1, (await node.TryDcronAsync("run", "flaky", "--wait", "--", "3")).ExitCode);
        await node.DcronAsync("job", "rm", "flaky");
    }

    [Fact]
    public async Task Run_with_wait_survives_a_node_restart()
    {
        await using var own = await OneNode.StartInProcessAsync();
        await own.DcronAsync(
            "job",
            "create",
            "late",
            "--schedule",
            ManualSchedule,
            "--retries",
            "1",
            "--retry-delay",
            "5s",
            "--",
            "test $DCRON_ATTEMPT = 2"
        );
        var waiting = own.TryDcronAsync("run", "late", "--wait");
        await own.UntilAsync("the first attempt has failed", async () =>
            (await own.DcronAsync("job", "history", "late")).Out.Contains("Failed", StringComparison.Ordinal)
        );

        await own.Process.TerminateAsync();
        own.Process.Restart();

        var run = await waiting;
        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Contains("attempt 2: Succeeded", run.Error);
    }

    [Fact]
    public async Task Killing_a_job_ends_run_with_wait_and_the_log_stream()
    {
        await node.DcronAsync("job", "create", "hung", "--schedule", ManualSchedule, "--", "echo started; sleep 600");
        var waiting = node.TryDcronAsync("run", "hung", "--wait");
        var following = node.DcronAsync("logs", "hung", "-f");
        await node.UntilAsync("its output is readable", async () =>
            (await node.DcronAsync("logs", "hung")).Out == "started\n"
        );

        Assert.Equal("killing 1 execution of hung\n", (await node.DcronAsync("job", "kill", "hung", "--yes")).Out);

        Assert.Equal(1, (await waiting).ExitCode);
        Assert.StartsWith("started\n", (await following).Out);
        await node.DcronAsync("job", "rm", "hung");
    }
}
