using Dcron.Core.Alerts;
using Dcron.Core.Health;
using Dcron.Core.Primitives;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Health;

public sealed class StallAlertsSpec
{
    private static readonly Stall Full = new("n1", StallCauses.SlotsFull, Story.Noon, "2 of 2 in use", [JobId.Of("hung")]);
    private static readonly AlertPolicy Policy = new([], TimeSpan.Zero, TimeSpan.FromDays(1), TimeSpan.Zero, 0);

    private readonly AlertState book = new("test");

    [Fact]
    public void A_stall_alerts_once_through_a_failover_and_resolves_once()
    {
        var alert = Assert.Single(Judge(isSettled: true, Full));
        Assert.Equal(("Node n1 is stalled", false), (AlertWords.Headline(alert), alert.IsAboutJob));
        Assert.Contains("2 of 2 in use. Jobs: hung. Kill", alert.Cause, StringComparison.Ordinal);

        Assert.Empty(Judge(isSettled: false));
        Assert.Empty(Judge(isSettled: true, Full));

        Assert.Equal("Node n1 is no longer stalled", AlertWords.Headline(Assert.Single(Judge(isSettled: true))));
        Assert.Empty(Judge(isSettled: true));
        Assert.Empty(book.Watches);
    }

    private List<Alert> Judge(bool isSettled, params Stall[] stalls)
    {
        var entry = Routing.Route(book, ClusterIncidents.JudgeStalls(book.Watches, new StallReport([.. stalls], isSettled), Story.Noon), Policy, Story.Noon);
        book.Apply(entry);
        return [.. entry.Alerts];
    }
}
