using Dcron.Runners.Output;
using Dcron.Runners.Secrets;

namespace Dcron.Runners.Attempts;

/// <summary>Performs one kind of work and reports its result. It is unaware of terms, timers and timeouts.</summary>
public interface IWorkRunner
{
    /// <summary>The <see cref="Dcron.Core.Work.WorkSpec.Kind"/> it runs.</summary>
    string Kind { get; }

    /// <summary>
    /// Performs the work and completes when it has ended. A failure, including a failure to start, is returned as a
    /// result and not thrown.
    /// </summary>
    /// <param name="stop">Requests a stop, for a timeout, a kill or a node shutdown. The task completes only after the
    /// work has ended. The caller decides between TimedOut and Cancelled. A Succeeded result means that the work
    /// finished before the request.</param>
    ValueTask<RunEnd> RunAsync(Run run, CancellationToken stop);
}

/// <summary>The context in which a runner performs one attempt.</summary>
/// <param name="NodeName">Name of the node it runs on.</param>
/// <param name="Output">Receives the output while the work runs.</param>
/// <param name="OnProcessStarted">Optional callback for the process id, if the process could outlive the node.</param>
public sealed record Run(
    ArmedAttempt Attempt,
    string NodeName,
    OutputBuffer Output,
    TimeProvider Clock,
    Action<int>? OnProcessStarted = null
)
{
    /// <summary>Canceled when the node cannot wait any longer. Work that is stopping is then killed, regardless of its
    /// grace period.</summary>
    public CancellationToken KillToken { get; init; }

    /// <summary>Optional callback for the resource usage, called before the result is returned.</summary>
    public Action<ResourceUsage>? OnResourceUsage { get; init; }

    /// <summary>The W3C Trace Context traceparent of the work, or null if tracing is off.</summary>
    public string? TraceParent { get; init; }

    /// <summary>Read when a stop is requested. A shim records the reason, since the node may be gone when the command
    /// ends.</summary>
    public Func<StopReason?>? GetStopReason { get; init; }

    /// <summary>Null if the node's next process will not adopt the command.</summary>
    public AdoptionInfo? AdoptionInfo { get; init; }

    /// <summary>Null unless the work is a line of a watched crontab.</summary>
    public CronLaunch? CronLaunch { get; init; }

    internal NodeRules Rules { get; init; } = NodeRules.Default;

    /// <summary>The work before secret substitution, or null if it equals that of <see cref="Attempt"/>.</summary>
    internal WorkSpec? UnresolvedWork { get; init; }

    internal Masking? Masking { get; init; }

    /// <summary>Files for a runner that streams its output. For other runners, the files are written after the work
    /// ends.</summary>
    internal IReadOnlyList<OutputFile> OutputFiles { get; init; } = [];
}

/// <summary>The result of the work, as reported by its runner.</summary>
/// <param name="Outcome">Succeeded or Failed. Only a shim, which knows why it stopped a command, reports other
/// outcomes.</param>
/// <param name="ExitCode">The process exit code or HTTP status code, or null if there is none.</param>
/// <param name="Reason">One sentence for the user. Empty for an ordinary success.</param>
public readonly record struct RunEnd(Outcome Outcome, int? ExitCode, string Reason)
{
    /// <summary>When the work ended, or null if it has just ended.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Results for the output files that a shim wrote, or null if no shim wrote any. A file has no entry if
    /// its shim died.</summary>
    public IReadOnlyList<OutputFileResult>? OutputFileResults { get; init; }

    public static RunEnd Succeeded(int? exitCode = null) => new(Outcome.Succeeded, exitCode, "");

    public static RunEnd Failed(string reason, int? exitCode = null) => new(Outcome.Failed, exitCode, reason);
}
