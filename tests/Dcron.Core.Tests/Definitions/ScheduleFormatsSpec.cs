using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Definitions;

public sealed class ScheduleFormatsSpec
{
    [Theory]
    [InlineData("@every 2w from 2027-01-08", "a schedule with '@every ... from'")]
    [InlineData("@daily | @every 2w from 2027-01-08", "a schedule with '@every ... from'")]
    [InlineData("H H(0-7) * * *", "a schedule with 'H(a-b)'")]
    [InlineData("@daily | 0,h(30-59)/10 * * * *", "a schedule with 'H(a-b)'")]
    [InlineData("@every 2w | H H/2 * * THU | 0 12 * * ? *", null)]
    public void Syntax_that_release_0_2_0_cannot_parse_needs_storage_format_3(string text, string? feature)
    {
        var schedule = ScheduleParser.Parse(text, null, JobId.Parse("a"));
        var job = new JobDefinition
        {
            Name = JobId.Parse("a"),
            Schedule = schedule,
            Work = new ShellWork(),
        };
        var calendar = new CalendarDefinition
        {
            Name = CalendarId.Parse("a"),
            Windows = [new CalendarWindow(schedule, TimeSpan.FromHours(1))],
        };

        Assert.Equal(
            (feature, feature),
            (JobFormats.FindFeatureRequiringFormat3(job), JobFormats.FindFeatureRequiringFormat3(calendar))
        );
    }
}
