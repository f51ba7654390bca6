using Akka.Persistence.Etcd.Lease;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Persistence.Etcd.Tests.Lease;

public sealed class HoldingTimeSpec
{
    private readonly FakeTimeProvider clock = new();

    [Fact]
    public void Expires_at_four_fifths_of_the_TTL_measured_from_the_request()
    {
        var time = new LeaseValidity(clock, TimeSpan.FromSeconds(10), LeaseValidity.GetCurrentInstant(clock));
        clock.Advance(TimeSpan.FromSeconds(7));
        Assert.Equal(TimeSpan.FromSeconds(1), time.RemainingTime);
        Assert.False(time.IsExpired);
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.True(time.IsExpired);
    }

    [Fact]
    public void A_renewal_extends_the_lease_from_the_time_it_was_requested()
    {
        var time = new LeaseValidity(clock, TimeSpan.FromSeconds(10), LeaseValidity.GetCurrentInstant(clock));
        clock.Advance(TimeSpan.FromSeconds(3));
        var asked = LeaseValidity.GetCurrentInstant(clock);
        clock.Advance(TimeSpan.FromSeconds(2));
        time.RecordRenewal(asked);
        Assert.Equal(TimeSpan.FromSeconds(6), time.RemainingTime);
    }

    [Theory]
    [InlineData(1, 60)]
    [InlineData(9, -300)]
    public void A_lease_expires_during_a_suspend_and_is_not_extended_by_setting_the_clock_back(int monotonic, int wall)
    {
        var clocks = new TwoClocks();
        var time = new LeaseValidity(clocks, TimeSpan.FromSeconds(10), LeaseValidity.GetCurrentInstant(clocks));
        clocks.Monotonic = monotonic;
        clocks.Wall = wall;
        Assert.True(time.IsExpired);
    }

    private sealed class TwoClocks : TimeProvider
    {
        public int Monotonic { get; set; }

        public int Wall { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Monotonic;

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddSeconds(1_000_000 + Wall);
    }
}
