using System.Text.Json;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Restarts one node. Its state must survive, and every due time of the downtime must be accounted
/// for.</summary>
public sealed class RestartSpec
{
    [Theory]
    [InlineData(false, "adopt")]
    [InlineData(true, "kill")]
    public async Task Jobs_history_and_policies_survive_a_restart(bool killed, string orphans)
    {
        using var hook = new WebhookReceiver();
        await using var node = await OneNode.StartAsync(
            $"dcron.executor.orphans={orphans}",
            $"dcron.alerts.webhook.url={hook.Address}",
            "dcron.alerts.group-wait=0",
            "dcron.alerts.per-hour=3600",
            "dcron.audit.mode=on"
        );
        var checks = await Task.WhenAll(
            RestartSteps.ExitCodeListsAsync(node),
            RestartSteps.PauseAfterFailuresAsync(node, hook),
            RestartSteps.MarkSucceededAsync(node),
            RestartSteps.SilenceAndAcknowledgementAsync(node, hook),
            RestartSteps.QueuedRerunsAsync(node, killed)
        );
        var runs = new RunFile(Path.Combine(node.Directory, "runs"));
        await node.Process.PutJobAsync(RunFile.Job, runs.CreateJobDocument("* * * * * *"));
        await node.Process.PutJobAsync(
            "careful",
            new
            {
                schedule = "0 4 * * *",
                timezone = "Europe/Berlin",
                work = new { kind = "shell", command = "true" },
                misfire = new { policy = "all", window = "2h" },
                overlap = "skip",
                retry = new { attempts = 2, delay = "5s" },
                labels = new { team = "ops" },
            }
        );
        await node.DcronAsync("job", "pause", "careful", "--reason", "until the restart");
        await node.UntilAsync("three runs", () => runs.Read().Count >= 3);
        var document = (await node.DcronAsync("job", "show", "careful", "--document")).Out;
        var oldest = runs.Read()[0].Execution;
        await node.WaitForResultAsync(oldest);

        if (killed)
            await node.Process.KillAsync();
        else
            Assert.Equal(0, await node.Process.TerminateAsync());
        var ended = TimeProvider.System.GetUtcNow();
        await Until.TrueAsync("some due times were missed", () =>
            TimeProvider.System.GetUtcNow() > ended.AddSeconds(2)
        );
        node.Process.Restart(killed ? TestNode.AsProcess : InProcessNode.FromCommand);
        await node.Process.UntilReadyAsync();

        Assert.Equal(document, (await node.DcronAsync("job", "show", "careful", "--document")).Out);
        var careful = (await node.DcronAsync("job", "show", "careful", "-o", "json")).Json;
        Assert.Equal("until the restart", careful.GetProperty("paused").GetProperty("reason").GetString());
        Assert.Equal(
            "Succeeded",
            (await node.Process.GetAsync($"/api/executions/{oldest}")).GetProperty("outcome").GetString()
        );
        var again = TimeProvider.System.GetUtcNow();
        await node.UntilAsync("new runs", () => runs.Read().Any(r => r.Due > again));

        // The missed due times are within the misfire threshold, so they run. Only an attempt that the killed process
        // had started is lost, because the process recorded its starts in a file.
        var unrun = await runs.FindMissingRunsAsync(node.Process, () => node.Process.Log);
        Assert.InRange(unrun.Count, 0, killed ? 1 : 0);
        Assert.All(unrun, e =>
            Assert.Equal(
                ("Lost", OneNode.Name),
                (e.GetProperty("outcome").GetString(), e.GetProperty("node").GetString())
            )
        );
        await Task.WhenAll(checks.Select(check => check()));
    }

