using Dcron.Core.Links;

namespace Dcron.Core.Tests.Links;

public sealed class LeaseRenewalRateSpec
{
    private const int Never = 99;

    [Theory]
    [InlineData(1, Never, Never, "0 1 2 3 4 5 6 7 8 9 10")]
    [InlineData(3, Never, Never, "0 1 2 3 4 5 6 7 8 9 10")]
    [InlineData(15, Never, Never, "0 5 10")]
    [InlineData(3600, Never, Never, "0 10")]
    [InlineData(15, 8, Never, "0 5 8 9 10")]
    [InlineData(15, Never, 2, "0 2 7")]
    public void Renews_three_times_per_lease_and_immediately_after_expiry_or_clock_jumps(
        int lease,
        int lapses,
        int clockIsSet,
        string seconds
    )
    {
        var pace = new LeaseRenewalPacer(LeaseRenewalPacer.GetIntervalSeconds(TimeSpan.FromSeconds(lease)));

        var asked = Enumerable
            .Range(0, 11)
            .Where(s =>
                pace.TryBeginRenewal(
                    s < lapses,
                    DateTimeOffset.UnixEpoch.AddSeconds(s < clockIsSet ? s : s + 1),
                    s * 1000L
                )
            );

        Assert.Equal(seconds, string.Join(' ', asked));
    }

    [Fact]
    public void Keeps_its_interval_when_ticks_are_merged()
    {
        var pace = new LeaseRenewalPacer(5);
        int[] ticks = [0, 3, 6, 9, 12];

        Assert.Equal(
            [0, 6, 12],
            Array.FindAll(ticks, s => pace.TryBeginRenewal(true, DateTimeOffset.UnixEpoch.AddSeconds(s), s * 1000L))
        );
    }
}
