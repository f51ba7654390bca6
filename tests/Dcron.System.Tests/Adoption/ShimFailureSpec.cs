using Dcron.Core.Executions;
using Dcron.Core.Primitives;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Shim;

namespace Dcron.SystemTests.Adoption;

/// <summary>Tests a real shim that is killed, frozen, terminated or unable to start.</summary>
public sealed class ShimFailureSpec : IAsyncDisposable
{
    private static readonly (Outcome, string) LostWithShim = (
        Outcome.Lost,
        "killed because the shim of node n1 ended while it ran"
    );

    private readonly ShimMachine machine = new();

    private Gates Gates => machine.Gates;

    public ValueTask DisposeAsync() => machine.DisposeAsync();

    [Fact]
    public async Task When_the_shim_is_killed_the_node_kills_its_commands_and_starts_a_new_one()
    {
        var node = await machine.StartAsync();
        var command = node.Start("job", Gates.IgnoringSigterm("job"));
        await Gates.UntilBegunAsync("job");

        Gates.Signal(Gates.ShimPid("job"), LibC.SigKill);

        Assert.Equal(LostWithShim, await command.ReasonAsync());
        await Gates.UntilEndedAsync("job");
        Assert.Equal((Outcome.Succeeded, 0, "again\n"), await node.Start("next", "echo again").ResultAsync());
        await Until.TrueAsync("a warning", () => !node.Warnings.IsEmpty);
        Assert.StartsWith(
            $"The shim (process {Gates.ShimPid("job")}) has ended: killed by SIGKILL.",
            Assert.Single(node.Warnings),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_shim_crash_is_reported_for_an_hour_even_if_the_replacement_shim_works()
    {
        var node = await machine.StartAsync();
        node.Start("job", Gates.Command("job"));
        await Gates.UntilBegunAsync("job");
        Assert.Null(node.Shims.Problem);

        Gates.Signal(Gates.ShimPid("job"), LibC.SigKill);
        await Gates.UntilEndedAsync("job");
        await Until.TrueAsync("a warning", () => !node.Warnings.IsEmpty);
        Assert.Equal(Outcome.Succeeded, (await node.Start("next", "true").WaitForEndAsync()).Outcome);

        node.Clock.Advance(TimeSpan.FromMinutes(59));
        Assert.Matches(@"^The shim died at \S+Z \(killed by SIGKILL\)", node.Shims.Problem);
        node.Clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Null(node.Shims.Problem);
    }

    [Fact]
    public async Task A_frozen_shim_gets_no_new_commands_and_is_killed_after_a_minute()
    {
        var (node, command) = await FreezeShimDuringCommandAsync();

        await AdvanceUntilAsync(node, TimeSpan.FromSeconds(ShimConnection.MaxUnansweredPings / 4), () =>
            command.HasEnded
        );

        Assert.Equal(LostWithShim, await command.ReasonAsync());
        await Gates.UntilEndedAsync("job");
        await Gates.UntilGoneAsync(Gates.ShimPid("job"));
    }

    [Fact]
    public async Task A_shim_that_resumes_after_a_freeze_finishes_its_commands_starts_no_others_and_exits()
    {
        var (node, command) = await FreezeShimDuringCommandAsync();

        Gates.Signal(Gates.ShimPid("job"), Unix.Current.SigCont);
        Gates.Open("job");

        Assert.Equal((Outcome.Succeeded, 0, "before\nafter\n"), await command.ResultAsync());
        node.Settle("job");
        await Gates.UntilGoneAsync(Gates.ShimPid("job"));
        Assert.Equal(1, Gates.CountStarts("next"));
    }

    [Fact]
    public async Task A_restarted_node_kills_a_frozen_shim_after_the_attach_timeout()
    {
        await CrashNodeDuringCommandAsync();
        Gates.Signal(Gates.ShimPid("job"), Unix.Current.SigStop);
        await Until.TrueAsync("the shim is frozen", () => ProcessStat.Find(Gates.ShimPid("job"))?.State == "T");
        var second = machine.NewClient();

        var opening = second.OpenAsync();
        second.Clock.Advance(machine.Options.AttachTimeout);
        await opening;

        Assert.Empty(second.Adopted);
        Assert.Contains(
            $"(process {Gates.ShimPid("job")}) does not respond",
            Assert.Single(second.Warnings),
            StringComparison.Ordinal
        );
        await Gates.UntilGoneAsync(Gates.ShimPid("job"));
        Assert.Equal(Outcome.Succeeded, (await second.Start("next", "true").WaitForEndAsync()).Outcome);
        Assert.Single(machine.Sockets);
    }

    [Fact]
    public async Task A_restarted_node_removes_the_socket_of_a_dead_shim()
    {
        await CrashNodeDuringCommandAsync();
        var stale = Assert.Single(machine.Sockets);
        Gates.Signal(Gates.ShimPid("job"), LibC.SigKill);
        await Until.TrueAsync("the shim is collected", () => ProcessStat.Find(Gates.ShimPid("job")) is null);

        var second = await machine.StartAsync();

        Assert.Empty(second.Adopted);
        Assert.Empty(second.Warnings);
        Assert.DoesNotContain(stale, machine.Sockets);
    }

    [Fact]
    public async Task Terminating_a_detached_shim_stops_it_and_its_commands()
    {
        await CrashNodeDuringCommandAsync();

        Shims.TerminateAll(machine.Options.SocketFolder!);

        await Gates.UntilEndedAsync("job");
        await machine.Shims.UntilNoneAsync();
        Assert.Empty(machine.Sockets);
    }

    [Fact]
    public async Task A_shim_that_will_not_be_adopted_exits_after_its_commands_finish()
    {
        await CrashNodeDuringCommandAsync();

        Assert.Equal(1, Shims.ReleaseAll(machine.Options.SocketFolder!));
        Gates.Open("job");

        await Gates.UntilEndedAsync("job");
        await machine.Shims.UntilNoneAsync();
    }

    [Fact]
    public async Task A_shim_ignores_SIGTERM_while_the_node_is_attached()
    {
        var node = await machine.StartAsync();
        var command = node.Start("job", Gates.Command("job"));
        await Gates.UntilBegunAsync("job");

        Gates.Signal(Gates.ShimPid("job"), LibC.SigTerm);

        await node.Start("next", Gates.Command("next")).UntilOutputAsync("before\n");
        await Gates.UntilBegunAsync("next");
        Assert.Equal(Gates.ShimPid("job"), Gates.ShimPid("next"));
        Gates.Open("job");
        Assert.Equal((Outcome.Succeeded, 0, "before\nafter\n"), await command.ResultAsync());
        Assert.Empty(node.Warnings);
    }

    [Fact]
    public async Task A_shim_whose_directory_is_deleted_exits_after_its_commands_finish()
    {
        await CrashNodeDuringCommandAsync(
            $"{Gates.RecordStartScript("job")}; {Gates.WaitScript("job")}; echo late && {Gates.OpenScript("finished")}"
        );

        Directory.Delete(machine.Options.SocketFolder!, recursive: true);
        Gates.Open("job");

        await Gates.UntilOpenAsync("finished");
        await machine.Shims.UntilNoneAsync();
    }

    [Fact]
    public async Task A_shim_that_cannot_listen_runs_commands_and_the_node_warns()
    {
        Gates.Open("n1.shims");
        machine.Options = machine.Options with { StartsOnDemand = true };
        var node = machine.NewClient();
        await node.OpenAsync();
        await Until.TrueAsync("a problem before the first command", () => node.Shims.Problem is not null);

        var command = node.Start("job", Gates.Command("job"));
        await Gates.UntilBegunAsync("job");

        Assert.Equal(0, node.Shims.AdoptableCommandCount);
        Assert.Matches("cannot listen in .*Commands cannot be adopted", Assert.Single(node.Warnings));
        Assert.Equal(node.Warnings.Single(), node.Shims.Problem);
        Gates.Open("job");
        Assert.Equal(Outcome.Succeeded, (await command.WaitForEndAsync()).Outcome);
    }

    [Fact]
    public async Task Commands_fail_with_the_cause_until_the_shim_can_start_again()
    {
        var guard = $"[ -e '{Gates.PathOf("repaired")}' ] && exec \"$@\"; echo 'The runtime is missing.' >&2; exit 1";
        machine.Program = ["sh", "-c", guard, "sh", .. machine.Program];
        var node = machine.NewClient();
        await node.OpenAsync();

        var (outcome, reason) = await node.Start("early", Gates.RecordStartScript("early")).ReasonAsync();

        Assert.Equal(
            (
                Outcome.Failed,
                "not started: node n1 cannot start its shim: '/usr/bin/env' failed: The runtime is missing"
            ),
            (outcome, reason)
        );
        Assert.Contains(node.Warnings, warning =>
            warning.StartsWith("Cannot start the shim", StringComparison.Ordinal)
        );
        Assert.StartsWith("Cannot start the shim", node.Shims.Problem, StringComparison.Ordinal);
        Gates.Open("repaired");
        Assert.Equal(Outcome.Succeeded, (await node.Start("later", "true").WaitForEndAsync()).Outcome);
        Assert.Equal(0, Gates.CountStarts("early"));
        Assert.Null(node.Shims.Problem);
    }

    [Fact]
    public async Task A_shim_that_hangs_at_startup_is_killed_and_delays_no_stop_request()
    {
        machine.Program = ["sh", "-c", $"{Gates.RecordStartScript("hung")}; {Gates.WaitScript("never")}"];
        var node = machine.NewClient();
        await node.OpenAsync();
        var stopped = node.Start("stopped", "true");
        var waiting = node.Start("waiting", "true");
        await Gates.UntilBegunAsync("hung");

        stopped.Stop.RequestStop(Outcome.Cancelled, "killed by ada");
        Assert.Equal((Outcome.Failed, "stopped before it was started"), await stopped.ReasonAsync());
        await AdvanceUntilAsync(node, machine.Options.AttachTimeout, () => waiting.HasEnded);

        Assert.Contains("it did not respond", (await waiting.WaitForEndAsync()).Reason, StringComparison.Ordinal);
        await Gates.UntilEndedAsync("hung");
    }

    [Fact]
    public async Task Nothing_starts_after_the_node_has_detached()
    {
        var node = await machine.StartAsync();
        await node.CrashAsync();

        Assert.Equal(
            (Outcome.Lost, CutOff.FormatReason(ShimClient.Node)),
            await node.Start("job", Gates.RecordStartScript("job")).ReasonAsync()
        );
        Assert.Equal(0, Gates.CountStarts("job"));
    }

    [Fact]
    public async Task A_command_that_floods_its_output_does_not_block_other_output()
    {
        var node = await machine.StartAsync();
        var flood = node.Start("flood", $"{Gates.RecordStartScript("flood")}; exec yes");
        await Gates.UntilBegunAsync("flood");

        await node.Start("quiet", Gates.Command("quiet")).UntilOutputAsync("before\n");

        Assert.False(flood.HasEnded);
        flood.Stop.RequestStop(Outcome.Cancelled, "enough");
        await flood.WaitForEndAsync();
    }

    [Fact]
    public async Task Reports_the_open_file_limit_of_the_shim_if_it_is_lower_than_that_of_the_node()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/prlimit"), "needs prlimit");
        machine.Program = ["/usr/bin/prlimit", "--nofile=300", .. machine.Program];

        var node = await machine.StartAsync();
        await node.Start("job", "true").WaitForEndAsync();

        Assert.Equal(300, node.Runners.MeasureOpenFiles(1000)?.Limit);
    }

    private static Task AdvanceUntilAsync(ShimClient node, TimeSpan step, Func<bool> condition) =>
        Until.TrueAsync("the node gives up", () =>
        {
            node.Clock.Advance(step);
            return condition();
        });

    /// <summary>Starts a command and freezes its shim with SIGSTOP. Then asserts that a second command, <c>next</c>,
    /// still succeeds.</summary>
    private async Task<(ShimClient Node, FollowedCommand Command)> FreezeShimDuringCommandAsync()
    {
        var node = await machine.StartAsync();
        var command = node.Start("job", Gates.Command("job"));
        await command.UntilOutputAsync("before\n");
        await Gates.UntilBegunAsync("job");
        Gates.Signal(Gates.ShimPid("job"), Unix.Current.SigStop);
        await Until.TrueAsync("the shim is frozen", () => ProcessStat.Find(Gates.ShimPid("job"))?.State == "T");
        node.Clock.Advance(TimeSpan.FromSeconds(ShimConnection.MaxUnansweredPingsForNewCommands + 1));

        var next = node.Start("next", Gates.RecordStartScript("next"));

        Assert.Equal(Outcome.Succeeded, (await next.WaitForEndAsync()).Outcome);
        Assert.NotEqual(Gates.ShimPid("job"), Gates.ShimPid("next"));
        Assert.Contains(
            $"(process {Gates.ShimPid("job")}) does not respond",
            Assert.Single(node.Warnings),
            StringComparison.Ordinal
        );
        node.Shims.ReleaseAcknowledgedResults();
        return (node, command);
    }

    private async Task CrashNodeDuringCommandAsync(string? command = null)
    {
        var node = await machine.StartAsync();
        node.Start("job", command ?? Gates.Command("job"));
        await Gates.UntilBegunAsync("job");
        await node.CrashAsync();
    }
}
