using Dcron.Core.RunReports;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.RunReports;

public sealed class RunReportWindowSpec
{
    // Monday 08:30 in Berlin, the day after daylight saving time ended.
    private static readonly DateTimeOffset Now = DateTimeOffset.Parse("2026-10-26T07:30:00.4Z");
    private static readonly ZoneClock Berlin = TimeZones.Find("Europe/Berlin")!;

    [Theory]
    [InlineData("", "Sun 25 Oct 18:00", "Mon 26 Oct 08:30")]
    [InlineData(" Last  Night ", "Sun 25 Oct 18:00", "Mon 26 Oct 08:30")]
    [InlineData("since Friday", "Fri 23 Oct 00:00", "Mon 26 Oct 08:30")]
    [InlineData("since monday", "Mon 19 Oct 00:00", "Mon 26 Oct 08:30")]
    [InlineData("since fri at 6 pm", "Fri 23 Oct 18:00", "Mon 26 Oct 08:30")]
    [InlineData("saturday night", "Sat 24 Oct 18:00", "Sun 25 Oct 09:00")]
    [InlineData("yesterday", "Sun 25 Oct 00:00", "Mon 26 Oct 00:00")]
    [InlineData("today", "Mon 26 Oct 00:00", "Mon 26 Oct 08:30")]
    [InlineData("the weekend", "Fri 23 Oct 18:00", "Mon 26 Oct 08:30")]
    [InlineData("last week", "Mon 19 Oct 00:00", "Mon 26 Oct 00:00")]
    [InlineData("last month", "Tue 1 Sep 00:00", "Thu 1 Oct 00:00")]
    [InlineData("12h", "Sun 25 Oct 20:30", "Mon 26 Oct 08:30")]
    [InlineData("the last 90 minutes", "Mon 26 Oct 07:00", "Mon 26 Oct 08:30")]
    [InlineData("3 hours ago to an hour ago", "Mon 26 Oct 05:30", "Mon 26 Oct 07:30")]
    [InlineData("22:00 to 06:00", "Sun 25 Oct 22:00", "Mon 26 Oct 06:00")]
    [InlineData("tuesday 22:00 until 6am", "Tue 20 Oct 22:00", "Wed 21 Oct 06:00")]
    [InlineData("friday 23:30 to friday 23:45", "Fri 23 Oct 23:30", "Fri 23 Oct 23:45")]
    [InlineData("from friday 18:00 to monday 08:00", "Fri 23 Oct 18:00", "Mon 26 Oct 08:00")]
    [InlineData("1 oct to 2026-10-02", "Thu 1 Oct 00:00", "Sat 3 Oct 00:00")]
    [InlineData("December 24", "Wed 24 Dec 00:00", "Thu 25 Dec 00:00")]
    public void Parses_natural_language_ranges_and_their_exact_form(string words, string from, string to)
    {
        Assert.True(RunReportWindow.TryParse(words, Now, Berlin, out var window, out var problem), problem);
        Assert.Equal($"{from} to {to}, Europe/Berlin", window.DisplayRange);
        Assert.True(
            RunReportWindow.TryParse(window.UtcRangeText, Now.AddDays(3), ZoneClock.Utc, out var linked, out problem),
            problem
        );
        Assert.Equal((window.From, window.To), (linked.From, linked.To));
    }

    [Theory]
    [InlineData("10", "10 has no unit; use 10m, 10h or 10d")]
    [InlineData("since fryday", "is not a valid time range")]
    [InlineData("to to to", "is not a valid time range")]
    [InlineData("since yesterday 24:00", "is not a valid time range")]
    [InlineData("0001-01-01", "is not a valid time range")]
    [InlineData("2026-12-24", "is in the future")]
    [InlineData("2026-10-20 to 2026-10-10", "ends before")]
    [InlineData("900d", "longer than a year")]
    public void Explains_why_a_time_range_is_invalid(string words, string expected)
    {
        Assert.False(RunReportWindow.TryParse(words, Now, Berlin, out _, out var problem));
        Assert.Contains(expected, problem, StringComparison.Ordinal);
    }
}
