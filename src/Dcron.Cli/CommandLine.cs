using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using Dcron.Cli.Alerts;
using Dcron.Cli.Audit;
using Dcron.Cli.Backups;
using Dcron.Cli.Bulk;
using Dcron.Cli.Calendars;
using Dcron.Cli.Changes;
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
using Dcron.Cli.Night;
using Dcron.Cli.Nodes;
using Dcron.Cli.Output;
using Dcron.Cli.Pbm;
using Dcron.Cli.Primitives;
using Dcron.Cli.Queue;
using Dcron.Cli.Store;
using Dcron.Cli.Tokens;
using Dcron.ManPages;

namespace Dcron.Cli;

/// <summary>The whole command line: what there is, and how every way to fail becomes one clear line and an exit code.</summary>
internal static class CommandLine
{
    private const string Description =
        "Command-line client for a Dcron cluster. Exit codes: 0 success, 1 request refused or operation failed, 2 usage error, 3 server unreachable.";

    // Without response files '@daily' would be the name of one.
    private static readonly ParserConfiguration Parsing = new() { ResponseFileTokenReplacer = null };

    public static async Task<int> RunAsync(IReadOnlyList<string> args, Terminal terminal)
    {
        try
        {
            var parsed = Build(terminal).Parse(args, Parsing);
            if (parsed.Action is ParseErrorAction) throw WrongCall(parsed);
            if (UnknownOption(parsed) is { } unknown) throw Failure.WrongCall($"Unknown option '{unknown}'. Run '{PathOf(parsed)} --help' for usage.");
            var how = new InvocationConfiguration { EnableDefaultExceptionHandler = false, Output = terminal.Out, Error = terminal.Error };
            return await parsed.InvokeAsync(how);
        }
        catch (Failure failure)
        {
            return Report(terminal, failure.Message, failure.Details, failure.ExitCode);
        }
        catch (OperationCanceledException)
        {
            return Report(terminal, "interrupted", [], ExitCode.Interrupted);
        }
        catch (Exception e) when (Terminal.IsReaderGone(e))
        {
            return 0;
        }
        catch (Exception e)
        {
            return Report(terminal, $"internal error ({e.GetType().Name}): {OneLine(e.Message)}", [], ExitCode.Fault);
        }
    }

    public static RootCommand Build(Terminal terminal)
    {
        var options = new GlobalOptions(terminal);
        var root = new RootCommand(Description)
        {
            options.Endpoint,
            options.Context,
            options.Output,
            options.Timeout,
            JobCommands.Build(options),
            ChangeCommands.Build(options),
            CalendarCommands.Build(options),
            CrontabCommands.Build(options),
            ExportVerb.Build(options),
            ImportVerb.Build(options),
            ExecutionCommands.Build(options),
            NodeCommands.Build(options),
            ClusterCommands.Build(options),
            TokenCommands.Build(options),
            TokenCommands.WhoAmI(options),
            NightVerb.Build(options),
            QueueVerb.Build(options),
            SchedulePreview.Build(options),
            EventsCommands.Build(options),
            AlertCommands.Build(options),
            AuditVerb.Build(options),
            MigrateCommands.Build(options),
            BackupCommands.Build(options),
            StoreCommands.Build(options),
            PbmVerb.Build(options),
            DoctorVerb.Build(options),
            LoginCommands.Login(options),
            LoginCommands.Logout(options),
            ContextCommands.Build(options),
            CompletionVerb.Build(options),
        };
        foreach (var option in root.Options)
        {
            if (option is not HelpOption { Action: HelpAction help }) continue;
            option.Action = new HelpWithExamples(help);
            // The others would be offered whenever somebody presses the tab key.
            option.Aliases.Clear();
            option.Aliases.Add("-h");
        }

        new ManPage("dcron", 1, "command-line client for Dcron, the distributed cron", command => (command as Verb)?.Example).AddTo(root);
        return root;
    }

    private static Failure WrongCall(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var path = PathOf(parsed);
        var errors = parsed.Errors.Select(error => OneLine(error.Message)).Distinct().ToList();
        var unknown = command.Subcommands.Count > 0 ? parsed.UnmatchedTokens.FirstOrDefault(token => !token.StartsWith('-')) : null;
        var message = unknown is not null ? $"Unknown command '{unknown}' for '{path}'. Available commands: {string.Join(", ", command.Subcommands.Select(c => c.Name))}"
            : command.Subcommands.Count > 0 && parsed.UnmatchedTokens.Count == 0 ? $"'{path}' requires a command: {string.Join(", ", command.Subcommands.Select(c => c.Name))}"
            : string.Join(" ", errors);
        return Failure.WrongCall($"{message.TrimEnd('.')}. Run '{path} --help' for usage.");
    }

    // The parser takes an unknown option for an argument, so 'job delete a --dry-run' would delete a. A job may be named '-backup', though.
    private static string? UnknownOption(ParseResult parsed)
    {
        if (parsed.Action is { ClearsParseErrors: true } || !parsed.CommandResult.Command.TreatUnmatchedTokensAsErrors) return null;
        foreach (var token in parsed.Tokens)
        {
            if (token.Type == TokenType.DoubleDash) break;
            if (token is { Type: TokenType.Argument, Value: ['-', '-', _, ..] or ['-', >= 'A'] }
                && parsed.CommandResult.Children.Any(child => child is ArgumentResult && child.Tokens.Contains(token)))
            {
                return token.Value;
            }
        }

        return null;
    }

    private static string PathOf(ParseResult parsed) => string.Join(' ', Path(parsed.CommandResult).Reverse());

    private static IEnumerable<string> Path(CommandResult result)
    {
        for (var at = result; at is not null; at = at.Parent as CommandResult)
            yield return at.Command is RootCommand ? "dcron" : at.Command.Name;
    }

    private static int Report(Terminal terminal, string message, IEnumerable<string> details, int exitCode)
    {
        terminal.Flush();
        terminal.Error.WriteLine("dcron: " + message);
        foreach (var detail in details) terminal.Error.WriteLine("  " + detail);
        terminal.Error.Flush();
        return exitCode;
    }

    private static string OneLine(string text) => string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
}
