using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Output;

namespace Dcron.Runners.Tests;

internal static class Runs
{
    public const string Node = "n1";

    public static Run Create(
        WorkSpec work,
        TimeSpan? killGrace = null,
        Trigger trigger = Trigger.Schedule,
        int outputCapacity = OutputBuffer.DefaultCapacity
    )
    {
        var execution = ExecutionId.Scheduled(
            JobId.Parse("backup"),
            new DateTimeOffset(2026, 11, 24, 7, 0, 0, TimeSpan.Zero)
        );
        var attempt = new ArmedAttempt(
            new AttemptId(execution, Node, 2),
            execution.Due,
            trigger,
            1,
            work,
            null,
            killGrace ?? TimeSpan.FromSeconds(10),
            HistoryPolicy.Default
        );
        return new Run(attempt, Node, new OutputBuffer(outputCapacity), TimeProvider.System);
    }

    /// <summary>Runs the attempt and returns its result, or throws on timeout.</summary>
    public static Task<RunEnd> RunToEndAsync(IWorkRunner runner, Run run, CancellationToken stop = default) =>
        runner.RunAsync(run, stop).AsTask().WaitAsync(Patience, TimeProvider.System);

    public static Task Until(Func<bool> condition, string what) => Testing.Until.TrueAsync(what, condition);
}
