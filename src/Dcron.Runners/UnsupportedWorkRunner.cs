using Dcron.Runners.Attempts;

namespace Dcron.Runners;

/// <summary>Fails every attempt, with a reason, for a work type that only another scheduler product supports.</summary>
public sealed class UnsupportedWorkRunner : IWorkRunner
{
    public string Kind => ForeignWork.KindName;

    public ValueTask<RunEnd> RunAsync(Run run, CancellationToken stop)
    {
        var work = (ForeignWork)run.Attempt.Work;
        return new(
            RunEnd.Failed(
                work.Reason.Length > 0
                    ? work.Reason
                    : $"executor '{work.Executor}' is not present: Dcron runs shell and http"
            )
        );
    }
}
