using Dcron.Core.Primitives;
using Dcron.Runners.Attempts;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Shim;
using static Dcron.SystemTests.Adoption.ShimClient;

namespace Dcron.SystemTests.Adoption;

/// <summary>Tests fencing: a real shim terminates commands that forbid overlap when their node stays down. The return
/// grace is an hour, so it expires only through backdated messages, never because the machine is slow.</summary>
public sealed class ShimFenceSpec : IAsyncDisposable
{
    private static readonly TimeSpan Grace = TimeSpan.FromHours(1);
    private static readonly (Outcome, string) Fenced = (
        Outcome.Lost,
        "terminated because node n1 did not reach a scheduler within its return grace, and the job forbids overlap"
    );

    private readonly ShimMachine machine = new();

    private Gates Gates => machine.Gates;

    public ValueTask DisposeAsync() => machine.DisposeAsync();

    [Theory]
    [InlineData(5_000, 3_750, 4_500)]
    [InlineData(40_000, 30_000, 38_000)]
    [InlineData(60_000, 50_000, 58_000)]
    public void Fencing_sends_SIGTERM_and_SIGKILL_before_the_return_grace_period_ends(
        long grace,
        long terminate,
        long kill
    ) =>
        Assert.Equal(
            (terminate, kill),
            (new FencingDeadlines(grace).TerminateAfterMs, new FencingDeadlines(grace).KillAfterMs)
        );

    [Fact]
    public async Task Fences_only_commands_that_forbid_overlap_and_ignores_their_kill_grace()
    {
        var first = await StartWithBackdatedMessagesAsync();
        first.Start(CreateExclusiveRun("polite", Gates.Command("polite")));
        first.Start(CreateExclusiveRun("deaf", Gates.IgnoringSigterm("deaf")));
        first.Start("free", Gates.Command("free"));
        await Gates.UntilBegunAsync("polite", "deaf", "free");

        await CrashLongAgoAsync(first, Grace);
        await Gates.UntilEndedAsync("polite", "deaf");

        var second = await machine.StartAsync();
        Assert.Equal(Fenced, await second.Follow("polite").ReasonAsync());
        Assert.Equal(Fenced, await second.Follow("deaf").ReasonAsync());
        Gates.Open("free");
        Assert.Equal((Outcome.Succeeded, 0, "before\nafter\n"), await second.Follow("free").ResultAsync());
    }

    [Fact]
    public async Task Does_not_fence_a_command_while_its_original_node_is_attached()
    {
        var node = await StartWithBackdatedMessagesAsync();
        var command = node.Start(CreateExclusiveRun("job", CommandPrintingBetweenGates()));
        await Gates.UntilBegunAsync("job");

        node.Shims.ConfirmAdoption();

        await AssertSurvivesAsync(command);
    }

    [Fact]
    public async Task A_restarted_node_that_reaches_no_scheduler_does_not_prevent_fencing()
    {
        var first = await StartWithBackdatedMessagesAsync();
        first.Start(CreateExclusiveRun("job", Gates.Command("job")));
        await Gates.UntilBegunAsync("job");
        await CrashLongAgoAsync(
            first,
            TimeSpan.FromMilliseconds(new FencingDeadlines((long)Grace.TotalMilliseconds).TerminateAfterMs)
                - TimeSpan.FromSeconds(2)
        );

        var second = await machine.StartAsync();
        second.Clock.Advance(TimeSpan.FromSeconds(1));
        await second.CrashAsync();
        var third = await machine.StartAsync();
        third.Clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(Fenced, await third.Follow("job").ReasonAsync());
    }

    [Fact]
    public async Task A_restarted_node_whose_adoption_is_confirmed_prevents_fencing_until_it_crashes_again()
    {
        var first = await StartWithBackdatedMessagesAsync();
        first.Start(CreateExclusiveRun("job", CommandPrintingBetweenGates()));
        first.Start(CreateExclusiveRun("longer", Gates.Command("longer")));
        await Gates.UntilBegunAsync("job", "longer");
        await first.CrashAsync();
        var second = await machine.StartAsync();

        second.Lag = Grace;
        second.Shims.ConfirmAdoption();

        await AssertSurvivesAsync(second.Follow("job"));
        Assert.True(Gates.IsRunning("longer"));
        await second.CrashAsync();
        await Gates.UntilEndedAsync("longer");
    }

    [Fact]
    public async Task A_shim_frozen_beyond_the_return_grace_does_not_start_pending_commands()
    {
        var first = await machine.StartAsync();
        await first.Start("probe", Gates.RecordStartScript("probe")).WaitForEndAsync();
        Gates.Signal(Gates.ShimPid("probe"), Unix.Current.SigStop);
        first.Lag = Grace;
        first.Start(CreateExclusiveRun("job", Gates.Command("job")));
        await first.UntilSentAsync(1);
        var crashed = first.CrashAsync();

        Gates.Signal(Gates.ShimPid("probe"), Unix.Current.SigCont);
        await crashed;

        Assert.Equal(Fenced, await (await machine.StartAsync()).Follow("job").ReasonAsync());
        Assert.Equal(0, Gates.CountStarts("job"));
    }

    private static Run CreateExclusiveRun(string job, string command)
    {
        var run = CreateRun(job, command);
        return run with { AdoptionInfo = run.AdoptionInfo! with { MaxNodeDowntime = Grace } };
    }

    private static Task CrashLongAgoAsync(ShimClient node, TimeSpan ago)
    {
        node.Lag = ago;
        node.Shims.ConfirmAdoption();
        return node.CrashAsync();
    }

    // Starts a node whose later messages are backdated by the whole return grace period. It first confirms the adoption
    // with the current time, so that the shim still starts the backdated commands.
    private async Task<ShimClient> StartWithBackdatedMessagesAsync()
    {
        var node = await machine.StartAsync();
        node.Shims.ConfirmAdoption();
        node.Lag = Grace;
        return node;
    }

    private string CommandPrintingBetweenGates() =>
        $"{Gates.RecordStartScript("job")}; {Gates.WaitScript("print")}; echo alive; {Gates.WaitScript("job")}";

    // The shim sends a command's output right after checking whether to fence it, so new output proves that the command
    // passed that check.
    private async Task AssertSurvivesAsync(FollowedCommand command)
    {
        Gates.Open("print");
        await command.UntilOutputAsync("alive\n");
        Gates.Open("job");
        Assert.Equal(Outcome.Succeeded, (await command.WaitForEndAsync()).Outcome);
    }
}
