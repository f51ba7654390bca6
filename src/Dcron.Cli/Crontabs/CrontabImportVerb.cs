using System.CommandLine;
using Dcron.Cli.Commands;
using Dcron.Cli.Jobs;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Crontabs;
using Spectre.Console;

namespace Dcron.Cli.Crontabs;

internal static class CrontabImportVerb
{
    public static Verb Build(GlobalOptions options)
    {
        var file = new Argument<string>("FILE") { Description = "Crontab file, or '-' for standard input." };
        var system = new Option<bool?>("--system")
        {
            Description = "Each line has a user field, as in /etc/crontab and /etc/cron.d. Use --system=false for a user crontab. Default: auto-detect.",
        };
        var prefix = new Option<string>("--prefix") { Description = "Prefix for the job names.", HelpName = "TEXT", DefaultValueFactory = _ => "" };
        var zone = new Option<string?>("--timezone") { Description = "IANA time zone for lines without CRON_TZ. Default: the local zone.", HelpName = "ZONE" };
        var user = new Option<string?>("--user") { Description = "User to run as. Default: the node's user. Not valid with --system.", HelpName = "NAME" };
        var dryRun = new Option<bool>("--dry-run") { Description = "Show what would be imported without contacting the server." };
        var keepGoing = new Option<bool>("--keep-going") { Description = "Import the valid lines even if others have errors." };
        return new Verb(
            "import",
            "Creates a job for each line of a crontab. Importing the same file again changes nothing.",
            "dcron crontab import --system /etc/crontab --dry-run",
            options,
            async (parsed, session, cancel) =>
            {
                if (parsed.GetValue(system) == true && parsed.GetValue(user) is not null)
                    throw Failure.WrongCall("--user cannot be used with --system, because each line specifies its own user.");
                var how = new CrontabOptions(
                    parsed.GetValue(system), parsed.GetValue(prefix)!, parsed.GetValue(zone), parsed.GetValue(user),
                    MachineZone: parsed.GetValue(zone) is null ? LocalZone.Find(session.Terminal) : null);
                var crontab = CrontabFile.Read(parsed.GetRequiredValue(file), how, session.Terminal);
                if (parsed.GetValue(dryRun)) ImportReport.PrintPlan(session, crontab);
                crontab.NoteWarnings(session.Terminal);
                if (!parsed.GetValue(keepGoing)) crontab.ThrowIfBad();
                crontab.NoteErrors(session.Terminal);
                crontab.ThrowIfEmpty();
                var changes = parsed.GetValue(dryRun) || await SendAsync(session, crontab, cancel);
                if (changes) NoteAccount(session.Terminal, crontab.Format, how);
            })
        { file, system, prefix, zone, user, dryRun, keepGoing };
    }

    // Who runs a command decides what it may read and destroy.
    private static void NoteAccount(Terminal terminal, CrontabFormat format, CrontabOptions how)
    {
        if (format == CrontabFormat.System && how.System is null)
            terminal.Note("Read as a system crontab: each command runs as the user specified on its line.");
        else if (format != CrontabFormat.System && how.User is null)
            terminal.Note("The commands run as the executor node's user, in that user's home directory. Use --user NAME to run them as another user.");
    }

    /// <returns>Whether there is a job that was not there before.</returns>
    private static async Task<bool> SendAsync(Session session, CrontabFile crontab, CancellationToken cancel)
    {
        var puts = crontab.Puts;
        var results = session.Terminal.ErrorIsTerminal && puts.Count > 0
            ? await SendWithProgressAsync(session, puts, cancel)
            : await JobPuts.SendAsync(session, puts, cancel);
        ImportReport.PrintResults(session, crontab, results);
        var created = results.Any(result => result.Change == "created");
        if (created) session.Terminal.Note("If this crontab is still installed, remove the imported lines from it, or cron will run them too.");
        Unreached.Note(session.Terminal, results.SelectMany(result => result.Unreached));
        JobPuts.ThrowIfRefused(results);
        return created;
    }

    private static Task<IReadOnlyList<JobPuts.Result>> SendWithProgressAsync(Session session, IReadOnlyList<JobPut> puts, CancellationToken cancel)
    {
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(session.Terminal.Error) });
        return console.Progress().AutoClear(true).StartAsync(progress =>
        {
            var task = progress.AddTask("Importing", maxValue: puts.Count);
            return JobPuts.SendAsync(session, puts, cancel, () => task.Increment(1));
        });
    }
}
