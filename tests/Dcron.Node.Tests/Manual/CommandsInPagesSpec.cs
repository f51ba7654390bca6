using System.CommandLine;
using System.Text.RegularExpressions;
using Dcron.Application.Dkron;
using Dcron.Cli.Output;

namespace Dcron.Node.Tests.Manual;

/// <summary>Checks that the commands in the documentation are accepted by the programs they name.</summary>
public sealed partial class CommandsInPagesSpec
{
    private static readonly Terminal NullTerminal = new(
        () => Stream.Null,
        TextWriter.Null,
        TextWriter.Null,
        false,
        false,
        _ => null,
        TimeProvider.System
    );
    private static readonly RootCommand Dcron = global::Dcron.Cli.CommandLine.BuildRootCommand(NullTerminal);

    // Response files are disabled as in the CLI, so that "@daily" is read as a schedule.
    private static readonly ParserConfiguration Parsing = new() { ResponseFileTokenReplacer = null };

    [Fact]
    public void Every_dcron_command_in_an_example_parses()
    {
        var calls = (
            from page in Page.All
            from block in page.Blocks
            from Match call in CommandInExample().Matches(block.Text.Replace("\\\n", " ", StringComparison.Ordinal))
            select (Page: page, Words: ShellWords.Split(call.Groups["call"].Value, out _))
        ).ToList();

        Assert.True(calls.Count > 20, $"Only {calls.Count} calls were found.");
        Page.AssertNone(
            from call in calls
            from error in Dcron.Parse([.. call.Words], Parsing).Errors
            select $"{call.Page}: dcron {string.Join(' ', call.Words)}: {error.Message}"
        );
    }

    /// <summary>Checks names only, because inline commands may omit required arguments or use placeholders such as
    /// NAME.</summary>
    [Fact]
    public void Every_dcron_command_and_option_in_the_text_exists() =>
        Page.AssertNone(
            from page in Page.All
            from code in page.CodeSpans
            from call in code.Split(" | ")
            where
                InlineCommand().IsMatch(call)
                && call != "dcron help all"
                && !CommandAndOptionsExist(call.Split(" -- ")[0].Split(' ')[1..])
            select $"{page}: {code}"
        );

    [Fact]
    public void Every_documented_build_verb_exists()
    {
        var verbs = BuildVerb()
            .Match(File.ReadAllText(Repository.PathOf("build.sh")))
            .Groups["verbs"]
            .Value.Split(" | ");

        Assert.Contains("run", verbs);
        Page.AssertNone(
            from page in Page.All
            from Match call in BuildCall().Matches(page.Text)
            where !verbs.Contains(call.Groups["verb"].Value)
            select $"{page}: {call.Value}"
        );
    }

    private static bool CommandAndOptionsExist(string[] words)
    {
        Command command = Dcron;
        var options = Dcron.Options.ToList();
        var place = 0;
        while (
            place < words.Length && command.Subcommands.FirstOrDefault(each => each.Name == words[place]) is { } next
        )
        {
            command = next;
            place = place + 1;
            options.AddRange(next.Options);
        }

        // A command group may stand alone, but must not be followed by an unknown subcommand.
        if (place < words.Length && command.Subcommands.Count > 0 && !words[place].StartsWith('-'))
            return false;
        return OptionName()
            .Matches(string.Join(' ', words))
            .Select(name => name.Value)
            .All(name => options.Any(option => option.Name == name || option.Aliases.Contains(name)));
    }

    private const RegexOptions Options = RegexOptions.ExplicitCapture;

    // Matches a call at the start of a line, after another command or after a prompt, up to a comment or the end of the
    // line.
    private const string CallPattern =
        @"(?<=^\$ |^|[|&(]\s*|[A-Z]+=\S+ |dcron/)dcron (?!is ready)"
        + @"(?=(?<call>([^\n'""#)$]|'[^']*'|""[^""]*""|\$\([^)]*\)|\$|(?<! )#)+))";

    [GeneratedRegex(CallPattern, Options | RegexOptions.Multiline, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex CommandInExample();

    [GeneratedRegex("^dcron (?!is ready)", Options, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex InlineCommand();

    [GeneratedRegex(@"(?<= |\[|^)--?[a-z][a-z-]*", Options, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex OptionName();

    [GeneratedRegex(
        @"^  (?<verbs>run \|[^)]*)\) ""do_\$verb""",
        Options | RegexOptions.Multiline,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex BuildVerb();

    [GeneratedRegex(@"\./build\.sh (?<verb>[a-z]+)", Options, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex BuildCall();
}
