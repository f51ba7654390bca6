using Dcron.Core.Definitions;
using Dcron.Core.Executor;
using Dcron.Runners.Attempts;
using Dcron.Runners.Output;
using Dcron.Runners.Platform;

namespace Dcron.Runners;

/// <summary>Runs an unrecorded no-op shell command while the node joins, if its policy allows. A process's first launch
/// spends about 100 ms loading and compiling code, which would delay the first job after each restart.</summary>
public static class LaunchWarmUp
{
    public static async Task<RunEnd> RunAsync(RunnerSet runners, string node, int outputLimit, TimeProvider clock)
    {
        var now = clock.Now();
        var id = new AttemptId(new ExecutionId(JobId.Parse("warm-up"), now, ""), node, 1);
        var work = new ShellWork { Command = "exit 0" };
        var ledger = new ExecutorLedger();
        var history = new HistoryPolicy(0, null);
        ledger.Arm(new ArmedAttempt(id, now, Trigger.Manual, 1, work, null, JobDefinition.DefaultKillGrace, history));
        var attempt = ledger.StartNextDue(now)!.Value.Attempt;
        var run = new Run(attempt, node, new OutputBuffer(outputLimit), clock, pid => ProcessIdentity.Find(pid));
        return await runners.RunAsync(run, CancellationToken.None);
    }
}
