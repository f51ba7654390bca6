using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Schedules;

/// <summary>Compares the time zone data that Dcron bundles for Windows with that of this system.</summary>
public sealed class TimeZonesSpec
{
    private static readonly long StartTicks = new DateTime(2025, 1, 1).Ticks;

    [Fact]
    public void The_bundled_data_covers_every_time_zone() =>
        Assert.DoesNotContain(TimeZones.Ids, id => TimeZones.GetBundledOffsetLookup(id) is null);

    // Only zones with stable rules are compared. If a country changed its rules between the two database versions, its
    // future offsets differ.
    [Theory]
    [InlineData("Europe/Berlin")]
    [InlineData("Europe/London")]
    [InlineData("Europe/Dublin")]
    [InlineData("America/New_York")]
    [InlineData("America/Sao_Paulo")]
    [InlineData("Asia/Kolkata")]
    [InlineData("Asia/Tokyo")]
    [InlineData("Australia/Lord_Howe")]
    [InlineData("Antarctica/Troll")]
    public void The_bundled_rules_match_the_system_rules(string id)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "compares with the IANA zones of the system");
        var carried = TimeZones.GetBundledOffsetLookup(id)!;
        var system = TimeZones.GetSystemOffsetLookup(id)!;
        for (var hour = 0; hour < 10 * 366 * 24; hour++)
        {
            var at = StartTicks + (hour * TimeSpan.TicksPerHour);
            Assert.True(carried(at) == system(at), $"{id} at {new DateTime(at):u}");
        }
    }

    [Theory]
    [InlineData("W. Europe Standard Time", "Europe/Berlin")]
    [InlineData("GMT Standard Time", "Europe/London")]
    [InlineData("Customized Time", null)]
    public void Maps_Windows_time_zone_names_to_IANA_names(string windows, string? iana) =>
        Assert.Equal(iana, TimeZones.WindowsToIana(windows));

    [Theory]
    [InlineData("europe/berlin")]
    [InlineData("UTC+03:30")]
    [InlineData("W. Europe Standard Time")]
    public void Accepts_only_exact_IANA_names(string id) => Assert.Null(TimeZones.GetBundledOffsetLookup(id));
}
