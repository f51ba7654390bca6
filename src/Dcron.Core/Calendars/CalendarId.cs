namespace Dcron.Core.Calendars;

/// <summary>A calendar's name. It follows the rules for job names and is unique in the cluster.</summary>
public readonly record struct CalendarId : IComparable<CalendarId>
{
    public const int MaxLength = JobId.MaxLength;
    public const string NamingRuleText = JobId.NamingRule;

    private CalendarId(string value) => Value = value;

    public string Value { get; }

    /// <exception cref="ArgumentException">The text is not a valid calendar name.</exception>
    public static CalendarId Parse(string text)
    {
        if (TryParse(text, out var id))
            return id;
        throw new ArgumentException($"'{text}' is not a valid calendar name: expected {NamingRuleText}.", nameof(text));
    }

    public static bool TryParse([NotNullWhen(true)] string? text, out CalendarId id)
    {
        var valid = JobId.TryParse(text, out _);
        id = valid ? new CalendarId(text!) : default;
        return valid;
    }

    /// <summary>As <see cref="JobId.WhyInvalid"/>.</summary>
    public static string DescribeNameError(string text) => JobId.WhyInvalid(text);

    public int CompareTo(CalendarId other) => string.CompareOrdinal(Value, other.Value);

    public override string ToString() => Value ?? "";

    public static bool operator <(CalendarId left, CalendarId right) => left.CompareTo(right) < 0;

    public static bool operator >(CalendarId left, CalendarId right) => left.CompareTo(right) > 0;

    public static bool operator <=(CalendarId left, CalendarId right) => left.CompareTo(right) <= 0;

    public static bool operator >=(CalendarId left, CalendarId right) => left.CompareTo(right) >= 0;
}
