using Dcron.Cli.Commands;
using Dcron.Cli.Output;

namespace Dcron.Cli.Migration;

/// <summary>Prints the plan or the result of a migration.</summary>
internal static class MigrationReport
{
    /// <summary>Prints the jobs of a dry run, then each difference in behaviour with the jobs that it
    /// affects.</summary>
    public static void PrintPlan(Session session, DkronMigration migration, bool dryRun)
    {
        if (dryRun)
            Print(session, migration, () => PrintJobs(session.Terminal, migration));
        if (!session.IsHumanReadable)
            return;
        var differences =
            from job in migration.Jobs
            from note in migration.FindResponse(job)?.Notes ?? []
            group job.Name by note;
        foreach (var same in differences)
            session.Terminal.PrintNote($"{DkronNote.ToDisplayText(same.Key)} ({NameList.Summarize([.. same])})");
    }

    public static void PrintResult(Session session, DkronMigration migration)
    {
        var summary = $"{migration.CopiedCount} of {migration.Jobs.Count} jobs copied";
        Print(session, migration, () => session.Terminal.Out.WriteLine(summary));
    }

    private static void Print(Session session, DkronMigration migration, Action table)
    {
        var accepted = migration.Jobs.Where(migration.IsAcceptedByServer).Select(job => job.Name);
        session.Print(json => WriteJobs(json, migration), accepted, table);
    }

    private static void PrintJobs(Terminal terminal, DkronMigration migration)
    {
        var grid = new Grid("Name", "Schedule", "Parent", "Copied");
        foreach (var job in migration.Jobs)
            grid.AddRow(job.Name, job.Schedule, job.ParentJobName, migration.IsAcceptedByServer(job) ? "yes" : "no");
        grid.Print(terminal);
    }

    private static void WriteJobs(Utf8JsonWriter json, DkronMigration migration)
    {
        json.WriteStartObject();
        json.WriteNumber("copied", migration.CopiedCount);
        json.WriteStartArray("jobs");
        foreach (var job in migration.Jobs)
        {
            json.WriteStartObject();
            json.WriteString("name", job.Name);
            json.WriteBoolean("acceptable", migration.IsAcceptedByServer(job));
            if (!migration.IsAcceptedByServer(job))
                json.WriteString("reason", migration.FindResponse(job)?.Text);
            json.WriteStartArray("notes");
            foreach (var note in migration.FindResponse(job)?.Notes ?? [])
                json.WriteStringValue(note);
            json.WriteEndArray();
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }
}
