using System.Diagnostics;

namespace Dcron.Cli.Tests;

public sealed class CompletionSpec
{
    [Theory]
    [InlineData("dcron job sh", "show")]
    [InlineData("dcron job show ni", "nightly")]
    [InlineData("dcron --output y", "yaml")]
    public async Task Suggests_commands_values_and_the_names_of_jobs(string line, string word)
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (200, """{"items":[{"name":"nightly"},{"name":"tick"}],"next":null}""")
        );

        var run = await server.RunAsync($"[suggest:{line.Length}]", line);

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        Assert.Contains(word, run.Out.Split('\n'));
    }

    [Fact]
    public async Task Completion_prints_no_error_without_a_server()
    {
        var run = await CliRun.RunAsync(["[suggest:15]", "dcron job show "], endpointVariable: "http://127.0.0.1:1");

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
    }

    [Theory]
    [InlineData("zsh", "compdef _dcron dcron")]
    [InlineData("zsh", "[[ ${funcstack[1]} != _dcron ]] || _dcron")]
    [InlineData("fish", "complete -c dcron")]
    [InlineData("powershell", "Register-ArgumentCompleter -Native -CommandName dcron")]
    public async Task Prints_a_script_for_each_shell(string shell, string line) =>
        Assert.Contains(line, (await CliRun.RunAsync(["completion", shell])).Out);

    [Fact]
    public async Task Tab_completion_works_in_a_real_bash_shell()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs bash");
        var script = (await CliRun.RunAsync(["completion", "bash"])).Out;
        const string test = """
            dcron() { [ "$1" = "[suggest:12]" ] && [ "$2" = "dcron job sh" ] && printf 'show\nunpause\nshare\n'; }
            COMP_LINE='dcron job sh' COMP_POINT=12 COMP_WORDS=(dcron job sh) COMP_CWORD=2
            _dcron
            echo "${COMPREPLY[*]}"
            """;
        using var bash = Process.Start(
            new ProcessStartInfo("bash", ["--norc", "-c", script + test])
            {
                RedirectStandardOutput = true,
                UseShellExecute = false,
            }
        )!;

        Assert.Equal("show share\n", await bash.StandardOutput.ReadToEndAsync());
        await bash.WaitForExitAsync();
    }
}
