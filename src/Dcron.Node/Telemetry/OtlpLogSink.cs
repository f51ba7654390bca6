using Serilog.Core;
using Serilog.Events;
using Serilog.Formatting.Display;

namespace Dcron.Node.Telemetry;

/// <summary>Forwards log events to OpenTelemetry as rendered messages with passwords masked. Properties are omitted
/// because they would be unmasked.</summary>
internal sealed class OtlpLogSink : ILogEventSink
{
    private readonly MessageTemplateTextFormatter messageFormatter = new("{Message:lj}", CultureInfo.InvariantCulture);

    /// <summary>Null if logs are not exported.</summary>
    public ILoggerFactory? LoggerFactory { get; set; }

    public void Emit(LogEvent logEvent)
    {
        if (LoggerFactory is not { } loggers)
            return;
        using var text = new StringWriter(CultureInfo.InvariantCulture);
        messageFormatter.Format(logEvent, text);
        KeyValuePair<string, object?>[] attributes = logEvent.Exception is not { } fault
            ? []
            :
            [
                new("exception.type", fault.GetType().FullName),
                new("exception.stacktrace", Redaction.RedactText(fault.ToString())),
            ];
        var source =
            (logEvent.Properties.GetValueOrDefault(Constants.SourceContextPropertyName) as ScalarValue)?.Value as string
            ?? "dcrond";
        var level = Serilog.Extensions.Logging.LevelConvert.ToExtensionsLevel(logEvent.Level);
        loggers
            .CreateLogger(source)
            .Log(level, default, attributes, exception: null, (_, _) => Redaction.RedactText(text.ToString()));
    }
}
