using Serilog.Core;
using Serilog.Events;
using Serilog.Formatting.Display;

namespace Dcron.Api.Ops;

/// <summary>Buffers recent log lines, with passwords masked, for operators without access to stdout.</summary>
public sealed class LogRing() : NumberedRing<LogLine>(Capacity), ILogEventSink
{
    public const int Capacity = 1000;

    // Exception texts can be very long.
    private const int MaxLineLength = 4000;

    private readonly MessageTemplateTextFormatter formatter = new(
        "{Level:u3} {Message:lj}{NewLine}{Exception}",
        CultureInfo.InvariantCulture
    );

    public void Emit(LogEvent logEvent)
    {
        using var text = new StringWriter(CultureInfo.InvariantCulture);
        text.Write($"{Instants.FormatWithMilliseconds(logEvent.Timestamp)} ");
        formatter.Format(logEvent, text);
        var line = Redaction.RedactText(text.ToString().TrimEnd());
        var shortened = line.Length > MaxLineLength ? Excerpt.TakeWholeCharacters(line, MaxLineLength) + "..." : line;
        Add([shortened], (number, one) => new LogLine(number, one));
    }
}

public sealed record LogLine(long Number, string Text) : INumbered;
