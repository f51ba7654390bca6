using System.Collections.Immutable;
using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Alerts;

/// <summary>Messages that a pager receives after an outage, after rejecting notifications, or after a summary is
/// resolved. The scheduler fails over every second.</summary>
public sealed class RedeliverySpec
{
    private static readonly HashSet<string> NoneInFlight = [];

    private readonly List<string> received = [];
    private AlertChannel pager = new("pager", "http", 3600) { GroupsAlerts = false };
    private AlertState state = new("test");
    private Func<Delivery, DeliveryState> respond = _ => DeliveryState.Delivered;
    private DateTimeOffset now = Story.Noon;

    private AlertPolicy Policy => new([pager], TimeSpan.Zero, TimeSpan.FromDays(1), TimeSpan.Zero, 0);

    [Fact]
    public void Each_job_gets_a_separate_pager_notification_after_an_outage()
    {
        respond = _ => DeliveryState.Sending;
        Fail("a", "b", "c", "d").Wait(300);
        Recover("a").Wait(60);
        respond = _ => DeliveryState.Delivered;

        Wait(60);

        Assert.Equal(["a failed", "b failed", "c failed", "d failed", "a recovered"], received);
    }

    [Fact]
    public void Rejected_notifications_that_still_apply_are_resent_once_the_receiver_works()
    {
        Fail("old", "again").Wait(5);
        respond = _ => DeliveryState.Failed;
        Recover("old").Recover("again").Wait(5).Fail("firing", "again", "silenced").Wait(60);
        state.Apply(
            new AlertEntry { Silences = [new Silence("s", now, now.AddDays(1), "", "") { Jobs = ["silenced"] }] }
        );
        respond = _ => DeliveryState.Delivered;
        Wait(60);
        received.Clear();

        SendTest().Wait(60).SendTest().Wait(60);

        Assert.Equal(
            ["Test alert", "Test alert", "again failed", "firing failed", "old recovered"],
            received.Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public void An_alert_that_is_always_rejected_is_tried_three_times()
    {
        respond = delivery => delivery.IsTest ? DeliveryState.Delivered : DeliveryState.Failed;
        Fail("a").Wait(5);

        for (var i = 0; i < 5; i++)
            SendTest().Wait(5);

        Assert.Equal(3, state.Deliveries.Values.Count(delivery => !delivery.IsTest));
    }

    [Fact]
    public void Jobs_that_still_fail_are_notified_individually_when_their_summary_alert_is_resolved()
    {
        pager = pager with { MaxMessagesPerHour = 1 };
        Fail("a", "b", "c", "d").Wait(5);
        pager = pager with { MaxMessagesPerHour = 3600 };

        Recover("c").Wait(60).Recover("a").Wait(60);

        Assert.Equal(["4 jobs failed", "c recovered"], received.Take(2));
        Assert.Equal(["a recovered", "b failed", "d failed"], received.Skip(2).Order());
    }

    private RedeliverySpec Fail(params string[] jobs)
    {
        var alerts = jobs.Select(job => new Alert(AlertKind.Failed, job, now, "exit code 1")).ToList();
        return Route(
            new AlertEntry
            {
                Alerts = [.. alerts],
                Watches = [.. alerts.Select(alert => new Watch(alert.Subject, now, [alert]))],
            }
        );
    }

    private RedeliverySpec Recover(string job) =>
        Route(
            new AlertEntry
            {
                Alerts = [new Alert(AlertKind.Recovered, job, now, "") { Was = [AlertKind.Failed] }],
                Watches = [new Watch(job, now, [])],
            }
        );

    private RedeliverySpec Route(AlertEntry found) => Store(Routing.RouteAlerts(state, found, Policy, now));

    private RedeliverySpec SendTest() =>
        Store(
            Routing.CreateTestDeliveries(
                state,
                new TestAlert("", "", ImmutableSortedDictionary<string, string>.Empty, Owner.None),
                Policy,
                now
            )
        );

    private RedeliverySpec Store(AlertEntry entry)
    {
        state.Apply(entry);
        return this;
    }

    private RedeliverySpec Wait(int seconds)
    {
        for (var end = now.AddSeconds(seconds); now < end; now = now.AddSeconds(1))
        {
            var whole = state.Snapshot;
            state = new AlertState("test");
            Store(whole)
                .Store(Reminders.EnqueueDueNotifications(state, Policy, now))
                .Store(NotificationQueue.ConsolidatePendingDeliveries(state, Policy, NoneInFlight, now));
            foreach (var tried in DeliveryScheduler.StartDueDeliveries(state, Policy, NoneInFlight, now).Deliveries)
            {
                if (respond(tried) == DeliveryState.Delivered)
                    received.Add(tried.Title);
                Store(
                    DeliveryScheduler.RecordDeliveryResult(
                        state,
                        tried,
                        new DeliveryResult(respond(tried), "HTTP"),
                        Policy,
                        now
                    )
                );
            }
        }

        return this;
    }
}
