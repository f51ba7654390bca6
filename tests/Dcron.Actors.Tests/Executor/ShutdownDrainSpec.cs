using Akka.Actor;
using Akka.Configuration;
using Akka.TestKit;
using Akka.TestKit.TestActors;
using Akka.TestKit.Xunit;
using Dcron.Actors.Executor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;
using Dcron.Core.Executions;
using Dcron.Core.Health;
using Dcron.Core.Primitives;
using Dcron.Runners.Tests;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Executor;

/// <summary>The shutdown phase that waits for the executor, with a probe for the executor.</summary>
public sealed class ShutdownDrainSpec : TestKit
{
    private static readonly DcronSettings Settings = DcronSettings.FromConfig(DcronSettings.ReferenceConfig) with
    {
        NodeName = "n1",
    };

    // Prevents a second drain when the test terminates the actor system.
    private const string ExtraConfig =
        "akka.loggers = []\nakka.coordinated-shutdown.run-by-actor-system-terminate = off";

    private readonly FakeTimeProvider clock = new();
    private readonly TestProbe executor;

    public ShutdownDrainSpec(ITestOutputHelper output)
        : base(
            ShutdownDrain
                .CreateShutdownConfig(Settings)
                .WithFallback(ConfigurationFactory.ParseString(LongTimeouts.Settings + ExtraConfig)),
            "draining",
            output
        )
    {
        executor = CreateTestProbe();
        // All messages take the same path, as they do to a real executor, so that they keep their order.
        var forwarder = Sys.ActorOf(ForwardActor.Props(executor.Ref), "executor");
        ShutdownDrain.RegisterShutdownTask(Sys, forwarder, Settings, clock);
    }

    [Fact]
    public async Task Completes_as_soon_as_the_executor_is_drained()
    {
        var ending = RunShutdownAsync();
        await executor.ExpectMsgAsync<StopWork>();
        Assert.False(ending.IsCompleted);

        executor.Reply(WorkStopped.Instance);

        await ending;
    }

    [Fact]
    public async Task Terminates_running_attempts_after_the_drain_timeout_and_awaits_their_results()
    {
        var ending = RunShutdownAsync();
        await executor.ExpectMsgAsync<StopWork>();
        var asker = executor.LastSender;

        Assert.InRange(await AdvanceUntilAsync(() => executor.HasMessages), Settings.DrainTimeout, TimeSpan.MaxValue);
        await executor.ExpectMsgAsync<EndAll>();
        Assert.False(ending.IsCompleted);
        asker.Tell(WorkStopped.Instance);

        await ending;
    }

    [Fact]
    public async Task Kills_attempts_that_still_run_ten_seconds_after_termination()
    {
        var ending = RunShutdownAsync(CoordinatedShutdown.ClusterDowningReason.Instance);
        await executor.ExpectMsgAsync<StopWork>();
        var asker = executor.LastSender;
        await executor.ExpectMsgAsync<EndAll>();

        Assert.InRange(
            await AdvanceUntilAsync(() => executor.HasMessages),
            TimeSpan.FromSeconds(10),
            TimeSpan.MaxValue
        );
        await executor.ExpectMsgAsync<KillAll>();
        Assert.False(ending.IsCompleted);
        asker.Tell(WorkStopped.Instance);

        await ending;
    }

    [Fact]
    public async Task Terminates_running_attempts_immediately_on_a_downed_node()
    {
        var ending = RunShutdownAsync(CoordinatedShutdown.ClusterDowningReason.Instance);
        Assert.Same(StopWork.AfterDowning, await executor.ExpectMsgAsync<StopWork>());
        var asker = executor.LastSender;

        await executor.ExpectMsgAsync<EndAll>();
        Assert.False(ending.IsCompleted);
        asker.Tell(WorkStopped.Instance);

        await ending;
    }

    [Fact]
    public async Task Completes_even_if_the_results_are_never_acknowledged()
    {
        var ending = RunShutdownAsync();

        Assert.InRange(await AdvanceUntilAsync(() => ending.IsCompleted), Settings.DrainTimeout, TimeSpan.MaxValue);
    }

    [Fact]
    public async Task Reports_the_stop_time_of_the_executor_after_the_drain()
    {
        DateTimeOffset? reported = null;
        ShutdownDrain.RegisterStopTimeReport(Sys, executor.Ref, stoppedBy => Task.FromResult(reported = stoppedBy));
        var ending = RunShutdownAsync();
        await executor.ExpectMsgAsync<StopWork>();
        executor.Reply(WorkStopped.Instance);

        await executor.ExpectMsgAsync<AskStopTime>();
        executor.Reply(clock.GetUtcNow().AddSeconds(-3));
        await ending;

        Assert.Equal(clock.GetUtcNow().AddSeconds(-3), reported);
    }

    [Theory]
    [InlineData(AttemptState.Armed, true)]
    [InlineData(AttemptState.Running, false)]
    public async Task Does_not_wait_for_a_failing_store_unless_an_attempt_is_running(AttemptState state, bool skips)
    {
        var skipping = ExecutorShutdown.SkipDrainIfIdleAsync(Sys, null, isRestart: true, clock);
        Assert.Same(StopWork.ForRestart, await executor.ExpectMsgAsync<StopWork>());
        await AdvanceUntilAsync(() => executor.HasMessages);
        await executor.ExpectMsgAsync<AskAttempts>();
        var id = new AttemptId(new ExecutionId(JobId.Parse("job"), clock.GetUtcNow(), ""), "n1", 1);

        executor.Reply(NodeAttempts.FromAttempts([new AttemptView(id, state, null, null, null)], 1));
        await skipping;

        Assert.Equal(skips, CoordinatedShutdown.Get(Sys).ShutdownReason is not null);
        if (skips)
            await RunShutdownAsync();
    }

    [Fact]
    public async Task Terminates_running_attempts_when_the_remaining_shutdown_time_runs_out()
    {
        var ending = ExecutorShutdown.ShutDownWithTimeoutAsync(Sys, isRestart: false, TimeSpan.FromSeconds(5), clock);
        Assert.Equal(TimeSpan.FromSeconds(5), (await executor.ExpectMsgAsync<DrainTimeLeft>()).Value);
        await executor.ExpectMsgAsync<StopWork>();
        var asker = executor.LastSender;

        clock.Advance(TimeSpan.FromSeconds(5));

        await executor.ExpectMsgAsync<EndAll>();
        asker.Tell(WorkStopped.Instance);
        await ending;
    }

    [Fact]
    public void The_shutdown_phase_timeout_exceeds_the_longest_drain() =>
        Assert.True(
            CoordinatedShutdown.Get(Sys).Timeout(CoordinatedShutdown.PhaseBeforeServiceUnbind)
                >= Settings.DrainTimeout + TimeSpan.FromSeconds(15)
        );

    private Task RunShutdownAsync() => RunShutdownAsync(CoordinatedShutdown.UnknownReason.Instance);

    private Task RunShutdownAsync(CoordinatedShutdown.Reason reason) =>
        CoordinatedShutdown.Get(Sys).Run(reason).WaitAsync(Patience, TimeProvider.System);

    // Advances in steps, because the code under test may not have started its timer yet.
    private async Task<TimeSpan> AdvanceUntilAsync(Func<bool> condition)
    {
        var start = clock.GetUtcNow();
        await Runs.Until(
            () =>
            {
                if (condition())
                    return true;
                clock.Advance(TimeSpan.FromSeconds(1));
                return condition();
            },
            "the shutdown goes on"
        );
        return clock.GetUtcNow() - start;
    }
}
