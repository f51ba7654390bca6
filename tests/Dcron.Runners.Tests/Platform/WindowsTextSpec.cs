using System.Diagnostics;
using System.Text;
using Dcron.Core.Work;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell;
using Dcron.Runners.Shell.Windows;

namespace Dcron.Runners.Tests.Platform;

/// <summary>Tests the text handling of Windows command lines and output. Dcron.System.Tests covers real processes.</summary>
public sealed class WindowsTextSpec
{
    [Fact]
    public async Task Quotes_arguments_so_that_they_come_back_as_they_were()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "printf");
        string[] parts = ["", "a", " ", "\"", "\\", "\t"];
        string[] arguments = [.. from a in parts from b in parts from c in parts from d in parts select a + b + c + d];

        // Even on Unix, .NET splits a command line by the Windows rules.
        var start = new ProcessStartInfo("printf", WindowsArguments.Join(["%s|", .. arguments])) { RedirectStandardOutput = true, UseShellExecute = false };
        using var printf = Process.Start(start)!;

        Assert.Equal(arguments, (await printf.StandardOutput.ReadToEndAsync()).Split('|')[..^1]);
    }

    [Fact]
    public void Does_not_let_cmd_work_in_another_folder_than_the_job_names()
    {
        var launch = new Launch("tidy.cmd", [], null, @"\\files\share", new Dictionary<string, string>(), null);

        Assert.Contains("pushd", Assert.Throws<CannotStartException>(() => WindowsCommand.LineOf(launch)).Message);
        Assert.Equal("tidy.exe", WindowsCommand.LineOf(launch with { Program = "tidy.exe" }).Program);
    }

    [Theory]
    [InlineData("cmd.exe")]
    [InlineData("PowerShell.exe")]
    [InlineData("pwsh.exe")]
    public void Gives_no_arguments_to_a_shell_that_would_run_them(string shell) =>
        Assert.Throws<CannotStartException>(() => WindowsCommand.RawArgumentsOf(shell, "report", hasArguments: true, Runs.Node));

    [Theory]
    [InlineData("ibm850", "Grüße, Fuß")]
    [InlineData("shift_jis", "給与計算")]
    public void Reads_lines_in_the_code_page_between_lines_of_UTF8_however_they_are_cut(string name, string line)
    {
        var codePage = TextEncodings.Find(name)!;
        byte[] written = [.. codePage.GetBytes(line + "\r\n"), .. "✓ 😀\n"u8, .. codePage.GetBytes(line)];

        for (var size = 1; size <= written.Length; size++)
        {
            var text = new ConsoleText(codePage);
            byte[] read = [.. written.Chunk(size).SelectMany(piece => text.Read(piece, isLast: false)).ToArray(), .. text.Read([], isLast: true)];
            Assert.Equal($"{line}\r\n✓ 😀\n{line}", Encoding.UTF8.GetString(read));
        }
    }
}
