using System.CommandLine;
using Dcron.Application.Dkron;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;

namespace Dcron.Cli.Tests;

/// <summary>Checks that apply to every CLI command.</summary>
public sealed class EveryCommandSpec
{
    private static readonly RootCommand Root = Dcron.Cli.CommandLine.BuildRootCommand(
        new Terminal(() => Stream.Null, TextWriter.Null, TextWriter.Null, false, false, _ => null, TimeProvider.System)
    );

    public static TheoryData<string> Verbs =>
        [.. SelfAndDescendants(Root, "dcron").Where(each => each.Command is Verb).Select(each => each.Path)];

    [Fact]
    public void Every_command_option_and_argument_has_a_description()
    {
        foreach (var (path, command) in SelfAndDescendants(Root, "dcron"))
        {
            Assert.True(
                command.Description is { Length: > 10 } description && description.EndsWith('.'),
                $"{path} has no description that is a sentence."
            );
            foreach (var symbol in command.Options.Cast<Symbol>().Concat(command.Arguments))
                Assert.False(
                    string.IsNullOrWhiteSpace(symbol.Description),
                    $"{path}: {symbol.Name} has no description."
                );
        }
    }

    [Theory]
    [MemberData(nameof(Verbs))]
    public async Task Help_of_each_command_shows_a_valid_example(string path)
    {
        var run = await CliRun.RunAsync([.. path.Split(' ')[1..], "--help"]);

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        var example = run.Out.Split("Example:\n")[1].Trim();
        // The example of a legacy alias uses the current command name.
        Assert.Contains(
            path.Replace("job why", "why", StringComparison.Ordinal)[5..],
            example,
            StringComparison.Ordinal
        );
        var words = ShellWords.Split(example[example.IndexOf("dcron", StringComparison.Ordinal)..], out _);
        Assert.Empty(Root.Parse([.. words[1..]]).Errors);
    }

    [Fact]
    public async Task Top_level_help_fits_one_screen_and_names_only_real_commands()
    {
        var lines = (await CliRun.RunAsync(["--help"])).Out.TrimEnd().Split('\n');

        Assert.InRange(lines.Length, 20, 39);
        Assert.All(lines, line => Assert.InRange(line.Length, 0, 80));
        var indented = lines.Where(line => line.StartsWith("  ", StringComparison.Ordinal));
        foreach (var words in indented.Select(line => ShellWords.Split(line.Replace("'s ", " "), out _)))
            Assert.True(
                words[0] == "dcron"
                    ? Root.Parse([.. words[1..]]).Errors.Count == 0
                    : Root.Subcommands.Any(one => one.Name == words[0]),
                words[0]
            );
    }

    [Fact]
    public async Task Help_all_lists_every_command()
    {
        var listed = (await CliRun.RunAsync(["help", "all"])).Out;

        var commands = SelfAndDescendants(Root, "dcron")
            .Skip(1)
            .Where(one => one.Command.Parents.All(parent => !parent.Hidden));
        Assert.All(commands, one => Assert.Contains($"  {one.Path} ", listed));
    }

    [Theory]
    [InlineData("night", "report")]
    [InlineData("change undo", "bulk undo")]
    [InlineData("job why a", "why a")]
    [InlineData("silence list", "alert silence list")]
    [InlineData("channel test a", "alert channel test a")]
    public void A_legacy_alias_accepts_the_same_options_as_the_current_command(string released, string current)
    {
        var before = Root.Parse(released);
        var now = Root.Parse(current);

        Assert.Empty(before.Errors.Concat(now.Errors));
        Assert.Equal(NamesOf(before), NamesOf(now));

        static IEnumerable<string> NamesOf(ParseResult parsed) =>
            parsed.CommandResult.Command.Options.SelectMany(one => one.Aliases.Append(one.Name));
    }

    private static IEnumerable<(string Path, Command Command)> SelfAndDescendants(Command command, string path) =>
        command
            .Subcommands.SelectMany(each => SelfAndDescendants(each, $"{path} {each.Name}"))
            .Prepend((path, command));
}
