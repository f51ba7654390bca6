using Dcron.Runners.Attempts;

namespace Dcron.Runners;

/// <summary>Succeeds immediately without allocating, so that benchmarks measure only Dcron's overhead.</summary>
public sealed class NoopRunner : IWorkRunner
{
    public string Kind => NoopWork.KindName;

    public ValueTask<RunEnd> RunAsync(Run run, CancellationToken stop) => new(RunEnd.Succeeded());
}
