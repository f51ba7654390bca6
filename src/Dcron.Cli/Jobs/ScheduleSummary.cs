using Dcron.Cli.Output;
using Dcron.Contracts.Client;
using Dcron.Contracts.Responses;
using Dcron.Core.Schedules;

namespace Dcron.Cli.Jobs;

/// <summary>A schedule in words, so that a misread expression stands out. Only on a terminal: scripts parse the plain output.</summary>
internal static class ScheduleSummary
{
    /// <summary>Such as <c>on weekdays at 04:30, UTC</c>; null: there is no terminal, or this version cannot parse the schedule.</summary>
    public static string? Of(Terminal terminal, string text, string zone, string name) =>
        terminal.OutIsTerminal && JobId.TryOf(name, out var job) && ScheduleParser.TryParse(text, zone.Length > 0 ? zone : null, job, out var schedule, out _)
            ? ScheduleWords.Of(schedule).TrimEnd(',') + (ScheduleWords.ZoneOf(schedule) is { } named ? $", {named}" : "")
            : null;

    /// <summary>The words in parentheses, to follow the name of a saved job; or empty.</summary>
    public static string Suffix(Terminal terminal, Response<JobResponse> saved)
    {
        var job = new JobOutline(saved.Json);
        return Of(terminal, job.Schedule, job.Timezone, job.Name) is { } words ? $" ({words})" : "";
    }
}
