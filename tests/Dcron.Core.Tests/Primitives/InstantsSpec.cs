using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Primitives;

public sealed class InstantsSpec
{
    [Theory]
    [InlineData("2026-12-24T07:00:00Z", "2026-12-24T07:00:00Z")]
    [InlineData("2026-12-24t07:00:00z", "2026-12-24T07:00:00Z")]
    [InlineData("2026-12-24 08:00:00+01:00", "2026-12-24T07:00:00Z")]
    [InlineData("2026-12-24T02:30:00.5-04:30", "2026-12-24T07:00:00.5Z")]
    [InlineData("2026-12-24T07:00:00.123456789Z", "2026-12-24T07:00:00.1234567Z")]
    [InlineData("2026-12-24T07:00:00-00:00", "2026-12-24T07:00:00Z")]
    public void Parses_RFC_3339_timestamps_and_formats_them_in_UTC(string text, string written)
    {
        Assert.True(Instants.TryParse(text, out var at));
        Assert.Equal((TimeSpan.Zero, written), (at.Offset, Instants.FormatWithFullPrecision(at)));
        Assert.StartsWith(Instants.Format(at)[..^1], written, StringComparison.Ordinal);
    }

    [Fact]
    public void Finds_the_earliest_and_latest_instant_ignoring_nulls()
    {
        var noon = DateTimeOffset.UnixEpoch.AddHours(12);
        var later = DateTimeOffset.UnixEpoch.AddHours(13);

        Assert.Equal((noon, later), (Instants.Earlier(later, noon), Instants.Later(noon, later)));
        Assert.Equal((noon, later), (Instants.Earliest(null, later, noon), Instants.Latest(null, later, noon)));
        Assert.Null(Instants.Earliest(null, null));
        Assert.Null(Instants.Latest());
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("2026-12-24")]
    [InlineData("2026-12-24T07:00:00")]
    [InlineData("2026-12-24T07:00Z")]
    [InlineData("2026-02-30T07:00:00Z")]
    [InlineData("2026-12-24T24:00:00Z")]
    [InlineData("2026-12-24T25:00:00Z")]
    [InlineData("2026-12-24T07:00:00 Z")]
    [InlineData("2026-12-24T07:00:00.Z")]
    [InlineData("0001-01-01T00:00:00+01:00")]
    [InlineData("9999-12-31T23:59:59-14:00")]
    public void Rejects_an_invalid_timestamp(string? text) => Assert.False(Instants.TryParse(text, out _));
}
