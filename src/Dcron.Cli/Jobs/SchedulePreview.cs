using System.CommandLine;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;

namespace Dcron.Cli.Jobs;

/// <summary>When a schedule would be due, before any job has it.</summary>
internal static class SchedulePreview
{
    public static Verb Build(GlobalOptions options)
    {
        var schedule = new Argument<string>("SCHEDULE") { Description = "As in a job document, in quotes." };
        var zone = new Option<string?>("--timezone") { Description = "IANA zone in which it is read; UTC without it.", HelpName = "ZONE" };
        var count = new Option<int?>("--count", "-n") { Description = "How many due times; 10 without it.", HelpName = "N" };
        var from = new Option<string?>("--from") { Description = "Due times after this instant; without it, after now.", HelpName = "TIME" };
        var name = new Option<string?>("--name") { Description = "The job that would have it: the slot of H depends on the name.", HelpName = "NAME" };
        return new Verb(
            "preview",
            "Lists the next due times of a schedule that no job need have.",
            "dcron preview '0 3 * * MON-FRI' --timezone Europe/Berlin",
            options,
            async (parsed, session, cancel) =>
            {
                var preview = await session.Api.PreviewScheduleAsync(
                    parsed.GetRequiredValue(schedule), parsed.GetValue(zone), parsed.GetValue(count), TimeText.Of(parsed, from, session.Terminal),
                    parsed.GetValue(name), cancel);
                var times = preview.Value.Items.Select(due => due.Text()).ToList();
                session.Print(preview.Json, times, () => times.ForEach(session.Terminal.Out.WriteLine));
                if (times.Count == 0) session.Terminal.Note("It is never due after that.");
            })
        { schedule, zone, count, from, name };
    }
}
