using Dcron.Core.Executions;
using Dcron.Core.Work;
using Dcron.Runners.Output;
using Dcron.Runners.Secrets;

namespace Dcron.Runners.Attempts;

/// <summary>The code that performs one kind of work. It knows nothing of terms, timers or timeouts: it starts, ends, and says how.</summary>
public interface IWorkRunner
{
    /// <summary>The <see cref="Dcron.Core.Work.WorkSpec.Kind"/> it runs.</summary>
    string Kind { get; }

    /// <summary>
    /// Performs the work and completes when it has ended. A failure of the work, also one to start it, is a result and not an exception.
    /// </summary>
    /// <param name="stop">
    /// Somebody wants it to end: a timeout, a person, a node that stops. The work is ended, and only then does the task complete. Whether
    /// that means TimedOut or Cancelled is for the caller to say. When the result is Succeeded all the same, the work had ended well before
    /// it was told to stop.
    /// </param>
    ValueTask<RunEnd> RunAsync(Run run, CancellationToken stop);
}

/// <summary>One attempt as its runner sees it.</summary>
/// <param name="Node">Name of the node it runs on.</param>
/// <param name="Output">Takes what the work writes, while it runs.</param>
/// <param name="Began">To be told the number of the process, where the work is one that would outlive the node's; null: nobody asks.</param>
public sealed record Run(ArmedAttempt Attempt, string Node, OutputBuffer Output, TimeProvider Clock, Action<int>? Began = null)
{
    /// <summary>The node cannot wait any longer: what was told to stop is killed, whatever time its job grants it.</summary>
    public CancellationToken Kill { get; init; }

    /// <summary>To be told what the work used, before it is said to have ended; null: nobody asks.</summary>
    public Action<ResourceUsage>? Used { get; init; }

    /// <summary>The trace that the work belongs to, as W3C Trace Context writes it; null: the node traces nothing.</summary>
    public string? TraceParent { get; init; }

    /// <summary>Read when a stop is requested. A shim records the reason, since the node may be gone when the command ends.</summary>
    public Func<StopReason?>? StopReason { get; init; }

    /// <summary>Null: no later process of the node will adopt it.</summary>
    public Handover? Handover { get; init; }

    /// <summary>Null: it is not a line of a watched crontab.</summary>
    public CronLaunch? Cron { get; init; }

    internal NodeRules Rules { get; init; } = NodeRules.Default;

    /// <summary>The work before its secrets were filled in; null: that of <see cref="Attempt"/>.</summary>
    internal WorkSpec? UnresolvedWork { get; init; }

    internal Masking? Masking { get; init; }

    /// <summary>For a runner that can stream its output. The files of other work are written when it has ended.</summary>
    internal IReadOnlyList<OutputFile> OutputFiles { get; init; } = [];
}

/// <summary>How work ended as its runner sees it.</summary>
/// <param name="Outcome">Succeeded or Failed. Only a shim, which also knows why it stopped a command, says anything else.</param>
/// <param name="ExitCode">Of the process; the status code for http; null where there was none.</param>
/// <param name="Reason">One sentence for people; empty for a plain success.</param>
public readonly record struct RunEnd(Outcome Outcome, int? ExitCode, string Reason)
{
    /// <summary>Null: just now.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>The files that a shim streamed the output to. One without an entry lost its shim. Null: no shim wrote any.</summary>
    public IReadOnlyList<OutputFileResult>? Files { get; init; }

    public static RunEnd Succeeded(int? exitCode = null) => new(Outcome.Succeeded, exitCode, "");

    public static RunEnd Failed(string reason, int? exitCode = null) => new(Outcome.Failed, exitCode, reason);
}
