using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Shell;

namespace Dcron.Runners.Tests.Shell;

public sealed class ShellExitCodesSpec
{
    public ShellExitCodesSpec() => Assert.SkipWhen(OperatingSystem.IsWindows(), "commands of Unix");

    [Theory]
    [InlineData("exit 0", Outcome.Succeeded, 0, "")]
    [InlineData("exit 24", Outcome.Succeeded, 24, "")]
    [InlineData("echo no match; exit 1", Outcome.Succeeded, 1, "")]
    [InlineData("exit 23", Outcome.Failed, 23, "exit code 23")]
    [InlineData("kill -TERM $$", Outcome.Failed, null, "killed by SIGTERM")]
    [InlineData("echo 'dcron-run-as: ulimit failed'; exit 1", Outcome.Failed, 1, "exit code 1")]
    public async Task A_listed_exit_code_counts_as_success_and_is_still_reported(
        string command,
        Outcome outcome,
        int? code,
        string reason
    )
    {
        var run = Runs.Create(new ShellWork { Command = command, SuccessExitCodes = [1, 15, 24, 143] });

        Assert.Equal(new RunEnd(outcome, code, reason), await Runs.RunToEndAsync(new ShellRunner(), run));
    }

    [Fact]
    public async Task A_listed_exit_code_after_a_stop_is_a_failure()
    {
        using var stop = new CancellationTokenSource();
        var run = Runs.Create(
            new ShellWork
            {
                Command = "trap 'exit 24' TERM; echo ready; while :; do sleep 0.01; done",
                SuccessExitCodes = [24],
            }
        );
        var ending = new ShellRunner().RunAsync(run, stop.Token).AsTask();
        await Until.TrueAsync("the trap is set", () => run.Output.BytesWritten > 0);

        await stop.CancelAsync();

        Assert.Equal(RunEnd.Failed("exit code 24 when it was stopped", 24), await ending);
    }
}
