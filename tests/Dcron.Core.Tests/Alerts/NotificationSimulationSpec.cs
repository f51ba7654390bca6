using Dcron.Core.Alerts;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Alerts;

/// <summary>Jobs fail, recover and flap while the receiver has outages and the scheduler fails over. The channel has the default rate limit.</summary>
public sealed class NotificationSimulationSpec
{
    private const int Jobs = 30, Flapping = 2, StormSeconds = 600, CalmSeconds = 2100;

    // One interval of the rate limit, and the second in which the simulation sends.
    private const int Deadline = 61;

    private static readonly HashSet<string> NoneUnderWay = [];

    private readonly Dictionary<string, int> failingSince = [];
    private readonly HashSet<string> firingAtReceiver = [];
    private AlertState state = new("test");

    public static TheoryData<string, bool, int> Scenarios => new(
        from type in new[] { "webhook", "http" }
        from seed in Enumerable.Range(1, 10)
        select (type, type == "webhook" && seed % 2 == 0, seed));

    [Theory]
    [MemberData(nameof(Scenarios))]
    public void Every_lasting_problem_is_notified_in_time_and_the_last_message_is_true(string type, bool groups, int seed)
    {
        var random = new Random(seed);
        var policy = new AlertPolicy([new("c", type, 60) { Groups = groups }], TimeSpan.FromSeconds(5), TimeSpan.FromDays(1), TimeSpan.Zero, 0);
        var upAt = 0;
        for (var second = 1; second <= StormSeconds + CalmSeconds; second++)
        {
            var now = Story.Noon.AddSeconds(second);
            if (second <= StormSeconds)
            {
                var changes = Enumerable.Range(0, Jobs).Where(job => random.Next(job < Flapping ? 6 : 300) == 0).Select(job => Toggle($"j{job}", second));
                state.Apply(Routing.Route(state, new AlertEntry { Alerts = [.. changes] }, policy, now));
                if (random.Next(300) == 0) upAt = second + random.Next(120);
            }

            state.Apply(NotificationQueue.Revise(state, policy, NoneUnderWay, now));
            var due = Dispatch.Due(state, policy, NoneUnderWay, now);
            state.Apply(due);
            foreach (var delivery in due.Deliveries)
            {
                if (second >= upAt) Receive(state.MessageOf(delivery));
                var receipt = new Receipt(second >= upAt ? DeliveryState.Delivered : DeliveryState.Sending, "");
                state.Apply(Dispatch.Settle(state, delivery, receipt, policy, now));
            }

            if (random.Next(50) == 0) FailOver();
            // After an outage, the retry that was waiting goes first.
            var countsFrom = upAt == 0 ? 0 : upAt + 300;
            Assert.Empty(failingSince.Where(job => second - Math.Max(job.Value, countsFrom) > Deadline).Select(job => job.Key).Except(firingAtReceiver));
        }

        Assert.Equal(failingSince.Keys.Order(), firingAtReceiver.Order());
        var attempted = state.Deliveries.Values.Count(delivery => delivery.FirstTriedAt <= Story.Noon.AddSeconds(StormSeconds));
        Assert.InRange(attempted, 1, 10 + (StormSeconds / 60));
    }

    private Alert Toggle(string job, int second)
    {
        var alert = new Alert(AlertKind.Failed, job, Story.Noon.AddSeconds(second), "exit code 1");
        if (failingSince.TryAdd(job, second)) return alert;
        failingSince.Remove(job);
        return alert with { Kind = AlertKind.Recovered, Was = [AlertKind.Failed] };
    }

    private void Receive(AlertMessage message)
    {
        foreach (var alert in message.Alerts)
        {
            if (alert.Kind == AlertKind.Failed)
            {
                firingAtReceiver.Add(alert.Subject);
                continue;
            }

            Assert.DoesNotContain(alert.Subject, failingSince.Keys);
            firingAtReceiver.Remove(alert.Subject);
        }
    }

    private void FailOver()
    {
        (var whole, state) = (state.Whole, new AlertState("test"));
        state.Apply(whole);
    }
}
