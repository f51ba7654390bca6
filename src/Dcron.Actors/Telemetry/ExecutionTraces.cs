using System.Buffers.Binary;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Dcron.Core.Executions;

namespace Dcron.Actors.Telemetry;

/// <summary>
/// One trace for each execution, for whoever listens to the source <see cref="Name"/>. Its ids, and whether it is sampled, follow from the execution's
/// id: so all nodes and terms agree on them, and nothing of it travels or is stored. A span is made when it is over.
/// </summary>
/// <param name="cluster">Keeps the traces of clusters with the same jobs apart.</param>
/// <param name="ratio">The part of all executions that is sampled, from 0 to 1.</param>
public sealed class ExecutionTraces(string cluster, double ratio)
{
    public const string Name = "Dcron";

    private const int TraceBytes = 16, SpanBytes = 8, SampledBits = 56;

    private static readonly ActivitySource Source = new(Name);

    /// <summary>What makes the work's own spans children of its span <c>run</c>, as W3C Trace Context writes it.</summary>
    internal string TraceParentOf(AttemptId attempt)
    {
        var hash = HashOf(attempt.Execution.ToString());
        return $"00-{Convert.ToHexStringLower(hash, 0, TraceBytes)}-{RunOf(attempt)}-{(IsSampled(hash) ? "01" : "00")}";
    }

    internal void Armed(ArmedAttempt attempt, DateTimeOffset at) => Tell(attempt, new TraceSpan("arm", attempt.PlannedAt ?? at, at));

    internal void Started(ArmedAttempt attempt, DateTimeOffset at) => Tell(attempt, new TraceSpan("start", attempt.ToStartAt, at));

    /// <summary>Null: it is not sampled.</summary>
    internal SampledExecution? Sample(ExecutionId id)
    {
        var hash = HashOf(id.ToString());
        if (!IsSampled(hash)) return null;
        return new(id, ActivityTraceId.CreateFromBytes(hash.AsSpan(0, TraceBytes)), ActivitySpanId.CreateFromBytes(hash.AsSpan(TraceBytes, SpanBytes)));
    }

    internal ActivitySpanId RunOf(AttemptId attempt) => ActivitySpanId.CreateFromBytes(HashOf(attempt.ToString()).AsSpan(0, SpanBytes));

    internal static void Tell(SampledExecution of, TraceSpan span)
    {
        var parent = new ActivityContext(of.Trace, span.Id == of.Root ? default : of.Root, ActivityTraceFlags.Recorded);
        // Else the root would become a child of the request that has woken this thread.
        Activity.Current = null;
        // The two instants may be of two clocks.
        using var activity = Source.StartActivity(span.Name, ActivityKind.Internal, parent, startTime: span.From < span.To ? span.From : span.To);
        if (activity is null) return;
        if (span.Id is { } id) SpanIdOf(activity) = id.ToHexString();
        activity.SetEndTime(span.To.UtcDateTime)
            .SetTag("dcron.job", of.Id.Job.Value)
            .SetTag("dcron.execution", of.Id.ToString())
            .SetTag("dcron.node", span.Attempt?.Node)
            .SetTag("dcron.attempt", span.Attempt?.Number)
            .SetTag("dcron.trigger", span.Trigger?.ToString())
            .SetTag("dcron.outcome", span.Outcome?.ToString())
            .SetTag("dcron.exit_code", span.ExitCode)
            .SetTag("dcron.term", span.Term);
        if (span.Outcome is Outcome.Failed or Outcome.TimedOut or Outcome.Lost) activity.SetStatus(ActivityStatusCode.Error, span.Outcome.ToString());
    }

    private void Tell(ArmedAttempt attempt, TraceSpan span)
    {
        if (Sample(attempt.Id.Execution) is { } sampled) Tell(sampled, span with { Attempt = attempt.Id });
    }

    private byte[] HashOf(string id) => SHA256.HashData(Encoding.UTF8.GetBytes($"{cluster}/{id}"));

    // By the last bits of the trace's id, as OpenTelemetry's consistent sampling has it: a smaller ratio keeps a part of what a larger one keeps.
    private bool IsSampled(byte[] hash) =>
        (BinaryPrimitives.ReadInt64BigEndian(hash.AsSpan(SpanBytes)) & ((1L << SampledBits) - 1)) >= (long)((1 - ratio) * (1L << SampledBits));

    // .NET lets the id of a trace be chosen, but not that of a span; and others name these spans as their parent before they exist.
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_spanId")]
    private static extern ref string? SpanIdOf(Activity activity);
}

internal sealed record SampledExecution(ExecutionId Id, ActivityTraceId Trace, ActivitySpanId Root);

/// <summary>All that a span can say. It has no place for a command, a URL, output or a reason, which may hold secrets.</summary>
internal readonly record struct TraceSpan(string Name, DateTimeOffset From, DateTimeOffset To)
{
    /// <summary>Null: any.</summary>
    public ActivitySpanId? Id { get; init; }

    public AttemptId? Attempt { get; init; }
    public Trigger? Trigger { get; init; }
    public Outcome? Outcome { get; init; }
    public int? ExitCode { get; init; }
    public long? Term { get; init; }
}
