namespace Dcron.Core.Schedules;

/// <summary>Suggestions for text that is not a valid cron expression.</summary>
internal static class CronHints
{
    private const string PlainEnglishHint = "; plain English is not supported, so use cron syntax";

    /// <summary>A hint that begins with a semicolon, or empty if there is none.</summary>
    public static string ForExpression(string text)
    {
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var minutes) && minutes > 0)
            return $"; for every {minutes} minutes write {EverySchedule.Keyword} {minutes}m";
        if (DurationText.TryParse(text, out _))
            return $"; for every {text} write {EverySchedule.Keyword} {text}";
        if (NearestWord.Find("@" + text, CronMacros.Names) is { } word)
            return $"; did you mean {word}?";
        return LooksLikePlainEnglish(text) ? PlainEnglishHint : "";
    }

    /// <summary>Whether the text begins with a word too long to be a month or weekday abbreviation.</summary>
    public static bool LooksLikePlainEnglish(string text) =>
        text.Split(' ', '\t')[0] is { Length: > 3 } word && word.All(char.IsLetter);

    /// <summary>A hint for <c>*/n</c> where n exceeds the field's range, so cron would not run at that interval. Null
    /// otherwise.</summary>
    /// <param name="field">0 for the second, 1 for the minute, 2 for the hour.</param>
    public static string? ForOversizedStep(string text, int field)
    {
        if (field > 2 || !text.StartsWith("*/", StringComparison.Ordinal))
            return null;
        if (!int.TryParse(text.AsSpan(2), NumberStyles.None, CultureInfo.InvariantCulture, out var step))
            return null;
        var (unit, count) = field switch
        {
            0 => ('s', 60),
            1 => ('m', 60),
            _ => ('h', 24),
        };
        return step < count
            ? null
            : $"the step exceeds the field's range; for every {step}{unit} write {EverySchedule.Keyword} {step}{unit}";
    }
}
