using System.Collections.Concurrent;
using Dcron.Core.Work;
using Dcron.Runners;
using Dcron.Runners.Attempts;

namespace Dcron.Benchmarks;

/// <summary>Records each start instead of spawning a process. A command succeeds, unless it is named here.</summary>
internal sealed class SimulatedShell : IWorkRunner
{
    public const string FailsOnOnePercent = "fail-on-one-percent";
    public const string FailsFirstAttempt = "fail-first-attempt";

    private static readonly string Output = new('.', 100);

    public string Kind => "shell";

    public ConcurrentQueue<SimulatedStart> Starts { get; } = new();

    public ValueTask<RunEnd> RunAsync(Run run, CancellationToken stop)
    {
        var id = run.Attempt.Id;
        Starts.Enqueue(new(id.Execution.Job.Value, id.Execution.Due.ToUnixTimeSeconds(), run.NodeName));
        var fails = ((ShellWork)run.Attempt.Work).Command switch
        {
            FailsOnOnePercent => run.NodeName.EndsWith("07", StringComparison.Ordinal),
            FailsFirstAttempt => id.Number == 1,
            _ => false,
        };
        run.Output.Append(fails ? "error: No space left on device\n" : Output);
        return new(fails ? RunEnd.Failed("exit code 1", 1) : RunEnd.Succeeded(0));
    }
}

internal sealed record SimulatedStart(string Job, long DueUnixSeconds, string Node);
