using Dcron.Core.Alerts;
using Dcron.Core.Findings;
using Dcron.Core.Health;
using Dcron.Core.Primitives;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Health;

public sealed class StallAlertsSpec
{
    private static readonly Stall SlotsFull = new(
        "n1",
        StallCauses.SlotsFull,
        Story.Noon,
        "2 of 2 in use",
        [JobId.Parse("hung")]
    );
    private static readonly AlertPolicy Policy = new([], TimeSpan.Zero, TimeSpan.FromDays(1), TimeSpan.Zero, 0);

    private readonly AlertState state = new("test");

    [Fact]
    public void A_stall_alerts_once_through_a_failover_and_resolves_once()
    {
        var alert = Assert.Single(Evaluate(isSettled: true, SlotsFull));
        Assert.Equal(("Node n1 is stalled", false), (AlertFormatter.FormatHeadline(alert), alert.IsAboutJob));
        Assert.Contains("2 of 2 in use. Jobs: hung. Kill", alert.Cause, StringComparison.Ordinal);

        Assert.Empty(Evaluate(isSettled: false));
        Assert.Empty(Evaluate(isSettled: true, SlotsFull));

        Assert.Equal(
            "Node n1 is no longer stalled",
            AlertFormatter.FormatHeadline(Assert.Single(Evaluate(isSettled: true)))
        );
        Assert.Empty(Evaluate(isSettled: true));
        Assert.Empty(state.StatesBySubject);
    }

    [Theory]
    [InlineData(75, 0)]
    [InlineData(120, 1)]
    public void A_stall_that_a_store_outage_caused_alerts_only_if_it_outlasts_the_outage(int seconds, int expected)
    {
        var alerts = new ClusterAlerts();
        for (var second = 0; second < seconds; second += 5)
        {
            var now = Story.Noon.AddSeconds(second);
            var stall = SlotsFull with { Cause = second < 60 ? StallCauses.PartitionStuck : StallCauses.NotPlanning };
            var health = new HealthReport([])
            {
                Cluster = new("n1", "", 1, now, 8, []) { PartitionsDown = second < 60 ? 8 : 0 },
            };
            state.Apply(
                Routing.RouteAlerts(
                    state,
                    alerts.EvaluateAtScheduler(state.StatesBySubject, health, new([stall], true), default, now),
                    Policy,
                    now
                )
            );
        }

        Assert.Equal(expected, state.Alerts.Count);
    }

    private List<Alert> Evaluate(bool isSettled, params Stall[] stalls)
    {
        var entry = Routing.RouteAlerts(
            state,
            new ClusterAlerts().EvaluateAtScheduler(
                state.StatesBySubject,
                new HealthReport([]),
                new StallReport([.. stalls], isSettled),
                TimeSpan.Zero,
                Story.Noon
            ),
            Policy,
            Story.Noon
        );
        state.Apply(entry);
        return [.. entry.Alerts];
    }
}
