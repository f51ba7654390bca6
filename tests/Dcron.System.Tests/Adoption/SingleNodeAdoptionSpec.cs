using System.Globalization;
using System.Text.Json;
using Dcron.Core.Primitives;
using Dcron.Runners.Platform;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Adoption;

/// <summary>Restarts one real node with <c>orphans = adopt</c> three times. Startup is slow, so each restart tests many
/// jobs.</summary>
public sealed class SingleNodeAdoptionSpec : IAsyncDisposable
{
    private const string Secret = "correct-horse-battery";
    private const int Lines = 20_000;

    private readonly Gates gates;
    private readonly string data;
    private readonly TestNode node;
    private readonly JobDriver jobs;

    public SingleNodeAdoptionSpec()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs /proc and setsid");
        gates = new Gates(Directory.CreateTempSubdirectory("dcron-adopt-").FullName);
        // The data directory's path exceeds the maximum length of a Unix socket path.
        data = gates.PathOf(new string('d', 110));
        File.WriteAllText(
            Path.Combine(Directory.CreateDirectory(Path.Combine(data, "secrets")).FullName, "token"),
            Secret
        );
        var ports = FreePorts.Next(2);
        File.WriteAllText(
            Path.Combine(data, "node.conf"),
            $$"""
            include {{JsonSerializer.Serialize(TestNode.ConfigPath("single.conf"))}}
            akka.remote.dot-netty.tcp.port = {{ports[0]}}
            dcron.http.port = {{ports[1]}}
            dcron.data-dir = {{JsonSerializer.Serialize(data)}}
            dcron.node { name = only, drain-timeout = 30m }
            dcron.executor { orphans = adopt, return-grace = 30m, output-limit = 4KiB }
            """
        );
        node = TestNode.StartFromNodeConf(
            "only",
            data,
            new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{ports[1]}") },
            "setsid"
        );
        jobs = JobDriver.ForNode(() => node, () => node.Log);
    }

    [Fact]
    public async Task Commands_survive_a_node_crash_and_a_restart_and_report_their_actual_results()
    {
        await node.UntilReadyAsync();
        await StartJobsAsync();

        await KillProcessGroupAsync();
        gates.Open("gap");
        await gates.UntilEndedAsync("fails", "flaky", "upstream");
        await gates.UntilOpenAsync("copied.printed");
        await Until.TrueAsync("the timeout has struck", () =>
            gates.CountStarts("late") == 0 || !gates.IsRunning("late")
        );
        var returnedAt = TimeProvider.System.Now();
        await RestartNodeAsync();

        await AssertResultsFromDowntimeAsync(returnedAt);
        await AssertStillRunningJobsAsync();
        await RestartBySigusr2Async();
        await CrashWithoutStartLedgerAsync();

        string[] once =
        [
            "fails",
            "flaky",
            "upstream",
            "downstream",
            "watched",
            "killed",
            "doomed",
            "copied",
            "restarted",
            "unrecorded",
        ];
        Assert.All(once, job => Assert.Equal(1, gates.CountStarts(job)));
        Assert.Equal(
            Path.Combine(data, "secrets", "token") + "\n",
            await new Command("grep", "-rlF", Secret[..13], gates.Folder).OutputAsync()
        );
    }

    public async ValueTask DisposeAsync()
    {
        await node.DisposeAsync();
        await Folders.DeleteAsync(gates.Folder);
    }

    private async Task StartJobsAsync()
    {
        var retried = new { retry = new { attempts = 2, delay = "0s" } };
        await jobs.RunAsync("fails", gates.Command("fails", exitCode: 3, gate: "gap"));
        await jobs.RunAsync(
            "flaky",
            $"[ $DCRON_ATTEMPT = 1 ] || exec echo retried; {gates.Command("flaky", exitCode: 4, gate: "gap")}",
            retried
        );
        await jobs.ApplyAsync("upstream", gates.Command("upstream", gate: "gap"));
        await jobs.ApplyAsync(
            "downstream",
            gates.RecordStartScript("downstream"),
            new { after = new { jobs = (string[])["upstream"] } }
        );
        await jobs.RunAgainAsync("upstream", "upstream");
        await jobs.RunAsync(
            "watched",
            $"echo before; {gates.RecordStartScript("watched")}; {gates.WaitScript("gap")}; echo meanwhile; {gates.WaitScript("watched")}; echo after"
        );
        await jobs.RunAsync("killed", gates.Command("killed"), retried);
        await jobs.RunAsync("doomed", gates.Command("doomed"));
        var locked = gates.PathOf("lock");
        var alone =
            $"mkdir {locked} && {gates.RecordStartScript("queued")} && {gates.WaitScript("queued")} && rmdir {locked} && echo alone";
        await jobs.RunAsync("queued", alone, new { overlap = "queue" });
        await jobs.RunAgainAsync("queued", "queued-next");
        await jobs.RunAsync(
            "copied",
            $"printf %s ${{S%-*}}; {gates.RecordStartScript("copied")}; {gates.WaitScript("gap")}; echo -${{S##*-}}; seq {Lines}; {gates.OpenScript("copied.printed")}; "
                + $"{gates.WaitScript("copied")}; echo $S",
            new
            {
                work = new { environment = new { S = "${secret:token}" } },
                copyOutput = new[] { new { to = "file", folder = gates.PathOf("copies") } },
            }
        );
        await gates.UntilBegunAsync("fails", "flaky", "upstream", "watched", "killed", "doomed", "queued", "copied");
        await UntilLiveOutputAsync(offset: 0, "before\n");
        await jobs.RunAsync("late", gates.IgnoringSigterm("late"), new { timeout = "2s", killGrace = "1s" });
        await jobs.UntilStartedAsync("late");
    }

    private async Task AssertResultsFromDowntimeAsync(DateTimeOffset returnedAt)
    {
        await jobs.AssertAttemptsAsync("fails", "Failed 3 before\nafter\n");
        var attempt = (await jobs.GetExecutionAsync("fails"))["attempts"]![0]!;
        var openedAt = new DateTimeOffset(File.GetLastWriteTimeUtc(gates.PathOf("gap")));
        Assert.InRange((DateTimeOffset)attempt["finishedAt"]!, openedAt.AddMilliseconds(-1), returnedAt);
        await jobs.AssertAttemptsAsync("flaky", "Failed 4 before\nafter\n", "Succeeded 0 retried\n");
        await jobs.AssertAttemptsAsync("upstream", "Succeeded 0 before\nafter\n");
        await gates.UntilBegunAsync("downstream");
        Assert.Equal("TimedOut", $"{(await jobs.UntilEndedAsync("late"))["outcome"]}");
    }

    private async Task AssertStillRunningJobsAsync()
    {
        await UntilLiveOutputAsync(offset: "before\n".Length, "meanwhile\n");
        await jobs.DcronAsync($"execution kill {jobs.GetExecutionId("killed")}");
        await jobs.AssertAttemptsAsync("killed", "Cancelled  before\n");
        Assert.Equal(1, gates.CountStarts("queued"));

        foreach (var gate in (string[])["watched", "queued", "copied"])
            gates.Open(gate);

        await jobs.AssertAttemptsAsync("watched", "Succeeded 0 before\nmeanwhile\nafter\n");
        await jobs.AssertAttemptsAsync("queued", "Succeeded 0 alone\n");
        await jobs.AssertAttemptsAsync("queued-next", "Succeeded 0 alone\n");
        Assert.Equal("Succeeded", $"{(await jobs.UntilEndedAsync("copied"))["outcome"]}");
        var kept = await jobs.UntilAttemptAsync("copied", "has its output", attempt => attempt["output"] is not null);
        Assert.Matches(@"(?s)\A\*\*\*\n1\n.{4000,4200}\n\*\*\*\n\z", $"{kept["output"]}");
        var numbers = string.Concat(
            Enumerable.Range(1, Lines).Select(number => number.ToString(CultureInfo.InvariantCulture) + "\n")
        );
        Assert.Equal(
            $"***\n{numbers}***\n",
            await File.ReadAllTextAsync(Assert.Single(Directory.GetFiles(gates.PathOf("copies"))))
        );
    }

    // With a drain timeout of half an hour, a node that waited for its commands would not exit.
    private async Task RestartBySigusr2Async()
    {
        await jobs.RunAsync("restarted", gates.Command("restarted", exitCode: 5));
        await jobs.RunAsync("unrecorded", gates.Command("unrecorded"));
        await jobs.RunAsync("daemon", gates.LeavingDaemon("daemon"));
        await jobs.UntilEndedAsync("daemon");
        await gates.UntilBegunAsync("restarted", "unrecorded");

        await node.SignalAsync("USR2");
        Assert.Equal(0, await node.ExitCodeAsync());
        Assert.True(gates.IsRunning("doomed") && gates.IsRunning("restarted"), node.Log);
        Gates.Signal(gates.ShimPid("doomed"), LibC.SigKill);
        await RestartNodeAsync();
        gates.Open("restarted");
        gates.Open("daemon");

        await jobs.AssertAttemptsAsync("restarted", "Failed 5 before\nafter\n");
        await gates.UntilOpenAsync("daemon.wrote");
        Assert.Equal("Lost", $"{(await jobs.UntilEndedAsync("doomed"))["outcome"]}");
        Assert.False(gates.IsRunning("doomed"));
    }

    // Deletes the start ledger (the node's record of started attempts), as happens on a full disk. The restarted node
    // then cannot report the attempts of its previous process, including this command's result. The scheduler keeps
    // waiting, because other attempts of that process may have started.
    private async Task CrashWithoutStartLedgerAsync()
    {
        await KillProcessGroupAsync();
        File.Delete(Assert.Single(Directory.GetFiles(data, "only.starts")));
        Assert.True(gates.IsRunning("unrecorded"), node.Log);

        await RestartNodeAsync();

        await jobs.UntilAsync("the command is cut off", () => Task.FromResult(!gates.IsRunning("unrecorded")));
        await jobs.UntilAttemptAsync("unrecorded", "has a result or is awaited", attempt =>
            (attempt["awaitedUntil"] ?? attempt["outcome"]) is not null
        );
        Assert.Null((await jobs.GetExecutionAsync("unrecorded"))["outcome"]);
    }

    private Task UntilLiveOutputAsync(int offset, string text) =>
        jobs.UntilAsync($"live output '{text}'", async () =>
            await node.Http.GetStringAsync($"/api/executions/{jobs.GetExecutionId("watched")}/output?offset={offset}")
            == text
        );

    private Task<int> KillProcessGroupAsync()
    {
        Assert.Equal(node.Id, ProcessStat.Find(node.Id)?.ProcessGroupId);
        Gates.Signal(-node.Id, LibC.SigKill);
        return node.ExitCodeAsync();
    }

    private Task RestartNodeAsync()
    {
        node.Restart();
        return node.UntilReadyAsync();
    }
}
