namespace Dcron.Cli.Tests;

public sealed class NoCommandSpec
{
    [Fact]
    public async Task Prints_the_help_on_a_terminal() =>
        Assert.Equal(
            await CliRun.RunAsync(["--help"]),
            await CliRun.RunAsync([], change: terminal => terminal with { OutIsTerminal = true })
        );

    [Fact]
    public async Task Is_a_usage_error_in_a_script() => Assert.Equal(2, (await CliRun.RunAsync([])).ExitCode);
}
