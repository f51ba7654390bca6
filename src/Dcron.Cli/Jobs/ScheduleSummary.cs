using Dcron.Cli.Output;
using Dcron.Core.Schedules;

namespace Dcron.Cli.Jobs;

/// <summary>Describes a schedule in English, so that a mistaken expression stands out. Shown only on a terminal,
/// because scripts parse the plain output.</summary>
internal static class ScheduleSummary
{
    /// <summary>For example, <c>on weekdays at 04:30, UTC</c>. Null without a terminal, or if this version cannot parse
    /// the schedule.</summary>
    public static string? Describe(Terminal terminal, string text, string zone, string name)
    {
        if (!terminal.OutIsTerminal || !JobId.TryParse(name, out var job))
            return null;
        if (!ScheduleParser.TryParse(text, zone.Length > 0 ? zone : null, job, out var schedule, out _))
            return null;
        var words = ScheduleDescriber.Describe(schedule).TrimEnd(',');
        return ScheduleDescriber.GetDisplayedTimeZone(schedule) is { } zoneName ? $"{words}, {zoneName}" : words;
    }

    /// <summary>The description in parentheses, to append to a saved job's name. Empty if there is none.</summary>
    public static string FormatAsSuffix(Terminal terminal, Response<JobResponse> saved)
    {
        var job = new JobOutline(saved.Json);
        return Describe(terminal, job.Schedule, job.Timezone, job.Name) is { } words ? $" ({words})" : "";
    }
}
