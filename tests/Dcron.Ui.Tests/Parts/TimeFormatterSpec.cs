using Dcron.Core.Primitives;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Tests.Parts;

public sealed class TimeFormatterSpec
{
    [Theory]
    [InlineData(0.9, "now")]
    [InlineData(3.2, "in 3 s")]
    [InlineData(-9.9, "9 s ago")]
    [InlineData(250, "in 4 min")]
    [InlineData(7100, "in 2 h")]
    public void Formats_relative_time_in_a_single_unit(double seconds, string words) =>
        Assert.Equal(
            words,
            DisplayText.FormatRelative(DateTimeOffset.UnixEpoch.AddSeconds(seconds), DateTimeOffset.UnixEpoch)
        );

    [Theory]
    [InlineData(
        "It is paused since 2026-12-24T23:30:00Z by Ada.",
        "It is paused since 2026-12-25 00:30:00 UTC+01:00 by Ada."
    )]
    [InlineData(
        "between 2026-07-01T10:00:00.5Z and 2026-13-01T10:00:00Z",
        "between 2026-07-01 12:00:00 UTC+02:00 and 2026-13-01T10:00:00Z"
    )]
    [InlineData("backup.20261224T030000Z has not started", "backup.20261224T030000Z has not started")]
    public void Converts_timestamps_in_messages_to_the_viewer_time_zone(string message, string expected) =>
        Assert.Equal(
            expected,
            TimeFormatter.LocalizeTimestamps(message, Viewer.Default with { TimeZoneId = "Europe/Berlin" })
        );
}
