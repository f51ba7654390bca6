using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Schedules;

public sealed class TimeZonesSpec
{
    private static readonly long StartTicks = new DateTime(2025, 1, 1).Ticks;

    [Theory]
    [InlineData("US/Eastern", -300)]
    [InlineData("Asia/Calcutta", 330)]
    public void A_name_that_tzdata_lacks_has_the_bundled_rules(string id, int minutes)
    {
        using var missing = new TempZoneFile();
        Assert.Equal(minutes * TimeSpan.TicksPerMinute, new ZoneClock(id, missing.FilePath).OffsetAt(StartTicks));
    }

    [Theory]
    [InlineData("Asia/Jerusalem", "IST-2IDT,M3.4.4/26,M10.5.0")]
    [InlineData("Africa/Cairo", "EET-2EEST,M4.5.5/0,M10.5.4/24")]
    [InlineData("America/Santiago", "<-04>4<-03>,M9.1.6/24,M4.1.6/24")]
    [InlineData("America/Nuuk", "<-02>2<-01>,M3.5.0/-1,M10.5.0/0")]
    [InlineData("Europe/Dublin", "IST-1GMT0,M10.5.0,M3.5.0/1")]
    [InlineData("Australia/Lord_Howe", "<+1030>-10:30<+11>-11,M10.1.0,M4.1.0")]
    [InlineData("Etc/GMT+4", "EST5EDT,0/0,J365/25")]
    public void The_yearly_rule_of_a_slim_file_gives_the_zones_offsets(string id, string rule)
    {
        using var file = new TempZoneFile();
        file.Write(rule);
        var zone = new ZoneClock(file.Id, file.FilePath);
        var expected = TimeZones.GetBundledOffsetLookup(id)!;

        var hours = Enumerable.Range(0, 10 * 366 * 24).Select(hour => StartTicks + (hour * TimeSpan.TicksPerHour));
        Assert.DoesNotContain(hours, at => zone.OffsetAt(at) != expected(at));
    }

    [Fact]
    public void A_zone_keeps_its_rules_while_its_file_is_incomplete()
    {
        using var file = new TempZoneFile();
        file.Write("JST-9");
        var zone = new ZoneClock(file.Id, file.FilePath);
        var update = TempZoneFile.Compile("JST-10");
        for (var length = 0; length <= update.Length; length++)
        {
            File.WriteAllBytes(file.FilePath, update[..length]);
            Assert.Equal(length == update.Length, zone.TryReload());
        }
    }

    [Fact]
    public void UTC_ignores_a_file_that_is_mounted_over_it()
    {
        using var file = new TempZoneFile();
        file.Write("JST-9");
        Assert.Equal(0, new ZoneClock("Etc/UTC", file.FilePath).OffsetAt(StartTicks));
    }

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
        var system = ZoneFile.Read($"/usr/share/zoneinfo/{id}")!;
        for (var hour = 0; hour < 10 * 366 * 24; hour++)
        {
            var at = StartTicks + (hour * TimeSpan.TicksPerHour);
            Assert.True(carried(at) == system.GetOffsetTicks(at), $"{id} at {new DateTime(at):u}");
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
