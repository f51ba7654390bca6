using Dcron.Cli.Output;

namespace Dcron.Cli.Tests;

public sealed class ConsentSpec
{
    private static readonly Func<Terminal, Terminal> Interactive = terminal => terminal with { CanPrompt = true };

    [Theory]
    [InlineData("y\n", 0)]
    [InlineData("YES\n", 0)]
    [InlineData("\n", 1)]
    [InlineData("no\n", 1)]
    [InlineData("", 1)]
    public async Task Prompts_for_confirmation_before_deleting_in_an_interactive_terminal(string answer, int exitCode)
    {
        await using var server = await FakeServer.StartAsync(_ => (200, "{}"));

        var run = await server.RunAsync(answer, ["job", "delete", "a", "b"], Interactive);

        Assert.StartsWith("Delete 2 jobs: a, b? [y/N]", run.Error);
        Assert.Equal((exitCode, exitCode == 0 ? 2 : 0), (run.ExitCode, server.Requests.Count));
    }

    [Theory]
    [InlineData("job delete a")]
    [InlineData("calendar delete a")]
    [InlineData("execution kill a.20261124T030000Z")]
    public async Task Skips_confirmation_with_the_yes_option_or_when_a_script_names_the_target(string call)
    {
        await using var server = await FakeServer.StartAsync(_ => (200, "{}"));

        var person = await server.RunAsync("", [.. call.Split(' '), "--yes"], Interactive);
        var script = await server.RunAsync(call.Split(' '));

        Assert.Equal((0, "", 0, ""), (person.ExitCode, person.Error, script.ExitCode, script.Error));
    }
}
