using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Calendars;

internal static class Sample
{
    public static JobDefinition Job(string schedule, string? zone = null) =>
        new()
        {
            Name = JobId.Parse("j"),
            Schedule = ScheduleParser.Parse(schedule, zone, JobId.Parse("j")),
            Work = new ShellWork { Command = "true" },
        };
}
