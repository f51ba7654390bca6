namespace Dcron.Core.Primitives;

/// <summary>Parses and formats durations: numbers with the units <c>w d h m s ms</c>, each at most once and largest
/// first, as in <c>90s</c>, <c>1h30m</c> or <c>250ms</c>.</summary>
public static class DurationText
{
    public const string FormatDescription = "numbers with the units w, d, h, m, s, ms, the larger first";

    private static readonly (string Name, long Ticks)[] Units =
    [
        ("w", 7 * TimeSpan.TicksPerDay),
        ("d", TimeSpan.TicksPerDay),
        ("h", TimeSpan.TicksPerHour),
        ("m", TimeSpan.TicksPerMinute),
        ("s", TimeSpan.TicksPerSecond),
        ("ms", TimeSpan.TicksPerMillisecond),
    ];

    /// <summary>Returns false if the text is invalid or the duration exceeds <see cref="TimeSpan.MaxValue"/>.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out TimeSpan duration)
    {
        duration = default;
        var rest = text.AsSpan().Trim();
        if (rest.IsEmpty)
            return false;

        var total = Int128.Zero;
        var nextUnit = 0;
        while (!rest.IsEmpty)
        {
            if (!TryReadNumber(ref rest, out var number) || !TryReadUnit(ref rest, ref nextUnit, out var ticks))
                return false;
            total += (Int128)number * ticks;
        }

        if (total > TimeSpan.MaxValue.Ticks)
            return false;
        duration = TimeSpan.FromTicks((long)total);
        return true;
    }

    /// <summary>An error message for a number without a unit, or null for any other text.</summary>
    public static string? GetMissingUnitHint(string? text) =>
        uint.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var n)
            ? $"{n} has no unit; use {n}s, {n}m or {n}h"
            : null;

    /// <exception cref="FormatException">The text is not a duration.</exception>
    public static TimeSpan Parse(string text) =>
        TryParse(text, out var duration)
            ? duration
            : throw new FormatException($"'{text}' is not a duration: {FormatDescription} (for example: 1h30m)");

    /// <summary>The canonical form that <see cref="Parse"/> accepts, with each non-zero unit from days down. 90 seconds
    /// is <c>1m30s</c>, a week is <c>7d</c> and zero is <c>0s</c>. Fractions of a millisecond are truncated.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The span is negative.</exception>
    public static string Format(TimeSpan duration)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(duration, TimeSpan.Zero);

        var text = new StringBuilder();
        var rest = duration.Ticks;
        foreach (var (name, ticks) in Units.AsSpan(1))
        {
            if (rest >= ticks)
                text.Append(CultureInfo.InvariantCulture, $"{rest / ticks}{name}");
            rest %= ticks;
        }

        return text.Length == 0 ? "0s" : text.ToString();
    }

    private static bool TryReadNumber(ref ReadOnlySpan<char> rest, out long number)
    {
        var digits = rest.IndexOfAnyExceptInRange('0', '9');
        number = 0;
        if (digits <= 0 || !long.TryParse(rest[..digits], NumberStyles.None, CultureInfo.InvariantCulture, out number))
            return false;
        rest = rest[digits..];
        return true;
    }

    private static bool TryReadUnit(ref ReadOnlySpan<char> rest, ref int nextUnit, out long ticks)
    {
        var letters = rest.IndexOfAnyInRange('0', '9');
        var name = letters < 0 ? rest : rest[..letters];
        rest = rest[name.Length..];
        ticks = 0;
        for (var unit = nextUnit; unit < Units.Length; unit++)
        {
            if (!name.SequenceEqual(Units[unit].Name))
                continue;
            ticks = Units[unit].Ticks;
            nextUnit = unit + 1;
            return true;
        }

        return false;
    }

    /// <summary>Omits fractions of a second from 10 seconds on.</summary>
    internal static string FormatElapsed(TimeSpan length) =>
        Format(
            length.TotalSeconds < 10
                ? TimeSpan.FromMilliseconds(Math.Max(0, (long)length.TotalMilliseconds))
                : TimeSpan.FromSeconds((long)length.TotalSeconds)
        );
}
