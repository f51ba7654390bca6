using Dcron.Cli.Commands;
using Dcron.Cli.Jobs;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Spectre.Console;

namespace Dcron.Cli.Crontabs;

internal sealed class CrontabImportVerb
{
    private readonly Argument<string[]> files = new("FILE")
    {
        Description = "Crontab files, directories such as /etc/cron.d, or '-' for standard input.",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<bool?> systemFormatOption = new("--system")
    {
        Description =
            "Each line has a user field, as in /etc/crontab and /etc/cron.d. Use --system=false for a user crontab. Default: auto-detect.",
    };

    private readonly Option<string> namePrefixOption = new("--prefix")
    {
        Description = "Prefix for the job names.",
        HelpName = "TEXT",
        DefaultValueFactory = _ => "",
    };
    private readonly Option<string?> timeZoneOption = CreateStringOption(
        "--timezone",
        "ZONE",
        "IANA time zone for lines without CRON_TZ. Default for new jobs: the local zone."
    );
    private readonly Option<string?> runAsUserOption = CreateStringOption(
        "--user",
        "NAME",
        "User to run as. Default: the node's user. Not valid with --system."
    );
    private readonly Option<string[]> tags = KeyValueOptions.Create(
        "--tag",
        "Run only on nodes with this tag. Replaces the target tags of existing jobs."
    );
    private readonly Option<string?> sourceNameOption = CreateStringOption(
        "--source",
        "NAME",
        "Name that identifies this crontab for --prune. Default: host name and absolute path."
    );
    private readonly Option<bool> pruneOption = new("--prune")
    {
        Description = "Move jobs to the trash if this crontab created them and their lines are gone.",
    };
    private readonly Option<bool> adoptJobsOption = new("--adopt")
    {
        Description = "Make this crontab the source of its lines' existing jobs, so it can prune them.",
    };
    private readonly Option<bool> dryRun = new("--dry-run")
    {
        Description = "Show what would be imported. Contacts the server only with --prune.",
    };
    private readonly Option<bool> continueOnErrorOption = new("--keep-going")
    {
        Description = "Import the valid lines even if other lines or files have errors.",
    };
    private readonly Confirmation confirmation = new();

    public static Verb Build(GlobalOptions options)
    {
        var verb = new CrontabImportVerb();
        return new Verb(
            "import",
            "Creates or updates a job for each line of a crontab. Existing jobs keep the fields that the file does not set.",
            "dcron crontab import --system /etc/crontab /etc/cron.d --dry-run",
            options,
            verb.RunAsync
        )
        {
            verb.files,
            verb.systemFormatOption,
            verb.namePrefixOption,
            verb.timeZoneOption,
            verb.runAsUserOption,
            verb.tags,
            verb.sourceNameOption,
            verb.pruneOption,
            verb.adoptJobsOption,
            verb.dryRun,
            verb.continueOnErrorOption,
            verb.confirmation.Option,
        };
    }

    private async Task RunAsync(ParseResult parsed, Session session, CancellationToken cancel)
    {
        var terminal = session.Terminal;
        var isDry = parsed.GetValue(dryRun);
        var prunes = parsed.GetValue(pruneOption);
        var crontabs = ReadCrontabs(parsed, terminal);
        var adopts = parsed.GetValue(adoptJobsOption);
        var importer = new Lazy<CrontabImporter>(() => new(session.Api, crontabs, adopts));
        if ((!isDry || prunes) && crontabs.Lines.Any(line => line.ParsedLine.LegacyName is not null))
            await importer.Value.PreserveLegacyJobNamesAsync(cancel);
        if (isDry)
        {
            var orphans = prunes ? await importer.Value.FindOrphanedJobsAsync(cancel) : null;
            ImportReport.PrintPlan(session, crontabs, orphans);
        }
        crontabs.PrintWarnings();
        if (!parsed.GetValue(continueOnErrorOption))
            crontabs.ThrowIfErrors();
        crontabs.PrintErrors();
        if (!prunes || crontabs.HasErrors)
            crontabs.ThrowIfEmpty();
        if (prunes && crontabs.HasErrors)
            terminal.PrintNote(
                "Nothing is pruned, because a line or file with an error may belong to an existing job."
            );
        if (isDry || await ImportAsync(parsed, session, crontabs, importer.Value, cancel))
            PrintRunAsNotice(parsed, terminal, crontabs);
    }

    private CrontabSet ReadCrontabs(ParseResult parsed, Terminal terminal)
    {
        var paths = parsed.GetRequiredValue(files);
        var name = parsed.GetValue(sourceNameOption);
        if (parsed.GetValue(systemFormatOption) == true && parsed.GetValue(runAsUserOption) is not null)
            throw Failure.CreateUsageError(
                "--user cannot be used with --system, because each line specifies its own user."
            );
        if (name is not null && paths.Length > 1)
            throw Failure.CreateUsageError("--source names one file or directory. Import the others separately.");
        if (name is not null && (string.IsNullOrWhiteSpace(name) || name.StartsWith('-')))
            throw Failure.CreateUsageError($"--source requires a name, such as billing-app, but got '{name}'.");

        var target = ImmutableSortedDictionary.CreateBuilder<string, string>();
        foreach (var (tag, value) in KeyValueOptions.Read(parsed, tags))
            if (!target.TryAdd(tag, value))
                throw Failure.CreateUsageError($"{tags.Name} sets '{tag}' more than once.");
        var how = new CrontabOptions(
            parsed.GetValue(systemFormatOption),
            parsed.GetValue(namePrefixOption)!,
            parsed.GetValue(timeZoneOption),
            parsed.GetValue(runAsUserOption),
            MachineZone: parsed.GetValue(timeZoneOption) is null ? LocalZone.FindIanaId(terminal) : null
        );
        var crontabs = new CrontabSet(how, target.ToImmutable(), terminal);
        var sourceNeededBy = Array.Find([pruneOption, adoptJobsOption], option => parsed.GetValue(option))?.Name;
        crontabs.ReadPaths(paths, name, sourceNeededBy);
        return crontabs;
    }

    /// <returns>True if any job was created.</returns>
    private async Task<bool> ImportAsync(
        ParseResult parsed,
        Session session,
        CrontabSet crontabs,
        CrontabImporter importer,
        CancellationToken cancel
    )
    {
        var terminal = session.Terminal;
        var prunes = parsed.GetValue(pruneOption);
        var orphans = await importer.FindOrphanedJobsAsync(cancel);
        var orphanNames = orphans.Count > 0 ? ImportReport.FormatNames(orphans) : "none";
        var question = $"Delete the jobs whose lines are gone ({orphanNames})?";
        // Without a terminal, --prune requires --yes even if there is nothing to delete. Otherwise a script would work
        // until a line is first removed, and then start failing.
        if (prunes && (orphans.Count > 0 || !terminal.CanPrompt))
            confirmation.Confirm(parsed, terminal, question, named: false);

        var results = await PutJobsWithProgressAsync(terminal, crontabs, importer, cancel);
        var isComplete = results.All(result => result.Rejection is null);
        var deleted = new List<JobId>();
        var unreached = results.SelectMany(result => result.UnreachedNodes).ToList();
        try
        {
            foreach (var orphan in orphans.Where(_ => prunes && isComplete))
            {
                if (await importer.DeleteIfOrphanedAsync(orphan, cancel) is not { } answer)
                    continue;
                deleted.Add(orphan);
                unreached.AddRange(answer.Unreached);
                foreach (var warning in answer.Warnings)
                    terminal.PrintNote(warning);
            }
        }
        finally
        {
            ImportReport.PrintResults(session, crontabs, results, orphans, prunes ? deleted : null);
        }

        var created = results.Any(result => result.ChangeKind == "created");
        if (created)
            terminal.PrintNote(
                "If this crontab is still installed, remove the imported lines from it, or cron will run them too."
            );
        if (orphans.Count > 0 && !(prunes && isComplete))
        {
            var remedy = prunes
                ? "Nothing was pruned, because a job was rejected."
                : "Use --prune to move them to the trash, unless you removed the lines only to stop cron from running them.";
            terminal.PrintNote(
                $"These jobs still exist, but their lines were removed or changed: {orphanNames}. {remedy}"
            );
        }

        ImportReport.WarnOfUnownedJobs(terminal, importer.SourcesOfUnownedJobs);
        UnreachedNodeWarning.PrintIfAny(terminal, unreached);
        JobPutSender.ThrowIfRefused(results);
        return created;
    }

    // The run-as user matters, because it determines what a command can read and destroy.
    private void PrintRunAsNotice(ParseResult parsed, Terminal terminal, CrontabSet crontabs)
    {
        var imported = crontabs.Files.Where(file => file.Lines.Count > 0);
        foreach (var group in imported.GroupBy(file => file.Format == CrontabFormat.System))
        {
            var subject = crontabs.IsMultiFile
                ? $"{ImportReport.FormatNames([.. group.Select(file => file.Name)])}: "
                : "";
            if (group.Key && parsed.GetValue(systemFormatOption) is null)
                terminal.PrintNote(
                    $"{subject}Read as a system crontab: each command runs as the user specified on its line."
                );
            else if (!group.Key && parsed.GetValue(runAsUserOption) is null)
                terminal.PrintNote(
                    $"{subject}The commands run as the executor node's user, in that user's home directory. Use --user NAME to run them as another user."
                );
        }
    }

    private static Task<IReadOnlyList<JobPutSender.Result>> PutJobsWithProgressAsync(
        Terminal terminal,
        CrontabSet crontabs,
        CrontabImporter importer,
        CancellationToken cancel
    )
    {
        if (!terminal.ErrorIsTerminal || crontabs.LinesByJobName.Count == 0)
            return importer.PutAllJobsAsync(onEach: null, cancel);
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(terminal.Error) });
        return console
            .Progress()
            .AutoClear(true)
            .StartAsync(progress =>
            {
                var task = progress.AddTask("Importing", maxValue: crontabs.LinesByJobName.Count);
                return importer.PutAllJobsAsync(() => task.Increment(1), cancel);
            });
    }

    private static Option<string?> CreateStringOption(string name, string help, string text) =>
        new(name) { Description = text, HelpName = help };
}
