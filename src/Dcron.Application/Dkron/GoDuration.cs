using System.Globalization;

namespace Dcron.Application.Dkron;

/// <summary>Go's duration format: <c>1h30m</c>, <c>1.5h</c> or <c>300ms</c>, with an optional leading sign.</summary>
internal static class GoDuration
{
    /// <summary>Go's limit of about 292 years.</summary>
    private const decimal MaxTicks = long.MaxValue / 100;

    private static readonly (string Unit, decimal Ticks)[] Units =
    [
        ("ns", 0.01m),
        ("us", 10),
        ("µs", 10),
        ("μs", 10),
        ("ms", TimeSpan.TicksPerMillisecond),
        ("s", TimeSpan.TicksPerSecond),
        ("m", TimeSpan.TicksPerMinute),
        ("h", TimeSpan.TicksPerHour),
    ];

    public static bool TryParse(string text, out TimeSpan duration)
    {
        duration = default;
        var rest = text.AsSpan();
        var negative = rest.StartsWith("-");
        if (negative || rest.StartsWith("+"))
            rest = rest[1..];
        if (rest is "0")
            return true;
        if (rest.IsEmpty)
            return false;

        var ticks = 0m;
        while (!rest.IsEmpty)
        {
            if (!TryReadNumber(ref rest, out var number) || !TryReadUnit(ref rest, out var unit))
                return false;
            // Check before multiplying, which could overflow.
            if (number > MaxTicks / unit)
                return false;
            ticks += number * unit;
            if (ticks > MaxTicks)
                return false;
        }

        duration = TimeSpan.FromTicks(negative ? -(long)ticks : (long)ticks);
        return true;
    }

    /// <summary>Formats like Go: <c>1h0m0s</c>, <c>1m30s</c>, <c>1.5s</c>.</summary>
    public static string Format(TimeSpan duration)
    {
        var exactSeconds = duration.Ticks % TimeSpan.TicksPerMinute / (decimal)TimeSpan.TicksPerSecond;
        var seconds = exactSeconds.ToString("0.#######", CultureInfo.InvariantCulture);
        var hours = (long)duration.TotalHours;
        var minutes = duration.Minutes;
        if (hours > 0)
            return string.Create(CultureInfo.InvariantCulture, $"{hours}h{minutes}m{seconds}s");
        return minutes > 0 ? string.Create(CultureInfo.InvariantCulture, $"{minutes}m{seconds}s") : seconds + "s";
    }

    private static bool TryReadNumber(ref ReadOnlySpan<char> rest, out decimal number)
    {
        var end = rest.IndexOfAnyExcept("0123456789.");
        number = 0;
        if (end is 0 or > 20 || end < 0)
            return false;
        var digits = rest[..end];
        rest = rest[end..];
        return decimal.TryParse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out number);
    }

    private static bool TryReadUnit(ref ReadOnlySpan<char> rest, out decimal ticks)
    {
        var end = rest.IndexOfAny("0123456789.");
        var name = end < 0 ? rest : rest[..end];
        foreach (var (unit, each) in Units)
        {
            if (!name.SequenceEqual(unit))
                continue;
            ticks = each;
            rest = rest[name.Length..];
            return true;
        }

        ticks = 0;
        return false;
    }
}
