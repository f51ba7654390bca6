using System.Collections.Immutable;
using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit;
using Dcron.Actors.Executor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Settings;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners;
using Dcron.Runners.Attempts;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Shim;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Executor;

/// <summary>One executor with fake clocks and scripted work, and probes for the scheduler, the node directory and the
/// history.</summary>
public abstract class ExecutorTest(ITestOutputHelper output)
    : TestKit(
        LongTimeouts.Settings + "akka.loglevel = WARNING\nakka.loggers = []\nakka.log-dead-letters = off",
        "executor",
        output
    )
{
    private protected static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private protected static readonly DateTimeOffset Due = Noon.AddSeconds(10);
    private protected static readonly Incarnation Self = new(7);

    private long batches;

    private protected SteppedClock Clock { get; } = new(Noon);
    private protected SteppedBootClock BootClock => field ??= new SteppedBootClock(Clock);
    private protected ScriptedRunner Runner { get; set; } = new();
    private protected IWorkRunner Noop { get; set; } = new NoopRunner();
    private protected TestProbe Scheduler => field ??= CreateTestProbe("scheduler");
    private protected TestProbe Directory => field ??= CreateTestProbe("directory");
    private protected TestProbe History => field ??= CreateTestProbe("history");
    private protected DcronSettings Settings { get; set; } =
        DcronSettings.FromConfig(DcronSettings.ReferenceConfig) with
        {
            NodeName = "n1",
        };

    private protected Func<long, OpenFiles?> MeasureOpenFiles { get; set; } = FileDescriptors.MeasureIfNearLimit;

    /// <summary>True for the local executor, which runs per-node crontab lines.</summary>
    private protected bool IsLocal { get; set; }

    /// <summary>If set, the executor has the real runners instead of <see cref="Runner"/>.</summary>
    private protected Shims? Shims { get; set; }

    private protected IActorRef Start() => Start(Self);

    private protected IActorRef Start(Incarnation self)
    {
        var settings = Settings;
        var peers = new Peers([Directory.Ref], [History.Ref], IsLocal);
        var clock = Clock;
        var boot = BootClock;
        var runners = Shims is null
            ? new RunnerSet(Runner, Noop) { MeasureOpenFiles = MeasureOpenFiles }
            : RunnerSet.CreateWithAllRunners(NodeRules.Default, [], Shims);
        return Sys.ActorOf(Props.Create(() => new ExecutorActor(settings, self, peers, runners, clock, boot)));
    }

    /// <summary>Starts an executor that is connected to the scheduler of term 1, but has no lease yet.</summary>
    private protected async Task<IActorRef> StartConnectedAsync()
    {
        var executor = Start();
        await SendHelloAsync(executor, 1);
        return executor;
    }

    private protected async Task<LedgerReport> SendHelloAsync(IActorRef executor, long term, bool awaitsReturn = false)
    {
        batches = 0;
        executor.Tell(new Hello(term, Self, Session: 11) { AwaitsReturn = awaitsReturn }, Scheduler.Ref);
        return await Scheduler.ExpectMsgAsync<LedgerReport>();
    }

    /// <summary>Grants the execution lease for one lease period from now.</summary>
    private protected async Task GrantLeaseAsync(IActorRef executor)
    {
        executor.Tell(new Pulse(1, Self, BootClock.ElapsedMilliseconds));
        await WaitUntilIdleAsync(executor);
    }

    private protected async Task SendOrdersAsync(IActorRef executor, params Order[] orders)
    {
        executor.Tell(new OrderBatch(1, Self, ++batches, [.. orders]), Scheduler.Ref);
        Assert.Equal(new OrdersTaken(1, Self, batches), await Scheduler.ExpectMsgAsync<OrdersTaken>());
    }

    private protected async Task AdvanceAsync(IActorRef executor, TimeSpan by)
    {
        // Let the executor set its timer first. A timer that is set while the clock advances would be based on the old
        // time.
        await WaitUntilIdleAsync(executor);
        Clock.Advance(by);
        await WaitUntilIdleAsync(executor);
    }

    /// <summary>Advances the clock and renews the lease just before the new time is reached, so that the lease is valid
    /// afterwards.</summary>
    private protected async Task AdvanceWithLeaseAsync(IActorRef executor, TimeSpan by)
    {
        await AdvanceAsync(executor, by - TimeSpan.FromMilliseconds(1));
        await GrantLeaseAsync(executor);
        await AdvanceAsync(executor, TimeSpan.FromMilliseconds(1));
    }

    /// <summary>Starts one attempt that is due now.</summary>
    private protected async Task<ScriptedRun> StartAttemptAsync(IActorRef executor, ArmedAttempt attempt)
    {
        await GrantLeaseAsync(executor);
        await SendOrdersAsync(executor, new Order.Arm(attempt));
        var run = await Runner.WaitForStartAsync();
        Assert.Equal(attempt.Id, Assert.IsType<Report.Started>(await ExpectReportAsync()).Attempt);
        return run;
    }

    /// <summary>Expects the next batch to contain exactly one report.</summary>
    private protected async Task<Report> ExpectReportAsync() =>
        Assert.Single((await Scheduler.ExpectMsgAsync<ReportBatch>()).Reports);

    private protected async Task<AttemptResult> ExpectResultAsync() =>
        Assert.IsType<Report.Finished>(await ExpectReportAsync()).Result;

    private protected static async Task WaitUntilIdleAsync(IActorRef executor)
    {
        for (var i = 0; i < 3; i++)
            await executor.Ask<ActorIdentity>(new Identify(null), TimeSpan.FromSeconds(60));
    }

    private protected static async Task AssertNoMessageAsync(TestProbe probe)
    {
        var fence = new object();
        probe.Ref.Tell(fence);
        Assert.Same(fence, await probe.ReceiveOneAsync(TimeSpan.FromSeconds(60), CancellationToken.None));
    }

    private protected static ArmedAttempt Attempt(
        string job,
        DateTimeOffset at,
        WorkSpec? work = null,
        TimeSpan? timeout = null
    ) =>
        new(
            new AttemptId(ExecutionId.Scheduled(JobId.Parse(job), at), "n1", 1),
            at,
            Trigger.Schedule,
            1,
            work ?? new ShellWork { Command = "true" },
            timeout,
            TimeSpan.FromSeconds(10),
            HistoryPolicy.Default
        );

    private sealed record Peers(
        IReadOnlyList<ICanTell> DirectoryList,
        IReadOnlyList<ICanTell> HistoryList,
        bool IsLocalPlannerOnly
    ) : IPeers
    {
        public IReadOnlyList<ICanTell> GetNodeDirectories() => DirectoryList;

        public IReadOnlyList<ICanTell> GetLeaseConfirmers() => DirectoryList;

        public IReadOnlyList<ICanTell> GetHistoryActors() => HistoryList;

        public ICanTell? FindNodeDirectory(string node) => null;

        public ICanTell? FindExecutor(string node) => null;

        public ICanTell? FindLiveOutputActor(string node) => null;
    }
}

/// <summary>A clock whose wall time can jump, as after a manual or NTP adjustment. Timers and timestamps are
/// unaffected.</summary>
internal sealed class SteppedClock(DateTimeOffset now) : FakeTimeProvider(now)
{
    private long offsetTicks;

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddTicks(Volatile.Read(ref offsetTicks));

    public override long GetTimestamp() => base.GetTimestamp() - Volatile.Read(ref offsetTicks);

    public void Step(TimeSpan by) => Interlocked.Add(ref offsetTicks, by.Ticks);
}

/// <summary>Follows the test's timers, and also advances during a simulated suspend.</summary>
internal sealed class SteppedBootClock(FakeTimeProvider clock) : IBootClock
{
    private long suspended;

    public long ElapsedMilliseconds =>
        (clock.GetTimestamp() / (clock.TimestampFrequency / 1000)) + Volatile.Read(ref suspended);

    public void Suspend(TimeSpan length) => Interlocked.Add(ref suspended, (long)length.TotalMilliseconds);
}
