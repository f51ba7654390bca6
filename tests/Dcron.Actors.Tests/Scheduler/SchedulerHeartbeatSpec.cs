using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Core.Primitives;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>The scheduler's heartbeat, with test probes as the scheduler, its one partition and the watchdog.</summary>
public sealed class SchedulerHeartbeatSpec(ITestOutputHelper output)
    : TestKit(LongTimeouts.Settings + "akka.loggers = []", "beats", output)
{
    private readonly FakeTimeProvider clock = new(new DateTimeOffset(2026, 11, 24, 12, 0, 0, TimeSpan.Zero));
    private TestProbe Scheduler => field ??= CreateTestProbe("scheduler");
    private TestProbe Partition => field ??= CreateTestProbe("partition");
    private TestProbe Watchdog => field ??= CreateTestProbe("watchdog");

    [Fact]
    public async Task Sends_a_heartbeat_with_the_next_due_time_every_second()
    {
        var expected = new ExpectedDue(JobId.Parse("a"), clock.GetUtcNow().AddSeconds(5), "*/5 * * * * *", null);
        var beats = Start();
        Assert.Empty((await Watchdog.ExpectMsgAsync<SchedulerBeat>()).Expected);

        for (var i = 0; i < 10; i++)
        {
            await AnswerAsync(beats, scheduler: true, partition: true, expected);
            var beat = await NextBeatAsync(beats);
            Assert.Equal((7, "s1"), (beat.Term, beat.Node));
            Assert.Empty(beat.Silent);
            Assert.Equal([expected], beat.Expected);
        }
    }

    [Fact]
    public async Task Reports_a_partition_that_missed_three_heartbeats()
    {
        var beats = Start();
        await Watchdog.ExpectMsgAsync<SchedulerBeat>();
        var silent = new List<string>();
        for (var i = 0; i < 5; i++)
        {
            await AnswerAsync(beats, scheduler: true, partition: false);
            silent.Add(string.Join(',', (await NextBeatAsync(beats)).Silent));
        }

        Assert.Equal(["", "", "", "partition 0", "partition 0"], silent);
    }

    [Fact]
    public async Task Stops_sending_heartbeats_when_the_scheduler_does_not_respond()
    {
        var beats = Start();
        await Watchdog.ExpectMsgAsync<SchedulerBeat>();
        for (var i = 0; i < 3; i++)
        {
            await AnswerAsync(beats, scheduler: false, partition: true);
            await NextBeatAsync(beats);
        }

        await AnswerAsync(beats, scheduler: false, partition: true);
        await AdvanceOneSecondAsync(beats);

        var fence = new object();
        Watchdog.Ref.Tell(fence);
        Assert.Same(fence, await Watchdog.ReceiveOneAsync(TimeSpan.FromSeconds(60), CancellationToken.None));
    }

    private IActorRef Start()
    {
        var scheduler = Scheduler.Ref;
        var partition = Partition.Ref;
        var watchdog = Watchdog.Ref;
        var time = clock;
        Func<IReadOnlyList<ICanTell>> watchdogs = () => [watchdog];
        IReadOnlyList<IActorRef> asked = [partition];
        return Sys.ActorOf(Props.Create(() => new SchedulerHeartbeat(7, "s1", scheduler, asked, watchdogs, time)));
    }

    private async Task AnswerAsync(IActorRef beats, bool scheduler, bool partition, ExpectedDue? expected = null)
    {
        var asked = await Partition.ExpectMsgAsync<HeartbeatPing>();
        if (partition)
            beats.Tell(new HeartbeatPong(asked.TargetIndex, asked.PingNumber, expected));
        asked = await Scheduler.ExpectMsgAsync<HeartbeatPing>();
        if (scheduler)
            beats.Tell(new HeartbeatPong(asked.TargetIndex, asked.PingNumber, null));
    }

    private async Task<SchedulerBeat> NextBeatAsync(IActorRef beats)
    {
        await AdvanceOneSecondAsync(beats);
        return await Watchdog.ExpectMsgAsync<SchedulerBeat>();
    }

    private async Task AdvanceOneSecondAsync(IActorRef beats)
    {
        await beats.Ask<ActorIdentity>(new Identify(null), TimeSpan.FromSeconds(60));
        clock.Advance(TimeSpan.FromSeconds(1));
        await beats.Ask<ActorIdentity>(new Identify(null), TimeSpan.FromSeconds(60));
    }
}
