using System.Diagnostics;
using System.Text.Json;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Tests.Workload;

public sealed class CommandSpec
{
    [Theory]
    [InlineData(nameof(ExitBehavior.Succeeds), 1)]
    [InlineData(nameof(ExitBehavior.Fails), 2)]
    [InlineData(nameof(ExitBehavior.FailsFirst), 1)]
    [InlineData(nameof(ExitBehavior.FailsFirst), 2)]
    [InlineData(nameof(ExitBehavior.FailsOften), 1)]
    public async Task The_checker_predicts_the_exit_code_and_the_output(string ending, int attempt)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The command reads /proc.");
        var ledger = new Ledger(Directory.CreateTempSubdirectory("dcron-ledger-").FullName);
        var job = new ChaosJob { Name = "j", ExitBehavior = Enum.Parse<ExitBehavior>(ending) };
        var command = JsonSerializer
            .SerializeToElement(job.ToDocument(ledger.DirectoryPath))
            .GetProperty("work")
            .GetProperty("command")
            .GetString()!;

        using var shell = Process.Start(
            new ProcessStartInfo("/bin/sh", ["-c", command])
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
                Environment =
                {
                    ["DCRON_EXECUTION_ID"] = "j.20261124T080000Z",
                    ["DCRON_NODE"] = "a",
                    ["DCRON_ATTEMPT"] = $"{attempt}",
                    ["CHAOS_EDITION"] = "1",
                    ["CHAOS_LEDGER"] = ledger.DirectoryPath,
                },
            }
        )!;
        var output = await shell.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await shell.WaitForExitAsync(TestContext.Current.CancellationToken);
        var start = ledger.Read().Single(line => line.IsStart);
        Directory.Delete(ledger.DirectoryPath, recursive: true);

        var (first, last) = ChaosJob.GetExpectedOutput(start);
        Assert.Equal((job.GetExpectedExitCode(start), first + last), (shell.ExitCode, output));
    }
}
