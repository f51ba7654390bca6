using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Output;
using Dcron.Runners.Platform;

namespace Dcron.Runners;

/// <summary>
/// Runs a shell that does nothing while a node joins, if its rules allow that; nothing records it. The first launch of a process loads and
/// compiles code for a tenth of a second, by which the first job after each restart would be late.
/// </summary>
public static class LaunchWarmUp
{
    public static async Task<RunEnd> RunAsync(RunnerSet runners, string node, int outputLimit, TimeProvider clock)
    {
        var now = clock.Now();
        var id = new AttemptId(new ExecutionId(JobId.Of("warm-up"), now, ""), node, 1);
        var work = new ShellWork { Command = "exit 0" };
        var ledger = new ExecutorLedger();
        ledger.Arm(new ArmedAttempt(id, now, Trigger.Manual, 1, work, null, JobDefinition.DefaultKillGrace, new HistoryPolicy(0, null)));
        var attempt = ledger.TakeNext(now)!.Value.Attempt;
        var run = new Run(attempt, node, new OutputBuffer(outputLimit), clock, pid => ProcessIdentity.Of(pid));
        return await runners.RunAsync(run, CancellationToken.None);
    }
}
