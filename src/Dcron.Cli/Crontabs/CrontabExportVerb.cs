using Dcron.Cli.Commands;
using Dcron.Cli.Jobs;

namespace Dcron.Cli.Crontabs;

internal static class CrontabExportVerb
{
    public static Verb Build(GlobalOptions options)
    {
        var system = new Option<bool>("--system")
        {
            Description = "Write a user name before each command, as in /etc/crontab.",
        };
        return new Verb(
            "export",
            "Exports jobs as a crontab. Anything that a crontab cannot express is written as a comment and reported on standard error.",
            "dcron crontab export --system > dcron.crontab",
            options,
            async (parsed, session, cancel) =>
            {
                var (jobs, paused) = await ReadJobsAsync(session, cancel);
                var export = CrontabWriter.Write(jobs, parsed.GetValue(system), paused);
                session.Print(
                    json => WriteExportJson(json, export),
                    jobs.Select(job => job.Name.Value),
                    () => session.Terminal.Out.Write(export.Text)
                );
                foreach (var note in export.Notes)
                    session.Terminal.PrintNote(
                        $"{(note.Severity == CrontabSeverity.Error ? "error" : "warning")}: {note.Message}"
                    );
            }
        )
        {
            system,
        };
    }

    private static async Task<(List<JobDefinition> Jobs, HashSet<JobId> Paused)> ReadJobsAsync(
        Session session,
        CancellationToken cancel
    )
    {
        var jobs = new List<JobDefinition>();
        var paused = new HashSet<JobId>();
        var watched = new List<string>();
        await foreach (var view in session.Api.ListJobsAsync(cancel: cancel))
        {
            if (!JobDocument.TryReadStored(JobShow.ExtractDocument(view.Json), null, out var job, out var problems))
            {
                session.Terminal.PrintNote(
                    $"error: {view.Value.Name} was skipped because this dcron is older than the server and cannot read it: {string.Join("; ", problems)}"
                );
                continue;
            }

            if (job.Crontab is null)
                jobs.Add(job);
            else
                watched.Add(job.Name.Value);
            if (view.Value.Paused is not null)
                paused.Add(job.Name);
        }

        if (watched.Count > 0)
            session.Terminal.PrintNote(
                $"warning: jobs of watched crontabs are omitted, because they would run twice: {NameList.Summarize(watched)}"
            );
        return (jobs, paused);
    }

    private static void WriteExportJson(Utf8JsonWriter json, CrontabExport export)
    {
        json.WriteStartObject();
        json.WriteString("text", export.Text);
        ImportReport.WriteNotes(json, export.Notes);
        json.WriteEndObject();
    }
}
