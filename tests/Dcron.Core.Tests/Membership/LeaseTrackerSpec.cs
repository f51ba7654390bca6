using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using static Dcron.Core.Tests.Membership.MembershipStory;

namespace Dcron.Core.Tests.Membership;

/// <summary>Node a reads the store every second. Node x, whose lease lasts 3 s, writes its last heartbeat at second 10,
/// and the read of second 16 shows it downed. All stop times include one second for clock skew.</summary>
public sealed class LeaseTrackerSpec
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;
    private static readonly ListedNode A = Node("a"),
        B = Node("b"),
        C = Node("c"),
        X = Node("x");

    [Theory]
    [InlineData("nothing else happens", 14)]
    [InlineData("b confirms x at second 12", 16)]
    [InlineData("c leaves at second 13", 17)]
    [InlineData("a poll fails before second 14", 18)]
    [InlineData("x is two seconds ahead", 16)]
    [InlineData("x has a longer lease", 16)]
    [InlineData("x runs an older release", 20)]
    [InlineData("x restarts", 20)]
    [InlineData("b runs an older release", null)]
    [InlineData("b does not read the downing", null)]
    [InlineData("b restarts", null)]
    [InlineData("a misses a version of the table", null)]
    [InlineData("the downing is not free", null)]
    [InlineData("x downs itself", null)]
    public void Bounds_the_stop_time_by_the_last_possible_lease(string scenario, int? stoppedBy)
    {
        var heartbeats = new HeartbeatMonitor(A.Process);
        var tracker = new LeaseTracker();
        var table = TableWith(A, B, C, X);
        var lease = TimeSpan.FromSeconds(scenario is "x has a longer lease" ? 5 : 3);
        var roles = NodeRoles.Encode([], "x", [], [new("dcron.executor.warrant", $"{lease.Seconds}s")]);
        var member = GossipWith(X).Nodes[0] with { LeaseDuration = NodeRoles.DecodeLeaseDuration(roles) };
        tracker.RecordGossip(new GossipView([member], []), TimeSpan.Zero);
        var lead = TimeSpan.FromSeconds(scenario is "x is two seconds ahead" ? 2 : -2);
        tracker.RecordConfirmation(X.Process, lead, TimeSpan.FromSeconds(1));
        var expired = new List<ExpiredLease>();

        for (var second = 1; second <= 25; second++)
        {
            var now = TimeSpan.FromSeconds(second);
            var trace = tracker.CreateTrace(table, now);
            var traceOfB = scenario switch
            {
                "b confirms x at second 12" when second > 12 => trace with
                {
                    ConfirmationAge = now - TimeSpan.FromSeconds(12),
                },
                "b runs an older release" => null,
                "b does not read the downing" => trace with { TableNumber = 1 },
                _ => trace,
            };
            var traceOfX = scenario is "x runs an older release" ? null : new LeaseTrace(1, TimeSpan.Zero);
            var ownCount = scenario is "a poll fails before second 14" && second >= 14 ? second + 1 : second;
            var b = scenario is "b restarts" && second > 14 ? Node("b", 2) : B;
            var x = scenario is "x restarts" && second > 14 ? Node("x", 2) : X;
            StoreHeartbeat[] stored =
            [
                new(A, ownCount, true) { LeaseTrace = trace },
                new(b, second, true) { LeaseTrace = traceOfB },
                new(C, second, true) { LeaseTrace = trace },
                new(x, Math.Min(second, 10), true) { LeaseTrace = traceOfX },
            ];
            if ((scenario, second) is ("c leaves at second 13", 13) or ("a misses a version of the table", 16))
                table = table.WithChange(new ListChange("1", ListChangeKind.Left, "a", "", Start, [C]));
            if (second == 16)
            {
                var writer = scenario is "x downs itself" ? "x" : "a";
                var downing = new ListChange("2", ListChangeKind.TakenOut, writer, "", Start, [X]);
                table = table.WithChange(downing with { Free = scenario is not "the downing is not free" });
            }

            heartbeats.RecordObservation(new MembershipObservation(table, [.. stored], now, TimeSpan.Zero, false));
            tracker.RecordRead(table, heartbeats, now);
            expired.AddRange(tracker.TakeExpiredLeases(now, Start + now));
        }

        Assert.Equal(
            stoppedBy is { } at ? new ExpiredLease(X.Process, Start.AddSeconds(at)) : null,
            expired.SingleOrDefault()
        );
    }
}
