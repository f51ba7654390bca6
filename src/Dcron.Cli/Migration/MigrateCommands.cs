using Dcron.Cli.Commands;

namespace Dcron.Cli.Migration;

internal static class MigrateCommands
{
    public static Command Build(GlobalOptions options) =>
        CommandGroup.Create("migrate", "Copies jobs from other schedulers.", BuildDkronVerb(options));

    private static Verb BuildDkronVerb(GlobalOptions options)
    {
        var from = new Option<string>("--from")
        {
            Description = "Address of a Dkron server, version 2 or later.",
            HelpName = "URL",
            Required = true,
        };
        var dryRun = new Option<bool>("--dry-run")
        {
            Description = "Report what would be copied and any differences, without making changes.",
        };
        var disabled = new Option<bool>("--disabled")
        {
            Description = "Copy all jobs as disabled, so that they do not run in both systems.",
        };
        var keepGoing = new Option<bool>("--keep-going")
        {
            Description = "Copy the valid jobs even if others cannot be copied.",
        };
        return new Verb(
            "dkron",
            "Copies all jobs from a running Dkron server. Validates each job first and reports differences in behaviour.",
            "dcron migrate dkron --from http://old:8080 --dry-run",
            options,
            async (parsed, session, cancel) =>
            {
                var timeout = DurationText.Parse(parsed.GetRequiredValue(options.RequestTimeoutOption));
                var address = parsed.GetRequiredValue(from);
                var jobs = await DkronJobRecord.ReadAllAsync(address, parsed.GetValue(disabled), timeout, cancel);
                var migration = new DkronMigration(session, jobs);
                await migration.ValidateOnServerAsync(cancel);
                MigrationReport.PrintPlan(session, migration, parsed.GetValue(dryRun));
                if (!parsed.GetValue(keepGoing))
                    migration.ThrowIfRefused("Nothing was copied. Use --keep-going to copy the other jobs.");
                if (!parsed.GetValue(dryRun))
                {
                    await migration.CopyJobsAsync(cancel);
                    MigrationReport.PrintResult(session, migration);
                }

                migration.ThrowIfRefused("The other jobs are not affected.");
            }
        )
        {
            from,
            dryRun,
            disabled,
            keepGoing,
        };
    }
}
