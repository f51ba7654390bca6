using Serilog.Events;
using Serilog.Formatting;
using Serilog.Formatting.Display;
using Serilog.Formatting.Json;

namespace Dcron.Node.Logging;

/// <summary>Writes one JSON object per line: <c>@t</c> (UTC time), <c>@l</c> (level), <c>@m</c> (rendered message),
/// <c>@x</c> (exception) and the properties. Serilog's compact formatter is unsuitable because it quotes every string
/// in the message.</summary>
internal sealed class JsonLinesFormatter : ITextFormatter
{
    // "Sentence" holds an actor's preformatted message, which would duplicate @m.
    private static readonly HashSet<string> OmittedProperties = ["Sentence"];

    private readonly MessageTemplateTextFormatter messageFormatter = new("{Message:lj}");
    private readonly JsonValueFormatter valueFormatter = new();

    public void Format(LogEvent logEvent, TextWriter output)
    {
        output.Write("{\"@t\":\"");
        output.Write(logEvent.Timestamp.UtcDateTime.ToString("O"));
        output.Write("\",\"@l\":\"");
        output.Write(logEvent.Level.ToString().ToLowerInvariant());
        output.Write("\",\"@m\":");
        using var message = new StringWriter();
        messageFormatter.Format(logEvent, message);
        JsonValueFormatter.WriteQuotedJsonString(message.ToString(), output);
        if (logEvent.Exception is { } exception)
        {
            output.Write(",\"@x\":");
            JsonValueFormatter.WriteQuotedJsonString(exception.ToString(), output);
        }
        foreach (var (name, value) in logEvent.Properties)
        {
            if (OmittedProperties.Contains(name))
                continue;
            output.Write(',');
            JsonValueFormatter.WriteQuotedJsonString(name, output);
            output.Write(':');
            valueFormatter.Format(value, output);
        }

        output.WriteLine('}');
    }
}
