using System.CommandLine;
using System.CommandLine.Invocation;
using System.Text;

namespace Dcron.ManPages;

/// <summary>
/// Implements the <c>[man]</c> directive, which prints a man page generated from the same commands as the help.
/// </summary>
/// <param name="getExample">Returns a command's example, or null if it has none.</param>
internal sealed class ManPage(string programName, int section, string summary, Func<Command, string?> getExample)
    : SynchronousCommandLineAction
{
    public override bool ClearsParseErrors => true;

    public void AddTo(RootCommand root) => root.Directives.Add(new Directive("man") { Action = this, Hidden = true });

    public override int Invoke(ParseResult parseResult)
    {
        var root = parseResult.RootCommandResult.Command;
        var page = parseResult.InvocationConfiguration.Output;
        var version = typeof(ManPage).Assembly.GetName().Version!.ToString(fieldCount: 3);
        page.WriteLine(
            $"""
            .TH {programName.ToUpperInvariant()} {section} "" "Dcron {version}"
            .nh
            .ad l
            .SH NAME
            {programName} \- {summary}
            .SH SYNOPSIS
            .B {programName}
            [COMMAND] [OPTIONS]
            .SH DESCRIPTION
            {EscapeRoff(root.Description)}
            .SH OPTIONS
            """
        );
        WriteParameters(page, root);
        page.WriteLine(".SH COMMANDS");
        WriteCommands(page, root, programName);
        page.WriteLine(".SH SEE ALSO\ndcron(1), dcrond(8), crontab(5), and the manual in /usr/share/doc/dcron");
        return 0;
    }

    private void WriteCommands(TextWriter page, Command parent, string path)
    {
        foreach (var command in parent.Subcommands.Where(command => !command.Hidden))
        {
            string[] call = [path, command.Name, .. command.Arguments.Select(FormatArgumentUsage)];
            page.WriteLine($".SS {EscapeRoff(string.Join(' ', call))}\n{EscapeRoff(command.Description)}");
            WriteParameters(page, command);
            if (getExample(command) is { } example)
                page.WriteLine($".TP\nExample:\n{EscapeRoff(example)}");
            WriteCommands(page, command, $"{path} {command.Name}");
        }
    }

    private static void WriteParameters(TextWriter page, Command command)
    {
        foreach (var argument in command.Arguments)
            page.WriteLine($".TP\n.I {EscapeRoff(argument.Name)}\n{EscapeRoff(argument.Description)}");
        foreach (var option in command.Options.Where(option => !option.Hidden))
        {
            var names = string.Join(", ", option.Aliases.Where(alias => alias.StartsWith('-')).Append(option.Name));
            var isSwitch = option.Arity.MaximumNumberOfValues == 0 || option is Option<bool> or Option<bool?>;
            var value = isSwitch
                ? ""
                : $" \\fI{EscapeRoff(option.HelpName ?? option.Name.TrimStart('-').ToUpperInvariant())}\\fR";
            var otherwise =
                !isSwitch && option.HasDefaultValue && $"{option.GetDefaultValue()}" is { Length: > 0 } text
                    ? $" Default: {text}"
                    : "";
            page.WriteLine($".TP\n\\fB{EscapeRoff(names)}\\fR{value}\n{EscapeRoff(option.Description + otherwise)}");
        }
    }

    private static string FormatArgumentUsage(Argument argument)
    {
        var name = argument.Arity.MaximumNumberOfValues > 1 ? argument.Name + "..." : argument.Name;
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{name}]" : name;
    }

    // Escapes text for roff, so that copied commands work in a shell and no line is parsed as a roff request.
    private static string EscapeRoff(string? text) =>
        new StringBuilder("\n" + text?.ReplaceLineEndings("\n"))
            .Replace(@"\", @"\e")
            .Replace("-", @"\-")
            .Replace("'", @"\(aq")
            .Replace("\"", @"\(dq")
            .Replace("\n.", "\n\\&.")
            .ToString()[1..];
}
