using System.CommandLine;
using Dcron.Application.Dkron;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;

namespace Dcron.Cli.Tests;

/// <summary>Walks all commands there are.</summary>
public sealed class EveryCommandSpec
{
    private static readonly RootCommand Root = Dcron.Cli.CommandLine.Build(new Terminal(() => Stream.Null, TextWriter.Null, TextWriter.Null, false, false, _ => null, TimeProvider.System));

    public static TheoryData<string> Verbs => [.. All(Root, "dcron").Where(each => each.Command is Verb).Select(each => each.Path)];

    [Fact]
    public void Says_what_it_is_as_do_its_options_and_arguments()
    {
        foreach (var (path, command) in All(Root, "dcron"))
        {
            Assert.True(command.Description is { Length: > 10 } description && description.EndsWith('.'), $"{path} has no description that is a sentence.");
            foreach (var symbol in command.Options.Cast<Symbol>().Concat(command.Arguments)) Assert.False(string.IsNullOrWhiteSpace(symbol.Description), $"{path}: {symbol.Name} has no description.");
        }
    }

    [Theory]
    [MemberData(nameof(Verbs))]
    public async Task Helps_with_an_example_of_itself_that_is_a_good_call(string path)
    {
        var run = await CliRun.OfAsync([.. path.Split(' ')[1..], "--help"]);

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        var example = run.Out.Split("Example:\n")[1].Trim();
        Assert.Contains(path, example, StringComparison.Ordinal);
        var words = ShellWords.Split(example[example.IndexOf("dcron", StringComparison.Ordinal)..], out _);
        Assert.Empty(Root.Parse([.. words[1..]]).Errors);
    }

    private static IEnumerable<(string Path, Command Command)> All(Command command, string path) =>
        command.Subcommands.SelectMany(each => All(each, $"{path} {each.Name}")).Prepend((path, command));
}
