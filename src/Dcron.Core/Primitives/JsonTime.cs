using System.Globalization;
using System.Text.Json;

namespace Dcron.Core.Primitives;

/// <summary>
/// Writes times into answers, in UTC, in whole seconds or, where there are any, milliseconds; <see cref="Dcron.Core.Primitives.Instants"/> reads them.
/// </summary>
public static class JsonTime
{
    public static void WriteTime(this Utf8JsonWriter json, ReadOnlySpan<byte> name, DateTimeOffset? time)
    {
        json.WritePropertyName(name);
        json.WriteTimeValue(time);
    }

    public static void WriteTimeValue(this Utf8JsonWriter json, DateTimeOffset? time)
    {
        if (time is not { } instant)
        {
            json.WriteNullValue();
            return;
        }

        Span<byte> text = stackalloc byte[32];
        var utc = instant.UtcDateTime;
        var format = utc.Millisecond == 0 ? "yyyy-MM-dd'T'HH:mm:ss'Z'" : "yyyy-MM-dd'T'HH:mm:ss.fff'Z'";
        utc.TryFormat(text, out var length, format, CultureInfo.InvariantCulture);
        json.WriteStringValue(text[..length]);
    }
}
