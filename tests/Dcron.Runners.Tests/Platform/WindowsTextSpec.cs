using System.Diagnostics;
using System.Text;
using Dcron.Core.Work;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell;
using Dcron.Runners.Shell.Windows;

namespace Dcron.Runners.Tests.Platform;

/// <summary>Tests the text handling of Windows command lines and output. Dcron.System.Tests covers real
/// processes.</summary>
public sealed class WindowsTextSpec
{
    [Fact]
    public async Task Quoted_arguments_round_trip()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "printf");
        string[] parts = ["", "a", " ", "\"", "\\", "\t"];
        string[] arguments = [.. from a in parts from b in parts from c in parts from d in parts select a + b + c + d];

        // Even on Unix, .NET splits a command line by the Windows rules.
        var start = new ProcessStartInfo("printf", WindowsArguments.Join(["%s|", .. arguments]))
        {
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        using var printf = Process.Start(start)!;

        Assert.Equal(arguments, (await printf.StandardOutput.ReadToEndAsync()).Split('|')[..^1]);
    }

    [Fact]
    public void Rejects_a_UNC_working_directory_for_cmd()
    {
        var launch = new Launch("tidy.cmd", [], null, @"\\files\share", new Dictionary<string, string>(), null);

        Assert.Contains(
            "pushd",
            Assert.Throws<CannotStartException>(() => WindowsCommand.BuildCommandLine(launch)).Message
        );
        Assert.Equal("tidy.exe", WindowsCommand.BuildCommandLine(launch with { Program = "tidy.exe" }).Program);
    }

    [Theory]
    [InlineData("cmd.exe")]
    [InlineData("PowerShell.exe")]
    [InlineData("pwsh.exe")]
    public void Rejects_arguments_for_a_shell_that_would_execute_them(string shell) =>
        Assert.Throws<CannotStartException>(() =>
            WindowsCommand.GetRawShellArguments(shell, "report", hasArguments: true, Runs.Node)
        );

    [Theory]
    [InlineData("ibm850", "Grüße, Fuß")]
    [InlineData("shift_jis", "給与計算")]
    public void Decodes_mixed_code_page_and_UTF8_lines_for_any_chunking(string name, string line)
    {
        var codePage = TextEncodings.Find(name)!;
        byte[] written = [.. codePage.GetBytes(line + "\r\n"), .. "✓ 😀\n"u8, .. codePage.GetBytes(line)];

        for (var size = 1; size <= written.Length; size++)
        {
            var text = new ConsoleOutputDecoder(codePage);
            byte[] read =
            [
                .. written.Chunk(size).SelectMany(piece => text.ConvertToUtf8(piece, isLast: false)).ToArray(),
                .. text.ConvertToUtf8([], isLast: true),
            ];
            Assert.Equal($"{line}\r\n✓ 😀\n{line}", Encoding.UTF8.GetString(read));
        }
    }
}
