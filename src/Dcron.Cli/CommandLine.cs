using System.CommandLine.Help;
using Dcron.Cli.Alerts;
using Dcron.Cli.Audit;
using Dcron.Cli.Backups;
using Dcron.Cli.Bulk;
using Dcron.Cli.Calendars;
using Dcron.Cli.Changes;
using Dcron.Cli.Channels;
using Dcron.Cli.Check;
using Dcron.Cli.Cluster;
using Dcron.Cli.Commands;
using Dcron.Cli.Completion;
using Dcron.Cli.Crontabs;
using Dcron.Cli.Doctor;
using Dcron.Cli.Events;
using Dcron.Cli.Executions;
using Dcron.Cli.Jobs;
using Dcron.Cli.Login;
using Dcron.Cli.Migration;
using Dcron.Cli.Nodes;
using Dcron.Cli.Output;
using Dcron.Cli.Pbm;
using Dcron.Cli.Primitives;
using Dcron.Cli.Queue;
using Dcron.Cli.RunReports;
using Dcron.Cli.Status;
using Dcron.Cli.Store;
using Dcron.Cli.Tokens;
using Dcron.ManPages;

namespace Dcron.Cli;

/// <summary>Builds the command tree, and turns every failure into an error message and an exit code.</summary>
internal static class CommandLine
{
    private const string Description =
        "Command-line client for a Dcron cluster. Exit codes: 0 success, 1 request refused or operation failed, 2 usage error, 3 server unreachable.";

    // Response files are disabled, or '@daily' would be read as one.
    private static readonly ParserConfiguration ParserSettings = new() { ResponseFileTokenReplacer = null };

    public static async Task<int> RunAsync(IReadOnlyList<string> args, Terminal terminal)
    {
        try
        {
            if (args is ["help", "all", ..])
            {
                Help.PrintAllCommands(BuildRootCommand(terminal), terminal.Out);
                return 0;
            }

            // A script without a command still gets the usage error.
            if (args is [] && terminal.OutIsTerminal)
                args = ["--help"];

            // 'dcron help job' means 'dcron job --help'.
            if (args is ["help", ..])
                args = [.. args.Skip(1).TakeWhile(word => !word.StartsWith('-')), "--help"];
            var parsed = BuildRootCommand(terminal).Parse(args, ParserSettings);
            UsageErrors.ThrowIfInvalid(parsed);
            var how = new InvocationConfiguration
            {
                EnableDefaultExceptionHandler = false,
                Output = terminal.Out,
                Error = terminal.Error,
            };
            return await parsed.InvokeAsync(how);
        }
        catch (Failure failure)
        {
            return ReportError(terminal, failure.Message, failure.Details, failure.ExitCode);
        }
        catch (OperationCanceledException)
        {
            return ReportError(terminal, "interrupted", [], ExitCode.Interrupted);
        }
        catch (Exception e) when (Terminal.IsBrokenPipe(e))
        {
            return 0;
        }
        catch (Exception e)
        {
            var message = $"internal error ({e.GetType().Name}): {CollapseWhitespace(e.Message)}";
            return ReportError(terminal, message, [], ExitCode.InternalError);
        }
    }

    public static RootCommand BuildRootCommand(Terminal terminal)
    {
        var options = new GlobalOptions(terminal);
        var root = new RootCommand(Description)
        {
            options.EndpointOption,
            options.ContextOption,
            options.OutputFormatOption,
            options.RequestTimeoutOption,
            JobCommands.Build(options),
            JobRun.Build(options),
            RerunVerb.Build(options),
            LogsVerb.Build(options),
            StatusVerb.Build(options),
            JobWhyVerb.Build(options),
            ChangeCommands.Build(options),
            CalendarCommands.Build(options),
            CrontabCommands.Build(options),
            CheckVerb.Build(options),
            ExportVerb.Build(options),
            ImportVerb.Build(options),
            ExecutionCommands.Build(options),
            NodeCommands.Build(options),
            ClusterCommands.Build(options),
            TokenCommands.Build(options),
            TokenCommands.BuildWhoAmIVerb(options),
            RunReportVerb.Build(options),
            QueueVerb.Build(options),
            SchedulePreview.Build(options),
            EventsCommands.Build(options),
            AlertCommands.Build(options, ChannelCommands.Build(options)),
            ChannelCommands.Build(options).AsLegacyAlias(),
            SilenceCommands.Build(options).AsLegacyAlias(),
            AuditVerb.Build(options),
            MigrateCommands.Build(options),
            BackupCommands.Build(options),
            StoreCommands.Build(options),
            PbmVerb.Build(options),
            DoctorVerb.Build(options),
            LoginCommands.BuildLoginVerb(options),
            LoginCommands.BuildLogoutVerb(options),
            ContextCommands.Build(options),
            CompletionVerb.Build(options),
            VersionVerb.Build(options),
        };
        Aliases.AddTo(root);
        foreach (var option in root.Options)
        {
            if (option is not HelpOption { Action: HelpAction help })
                continue;
            option.Action = new Help(help);
            // Keep only -h, so that the other aliases do not clutter tab completion.
            option.Aliases.Clear();
            option.Aliases.Add("-h");
        }

        const string summary = "command-line client for Dcron, the distributed cron";
        new ManPage("dcron", 1, summary, command => (command as Verb)?.Example).AddTo(root);
        return root;
    }

    private static int ReportError(Terminal terminal, string message, IEnumerable<string> details, int exitCode)
    {
        terminal.Flush();
        terminal.Error.WriteLine("dcron: " + message);
        foreach (var detail in details)
            terminal.Error.WriteLine("  " + detail);
        terminal.Error.Flush();
        return exitCode;
    }

    private static string CollapseWhitespace(string text) =>
        string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
}
