namespace Dcron.Node.Hocon;

/// <summary>Parses durations and sizes in settings. Returns null for invalid text or an overflow.</summary>
internal static class Quantity
{
    public static TimeSpan? ParseDuration(string text)
    {
        var (number, unit) = SplitNumberAndUnit(text, NumberStyles.AllowDecimalPoint);
        long? ticks = unit switch
        {
            "" when text == "0" => 1,
            "ms" or "millis" or "millisecond" or "milliseconds" => TimeSpan.TicksPerMillisecond,
            "s" or "second" or "seconds" => TimeSpan.TicksPerSecond,
            "m" or "minute" or "minutes" => TimeSpan.TicksPerMinute,
            "h" or "hour" or "hours" => TimeSpan.TicksPerHour,
            "d" or "day" or "days" => TimeSpan.TicksPerDay,
            _ => null,
        };
        return MultiplyOrNull(number, ticks) is { } total ? TimeSpan.FromTicks(total) : null;
    }

    public static long? ParseByteSize(string text)
    {
        var (number, unit) = SplitNumberAndUnit(text, NumberStyles.None);
        long? bytes = unit switch
        {
            "B" => 1,
            "kB" => 1000,
            "MB" => 1_000_000,
            "GB" => 1_000_000_000,
            "KiB" => 1 << 10,
            "MiB" => 1 << 20,
            "GiB" => 1 << 30,
            _ => null,
        };
        return MultiplyOrNull(number, bytes);
    }

    private static (decimal? Number, string Unit) SplitNumberAndUnit(string text, NumberStyles style)
    {
        var digits = string.Concat(text.TakeWhile(c => char.IsAsciiDigit(c) || c == '.'));
        var isNumber =
            decimal.TryParse(digits, style, CultureInfo.InvariantCulture, out var number)
            && digits is not (['.', ..] or [.., '.']);
        return (isNumber ? number : null, text[digits.Length..].TrimStart());
    }

    private static long? MultiplyOrNull(decimal? number, long? unit) =>
        number <= long.MaxValue / unit ? (long)(number * unit)! : null;
}
