using System.Diagnostics.Tracing;
using ILogger = Serilog.ILogger;

namespace Dcron.Node.Telemetry;

/// <summary>Logs rate-limited warnings about failed exports, which the library reports only to its event
/// source.</summary>
internal sealed class ExportFailureListener(ILogger log, TimeProvider clock) : EventListener
{
    private const int MaxReasonLength = 400;

    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(10);

    private readonly Lock gate = new();
    private long? lastWarningAt;

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "OpenTelemetry-Exporter-OpenTelemetryProtocol")
            EnableEvents(eventSource, EventLevel.Warning);
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (eventData is not { EventId: > 0, Message: { } message, Payload: { } values })
            return;
        lock (gate)
        {
            if (lastWarningAt is { } last && clock.GetElapsedTime(last) < WarningInterval)
                return;
            lastWarningAt = clock.GetTimestamp();
        }

        var text = string.Format(CultureInfo.InvariantCulture, message, values.ToArray());
        var reason = Redaction.RedactText(text.Split('\n')[0]);
        log.Warning(
            "Telemetry is being dropped unless a retry succeeds; jobs are not affected. Check the collector. {Reason:l}",
            reason[..Math.Min(reason.Length, MaxReasonLength)]
        );
    }
}
