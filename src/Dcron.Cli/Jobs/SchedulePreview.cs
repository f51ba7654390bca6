using Dcron.Cli.Commands;
using Dcron.Cli.Output;

namespace Dcron.Cli.Jobs;

/// <summary><c>dcron preview</c>: lists a schedule's due times without creating a job.</summary>
internal static class SchedulePreview
{
    // The job name that the server uses to resolve H if none is given.
    private const string DefaultJobName = "preview";

    public static Verb Build(GlobalOptions options)
    {
        var schedule = new Argument<string>("SCHEDULE") { Description = "Schedule expression, in quotes." };
        var zone = new Option<string?>("--timezone")
        {
            Description = "IANA time zone of the schedule. Defaults to UTC.",
            HelpName = "ZONE",
        };
        var count = new Option<int?>("--count", "-n")
        {
            Description = "Number of due times. Defaults to 10.",
            HelpName = "N",
        };
        var from = new Option<string?>("--from")
        {
            Description = "List due times after this time. Defaults to now.",
            HelpName = "TIME",
        };
        var name = new Option<string?>("--name")
        {
            Description = "Job name, which determines the value of H in the schedule.",
            HelpName = "NAME",
        };
        return new Verb(
            "preview",
            "Lists the next due times of a schedule without creating a job.",
            "dcron preview '0 3 * * MON-FRI' --timezone Europe/Berlin",
            options,
            async (parsed, session, cancel) =>
            {
                var preview = await session.Api.PreviewScheduleAsync(
                    parsed.GetRequiredValue(schedule),
                    parsed.GetValue(zone),
                    parsed.GetValue(count),
                    TimeText.ReadOptionAsRfc3339(parsed, from, session.Terminal),
                    parsed.GetValue(name),
                    cancel
                );
                var times = preview.Value.Items.Select(due => due.ToDisplayText()).ToList();
                session.Print(preview.Json, times, () => times.ForEach(session.Terminal.Out.WriteLine));
                if (times.Count == 0)
                    session.Terminal.PrintNote("The schedule has no due times after that time.");
                var words = ScheduleSummary.Describe(
                    session.Terminal,
                    preview.Value.Schedule,
                    preview.Value.Timezone,
                    parsed.GetValue(name) ?? DefaultJobName
                );
                if (session.IsHumanReadable && words is not null)
                    session.Terminal.PrintNote($"Schedule: {words}");
                foreach (var warning in preview.Value.Warnings)
                    session.Terminal.PrintNote($"Warning: {warning}");
            }
        )
        {
            schedule,
            zone,
            count,
            from,
            name,
        };
    }
}
