using Dcron.Actors.Executor.Starts;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Work;

namespace Dcron.Actors.Executor.Shell;

/// <summary>
/// Runs a shell that does nothing while a node joins, if its rules allow that; nothing records it. The first launch of a process loads and
/// compiles code for a tenth of a second, by which the first job after each restart would be late.
/// </summary>
internal static class LaunchWarmUp
{
    public static async Task<RunEnd> RunAsync(Runners runners, DcronSettings settings, TimeProvider clock)
    {
        var now = clock.Now();
        var id = new AttemptId(new ExecutionId(JobId.Of("warm-up"), now, ""), settings.NodeName, 1);
        var work = new ShellWork { Command = "exit 0" };
        var ledger = new ExecutorLedger();
        ledger.Arm(new ArmedAttempt(id, now, Trigger.Manual, 1, work, null, JobDefinition.DefaultKillGrace, new HistoryPolicy(0, null)));
        var attempt = ledger.TakeNext(now)!.Value.Attempt;
        var run = new Run(attempt, settings.NodeName, new OutputBuffer(settings.OutputLimit), clock, pid => ProcessIdentity.Of(pid));
        return await runners.RunAsync(run, CancellationToken.None);
    }
}
