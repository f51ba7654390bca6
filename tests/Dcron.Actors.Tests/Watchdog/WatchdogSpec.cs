using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using Akka.TestKit;
using Akka.TestKit.Xunit;
using Dcron.Actors.Protocol;
using Dcron.Actors.Watchdog;
using Dcron.Core.Primitives;
using Dcron.Core.Updates;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Watchdog;

/// <summary>The watchdog, with the test sending or withholding the scheduler's heartbeats.</summary>
public sealed class WatchdogSpec(ITestOutputHelper output)
    : TestKit(
        LongTimeouts.Settings
            + "akka.loglevel = INFO\nakka.loggers = [\"Akka.TestKit.TestEventListener, Akka.TestKit\"]",
        "watchdog",
        output
    )
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private readonly FakeTimeProvider clock = new(Noon);
    private readonly List<Update> published = [];
    private bool isPublisher = true;

    [Fact]
    public async Task Publishes_nothing_while_heartbeats_arrive()
    {
        var watchdog = await StartAsync();
        for (var i = 0; i < 20; i++)
        {
            watchdog.Tell(Heartbeat());
            await AdvanceSecondsAsync(watchdog, 1);
        }

        Assert.Empty(published);
    }

    [Fact]
    public async Task Raises_one_alarm_after_three_missed_heartbeats_and_names_the_missed_due_times()
    {
        var watchdog = await StartAsync();
        var job = new ExpectedDue(JobId.Parse("each-second"), Noon.AddSeconds(1), "* * * * * *", null);
        watchdog.Tell(
            Heartbeat([job, new ExpectedDue(JobId.Parse("later"), Noon.AddMinutes(5), "*/5 * * * *", "Europe/Berlin")])
        );
        await AdvanceSecondsAsync(watchdog, 3);
        Assert.Empty(published);

        await EventFilter
            .Error(
                contains: "has sent no heartbeat for 4 s, and no standby has taken over. "
                    + "Since then at least 4 due times have passed for each-second."
            )
            .ExpectOneAsync(() => AdvanceSecondsAsync(watchdog, 1));
        await AdvanceSecondsAsync(watchdog, 10);

        Assert.Equal([new Update.SchedulerSilent(Noon.AddSeconds(4), 3, "s1", "scheduler", 4)], published);
    }

    [Fact]
    public async Task Logs_reminders_while_heartbeats_are_missing_and_logs_the_recovery()
    {
        var watchdog = await StartAsync();
        watchdog.Tell(Heartbeat());
        await AdvanceSecondsAsync(watchdog, 4);

        await EventFilter
            .Error(contains: "has sent no heartbeat for 34 s")
            .ExpectOneAsync(() => AdvanceSecondsAsync(watchdog, 30));
        await EventFilter
            .Info(contains: "is responding again on node s2 (term 4) after 34 s")
            .ExpectOneAsync(async () =>
            {
                watchdog.Tell(Heartbeat() with { Term = 4, Node = "s2" });
                await AdvanceSecondsAsync(watchdog, 3);
            });

        Assert.Single(published);
    }

    [Fact]
    public async Task Ignores_heartbeats_from_an_earlier_term()
    {
        var watchdog = await StartAsync();
        watchdog.Tell(Heartbeat() with { Term = 4 });
        for (var i = 0; i < 4; i++)
        {
            watchdog.Tell(Heartbeat());
            await AdvanceSecondsAsync(watchdog, 1);
        }

        Assert.Equal(4, Assert.IsType<Update.SchedulerSilent>(Assert.Single(published)).Term);
    }

    [Fact]
    public async Task Reports_an_unresponsive_partition_once()
    {
        var watchdog = await StartAsync();
        await EventFilter
            .Error(contains: "is partly stalled: partition 3 has not responded")
            .ExpectOneAsync(async () =>
            {
                for (var i = 0; i < 5; i++)
                {
                    watchdog.Tell(Heartbeat() with { Silent = ["partition 3"] });
                    await AdvanceSecondsAsync(watchdog, 1);
                }
            });

        Assert.Equal(
            "partition 3",
            Assert.IsType<Update.SchedulerSilent>(Assert.Single(published)).UnresponsiveComponent
        );
    }

    [Fact]
    public async Task Logs_but_does_not_publish_if_another_node_is_responsible()
    {
        isPublisher = false;
        var watchdog = await StartAsync();
        watchdog.Tell(Heartbeat());

        await EventFilter
            .Error(contains: "has sent no heartbeat")
            .ExpectOneAsync(() => AdvanceSecondsAsync(watchdog, 4));

        Assert.Empty(published);
    }

    [Fact]
    public async Task Waits_a_minute_for_the_first_heartbeat_after_startup()
    {
        var watchdog = await StartAsync();
        await AdvanceSecondsAsync(watchdog, 60);

        await EventFilter
            .Error(contains: "No scheduler heartbeat since this node started")
            .ExpectOneAsync(() => AdvanceSecondsAsync(watchdog, 1));
    }

    private static SchedulerBeat Heartbeat(params ExpectedDue[] expected) => new(3, "s1", Noon, [], [.. expected]);

    private async Task<IActorRef> StartAsync()
    {
        var time = clock;
        Func<string, bool> speaks = _ => isPublisher;
        Action<Update> publish = published.Add;
        var watchdog = Sys.ActorOf(Props.Create(() => new WatchdogActor(time, speaks, publish)));
        await AdvanceSecondsAsync(watchdog, 0);
        return watchdog;
    }

    private async Task AdvanceSecondsAsync(IActorRef watchdog, int seconds)
    {
        for (var i = 0; i <= seconds; i++)
        {
            await watchdog.Ask<ActorIdentity>(new Identify(null), TimeSpan.FromSeconds(60));
            if (i < seconds)
                clock.Advance(TimeSpan.FromSeconds(1));
        }
    }
}
