using System.CommandLine;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;

namespace Dcron.Node.Tests.Manual.Generated;

/// <summary>Renders docs/reference/commands.md from the commands that also produce <c>--help</c>.</summary>
internal static class CommandsPage
{
    private const int MinUsesOfSharedOption = 5;

    private const string Introduction = """
        # Command reference

        Every command of the `dcron` CLI and of [dcrond](#dcrond). [CLI conventions](cli.md) covers contexts, output formats and exit codes.

        This page is generated from the same definitions as `--help`.

        """;

    public static string Render()
    {
        var terminal = new Terminal(
            () => Stream.Null,
            TextWriter.Null,
            TextWriter.Null,
            false,
            false,
            _ => null,
            TimeProvider.System
        );
        var dcron = global::Dcron.Cli.CommandLine.BuildRootCommand(terminal);
        var dcrond = new NodeSyntax(new Dictionary<string, string>(), TimeProvider.System).Root;
        return string.Join(
            '\n',
            [
                Introduction,
                .. RenderSections(dcron, "dcron", FindSharedRows(dcron)),
                .. RenderSections(dcrond, "dcrond", FindSharedRows(dcrond)),
            ]
        );
    }

    // Commands refer to these rows by the option's name, so a name has at most one.
    private static List<string> FindSharedRows(Command program) =>
        [
            .. program
                .Options.Concat(
                    GetAllOptions(program)
                        .GroupBy(RenderRow)
                        .Where(uses => uses.Count() >= MinUsesOfSharedOption)
                        .Select(uses => uses.First())
                )
                .Where(option => !option.Hidden)
                .DistinctBy(option => option.Name)
                .Select(RenderRow),
        ];

    private static IEnumerable<Option> GetAllOptions(Command command) =>
        command.Options.Concat(command.Subcommands.Where(inner => !inner.Hidden).SelectMany(GetAllOptions));

    /// <param name="sharedRows">The option rows in the program's own section, which a subcommand only refers to.</param>
    private static List<string> RenderSections(Command command, string path, List<string> sharedRows)
    {
        var options = command.Options.Where(option => !option.Hidden).ToList();
        var repeated = options.FindAll(option => command is not RootCommand && sharedRows.Contains(RenderRow(option)));
        List<string> lines = [$"{(command is RootCommand ? "##" : "###")} {path}", ""];
        // Indented lines are aligned columns, which only a fenced code block preserves.
        var isFormatted = command.Description?.Contains("\n  ", StringComparison.Ordinal) == true;
        lines.AddRange(
            isFormatted ? ["```text", command.Description!, "```", ""] : [Markdown.Text(command.Description), ""]
        );
        if (command.Aliases.Count > 0)
            lines.AddRange([
                $"Alias: {string.Join(", ", command.Aliases.Order(StringComparer.Ordinal).Select(Markdown.Code))}",
                "",
            ]);
        if (command is Verb verb)
            lines.AddRange(["```sh", verb.Example, "```", ""]);
        lines.AddRange(
            Markdown.Table(
                ["Argument or option", "Description"],
                [
                    .. command.Arguments.Where(argument => !argument.Hidden).Select(RenderRow),
                    .. options.Except(repeated).Select(RenderRow),
                ]
            )
        );
        if (repeated.Count > 0)
        {
            var names = string.Join(", ", repeated.Select(option => Markdown.Code(option.Name)));
            var program = path.Split(' ')[0];
            lines.AddRange([$"[Shared options](#{program}): {names}", ""]);
        }

        if (command is RootCommand && sharedRows.Except(options.Select(RenderRow)).ToList() is [_, ..] others)
            lines.AddRange([
                "These options apply only to the commands that list them:",
                "",
                .. Markdown.Table(["Option", "Description"], [.. others]),
            ]);
        lines.AddRange(
            command
                .Subcommands.Where(inner => !inner.Hidden)
                .SelectMany(inner => RenderSections(inner, $"{path} {inner.Name}", sharedRows))
        );
        return lines;
    }

    private static string RenderRow(Argument argument)
    {
        var name = argument.Arity.MaximumNumberOfValues > 1 ? argument.Name + "..." : argument.Name;
        return Markdown.Row(
            Markdown.Code(argument.Arity.MinimumNumberOfValues == 0 ? $"[{name}]" : name),
            Markdown.Text(argument.Description)
        );
    }

    private static string RenderRow(Option option)
    {
        var names = string.Join(
            ", ",
            option.Aliases.Where(alias => alias.StartsWith('-')).Order(StringComparer.Ordinal).Append(option.Name)
        );
        var isSwitch = option.Arity.MaximumNumberOfValues == 0 || option is Option<bool> or Option<bool?>;
        var value = isSwitch ? "" : " " + (option.HelpName ?? option.Name.TrimStart('-').ToUpperInvariant());
        var defaultValue =
            !isSwitch && option.HasDefaultValue && option.GetDefaultValue() is (string or ValueType) and var given
                ? $"{given}"
                : "";
        var notes =
            (option.Required ? " (required)" : "")
            + (defaultValue.Length > 0 ? $" (default: {Markdown.Code(defaultValue)})" : "");
        return Markdown.Row(Markdown.Code(names + value), Markdown.Text(option.Description) + notes);
    }
}