    [Fact]
    public async Task Sigterm_drains_running_jobs_refuses_requests_and_exits_with_0()
    {
        await using var node = await OneNode.StartAsync("dcron.node.drain-timeout=120s");
        var started = Path.Combine(node.Directory, "started");
        var mayEnd = Path.Combine(node.Directory, "may-end");
        var done = Path.Combine(node.Directory, "done");
        await node.Process.PutJobAsync(
            "slow",
            new
            {
                schedule = "@manually",
                work = new
                {
                    kind = "shell",
                    command = $"touch {started}; while [ ! -e {mayEnd} ]; do sleep 0.1; done; touch {done}",
                },
            }
        );
        await node.DcronAsync("job", "run", "slow");
        await node.UntilAsync("the work has begun", () => File.Exists(started));

        var ending = node.Process.TerminateAsync();
        await node.UntilAsync("HTTP takes no more requests", async () =>
            (await node.TryDcronAsync("job", "list")).ExitCode == 3
        );
        // The web server stops before the executor does.
        await node.UntilAsync("the node drains", () =>
            node.Process.Log.Contains("Draining: waiting for", StringComparison.Ordinal)
        );
        Assert.False(ending.IsCompleted, "The node did not wait for what it runs.");
        await File.WriteAllTextAsync(mayEnd, "");

        Assert.Equal(0, await ending);
        Assert.True(File.Exists(done), $"The work was not let to its end.\n{node.Process.Log}");
        var log = node.Process.Log.Split('\n');
        Assert.Single(log, l => l.Contains("Draining: waiting for 1 running attempt", StringComparison.Ordinal));
        Assert.Contains(log, l => l.EndsWith("dcrond has stopped", StringComparison.Ordinal));
        // Ignore late heartbeats, which only indicate a busy machine.
        Assert.DoesNotContain(log, l =>
            (l.Contains(" WRN ", StringComparison.Ordinal) && !l.Contains("heartbeat", StringComparison.Ordinal))
            || l.Contains(" ERR ", StringComparison.Ordinal)
        );

        node.Process.Restart(InProcessNode.FromCommand);
        await node.Process.UntilReadyAsync();
        var last = (await node.DcronAsync("job", "history", "slow", "-o", "json")).Json[0];
        Assert.Equal("Succeeded", last.GetProperty("outcome").GetString());
    }

    [Fact]
    public async Task Attempts_interrupted_by_shutdown_are_lost_and_rerun_if_the_job_allows()
    {
        await using var node = await OneNode.StartAsync("dcron.node.drain-timeout=100ms");
        var started = Path.Combine(node.Directory, "started");
        var alarmed = Path.Combine(node.Directory, "alarmed");
        object HangingJob(string onLost) =>
            new
            {
                schedule = "@manually",
                onLost,
                work = new
                {
                    kind = "shell",
                    command = $"[ $DCRON_ATTEMPT -gt 1 ] || {{ echo >>{started}; exec sleep 600; }}",
                },
            };
        await node.Process.PutJobAsync("again", HangingJob("rerun"));
        await node.Process.PutJobAsync("once", HangingJob("mark"));
        await node.Process.PutJobAsync(
            "alarm",
            new
            {
                after = new { jobs = new[] { "once" }, on = "failure" },
                work = new { kind = "shell", command = $"touch {alarmed}" },
            }
        );
        await node.DcronAsync("job", "run", "again");
        await node.DcronAsync("job", "run", "once");
        await node.UntilAsync("both have begun", () => File.Exists(started) && File.ReadAllLines(started).Length == 2);

        Assert.Equal(0, await node.Process.TerminateAsync());
        node.Process.Restart(InProcessNode.FromCommand);
        await node.Process.UntilReadyAsync();

        await node.UntilAsync("the follower of the failure has run", () => File.Exists(alarmed));
        await node.UntilAsync("the second attempt has succeeded", async () =>
            await GetLastOutcomeAsync("again") is "Succeeded"
        );
        Assert.Equal("Lost", await GetLastOutcomeAsync("once"));

        async Task<string?> GetLastOutcomeAsync(string job) =>
            (await node.DcronAsync("job", "history", job, "-o", "json"))
                .Json.EnumerateArray()
                .Select(e => e.GetProperty("outcome").GetString())
                .FirstOrDefault();
    }
}
