using Akka.Actor;
using Dcron.Actors.Executor;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Tests.Executor;

public sealed class RoundTripsSpec
{
    private static readonly Address One = new("akka.tcp", "dcron", "n1", 4053);
    private static readonly Address Other = new("akka.tcp", "dcron", "n2", 4053);

    private readonly ManualClock clock = new() { ElapsedMilliseconds = 10_000 };
    private readonly RoundTrips trips;

    public RoundTripsSpec() => trips = new RoundTrips(clock);

    [Fact]
    public void Has_no_round_trip_time_for_a_node_that_never_replied()
    {
        trips.Record(Other, 9_990);
        Assert.Null(trips.GetShortestRoundTrip(One));
    }

    [Fact]
    public void Returns_the_shortest_recent_round_trip_rounded_up()
    {
        trips.Record(One, 9_700);
        trips.Record(One, 9_998);
        trips.Record(One, 9_900);
        Assert.Equal(TimeSpan.FromMilliseconds(3), trips.GetShortestRoundTrip(One));
    }

    [Fact]
    public void Forgets_samples_older_than_the_measurement_window()
    {
        trips.Record(One, 9_998);
        clock.ElapsedMilliseconds = 12_000;
        trips.Record(One, 11_980);
        clock.ElapsedMilliseconds = 9_998 + 4_499;
        Assert.Equal(TimeSpan.FromMilliseconds(3), trips.GetShortestRoundTrip(One));
        clock.ElapsedMilliseconds++;
        Assert.Equal(TimeSpan.FromMilliseconds(21), trips.GetShortestRoundTrip(One));
        clock.ElapsedMilliseconds = 16_480;
        Assert.Null(trips.GetShortestRoundTrip(One));
    }

    [Theory]
    [InlineData(5_500)]
    [InlineData(10_001)]
    public void Ignores_replies_that_are_too_old_or_from_the_future(long asked)
    {
        trips.Record(One, asked);
        Assert.Null(trips.GetShortestRoundTrip(One));
    }

    private sealed class ManualClock : IBootClock
    {
        public long ElapsedMilliseconds { get; set; }
    }
}
