using System.Diagnostics;

namespace Dcron.Actors.Telemetry;

/// <summary>Emits one trace per execution on the activity source <see cref="ActivitySourceName"/>. The trace IDs and
/// the sampling decision derive from the execution ID, so all nodes and terms agree on them without sending or storing
/// anything. A span is created after it has ended.</summary>
/// <param name="clusterName">Separates the traces of clusters that have the same jobs.</param>
/// <param name="samplingRatio">The fraction of executions to sample, from 0 to 1.</param>
public sealed class ExecutionTraces(string clusterName, double samplingRatio)
{
    public const string ActivitySourceName = "Dcron";

    private const int TraceIdBytes = 16,
        SpanIdBytes = 8,
        SamplingHashBits = 56;

    private static readonly ActivitySource Source = new(ActivitySourceName);

    /// <summary>The W3C <c>traceparent</c> that nests a job's own spans under its attempt's <c>run</c> span.</summary>
    internal string GetTraceParent(AttemptId attempt)
    {
        var hash = ComputeIdHash(attempt.Execution.ToString());
        return $"00-{Convert.ToHexStringLower(hash, 0, TraceIdBytes)}-{GetRunSpanId(attempt)}-{(IsSampled(hash) ? "01" : "00")}";
    }

    internal void EmitArmSpan(ArmedAttempt attempt, DateTimeOffset at) =>
        EmitIfSampled(attempt, new TraceSpan("arm", attempt.PlannedAt ?? at, at));

    internal void EmitStartSpan(ArmedAttempt attempt, DateTimeOffset at) =>
        EmitIfSampled(attempt, new TraceSpan("start", attempt.ExpectedStartAt, at));

    /// <summary>Null if the execution is not sampled.</summary>
    internal SampledExecution? GetTraceIfSampled(ExecutionId id)
    {
        var hash = ComputeIdHash(id.ToString());
        if (!IsSampled(hash))
            return null;
        var traceId = ActivityTraceId.CreateFromBytes(hash.AsSpan(0, TraceIdBytes));
        var rootSpanId = ActivitySpanId.CreateFromBytes(hash.AsSpan(TraceIdBytes, SpanIdBytes));
        return new(id, traceId, rootSpanId);
    }

    internal ActivitySpanId GetRunSpanId(AttemptId attempt) =>
        ActivitySpanId.CreateFromBytes(ComputeIdHash(attempt.ToString()).AsSpan(0, SpanIdBytes));

    internal static void Emit(SampledExecution execution, TraceSpan span)
    {
        var parentId = span.Id == execution.RootSpanId ? default : execution.RootSpanId;
        var parent = new ActivityContext(execution.TraceId, parentId, ActivityTraceFlags.Recorded);
        // Clear the current activity, or the root span would become a child of the request that woke this thread.
        Activity.Current = null;
        // Start and end may come from different clocks, so the start may be later than the end.
        var start = span.StartTime < span.EndTime ? span.StartTime : span.EndTime;
        using var activity = Source.StartActivity(span.Name, ActivityKind.Internal, parent, startTime: start);
        if (activity is null)
            return;
        if (span.Id is { } id)
            GetSpanIdField(activity) = id.ToHexString();
        activity
            .SetEndTime(span.EndTime.UtcDateTime)
            .SetTag("dcron.job", execution.Id.Job.Value)
            .SetTag("dcron.execution", execution.Id.ToString())
            .SetTag("dcron.node", span.Attempt?.Node)
            .SetTag("dcron.attempt", span.Attempt?.Number)
            .SetTag("dcron.trigger", span.Trigger?.ToString())
            .SetTag("dcron.outcome", span.Outcome?.ToString())
            .SetTag("dcron.exit_code", span.ExitCode)
            .SetTag("dcron.term", span.Term);
        if (span.Outcome is Outcome.Failed or Outcome.TimedOut or Outcome.Lost)
            activity.SetStatus(ActivityStatusCode.Error, span.Outcome.ToString());
    }

    private void EmitIfSampled(ArmedAttempt attempt, TraceSpan span)
    {
        if (GetTraceIfSampled(attempt.Id.Execution) is { } sampled)
            Emit(sampled, span with { Attempt = attempt.Id });
    }

    private byte[] ComputeIdHash(string id) => SHA256.HashData(Encoding.UTF8.GetBytes($"{clusterName}/{id}"));

    // Uses the low bits of the trace ID, like OpenTelemetry's consistent sampling, so a smaller ratio keeps a subset of
    // a larger one.
    private bool IsSampled(byte[] hash) =>
        (BinaryPrimitives.ReadInt64BigEndian(hash.AsSpan(SpanIdBytes)) & ((1L << SamplingHashBits) - 1))
        >= (long)((1 - samplingRatio) * (1L << SamplingHashBits));

    // .NET has an API to set a trace ID but none to set a span ID. Dcron's span IDs must be predictable, because other
    // spans name them as parents in advance.
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_spanId")]
    private static extern ref string? GetSpanIdField(Activity activity);
}

internal sealed record SampledExecution(ExecutionId Id, ActivityTraceId TraceId, ActivitySpanId RootSpanId);

/// <summary>The data of one span. It deliberately omits the command, URL, output and reason, which may contain
/// secrets.</summary>
internal readonly record struct TraceSpan(string Name, DateTimeOffset StartTime, DateTimeOffset EndTime)
{
    /// <summary>Null for a random ID.</summary>
    public ActivitySpanId? Id { get; init; }

    public AttemptId? Attempt { get; init; }
    public Trigger? Trigger { get; init; }
    public Outcome? Outcome { get; init; }
    public int? ExitCode { get; init; }
    public long? Term { get; init; }
}
