namespace Dcron.Core.Primitives;

/// <summary>The name of a job: 1 to 128 lower-case letters of any script, digits 0-9, <c>_</c> and <c>-</c>. Unique in
/// the cluster.</summary>
public readonly record struct JobId : IComparable<JobId>
{
    public const int MaxLength = 128;
    public const string NamingRule = "1 to 128 lower-case letters, digits, '_' or '-'";

    private JobId(string value) => Value = value;

    public string Value { get; }

    /// <exception cref="ArgumentException">The text is not a valid job name.</exception>
    public static JobId Parse(string text) =>
        TryParse(text, out var id)
            ? id
            : throw new ArgumentException($"'{text}' is not a job name: {NamingRule}.", nameof(text));

    public static bool TryParse([NotNullWhen(true)] string? text, out JobId id)
    {
        var valid = text is { Length: > 0 and <= MaxLength } && HasOnlyAllowedCharacters(text);
        id = valid ? new JobId(text!) : default;
        return valid;
    }

    /// <summary>Explains an invalid name: the naming rule, plus the excess length or a similar valid name.</summary>
    public static string WhyInvalid(string text)
    {
        if (text.Length > MaxLength)
            return string.Create(CultureInfo.InvariantCulture, $"{NamingRule}; this name has {text.Length} characters");
        // A letter and its accent can be two characters that look like one, as in macOS file names.
        var letters = text.Trim().ToLowerInvariant().Where(c => !IsAccent(c));
        var near = new string([.. letters.Select(c => IsAllowedCharacter(c) ? c : '-')]).Trim('-');
        if (near.Length == 0 || near == text)
            return NamingRule;
        return $"{NamingRule}; try '{near}'{(text.Any(IsAccent) ? ", which has no combining accents" : "")}";
    }

    /// <summary>The job's partition, given the number of partitions. The mapping must never change.</summary>
    public int GetPartition(int partitions) => (int)(StableHash.Compute(Value) % (ulong)partitions);

    public int CompareTo(JobId other) => string.CompareOrdinal(Value, other.Value);

    public override string ToString() => Value ?? "";

    public static bool operator <(JobId left, JobId right) => left.CompareTo(right) < 0;

    public static bool operator >(JobId left, JobId right) => left.CompareTo(right) > 0;

    public static bool operator <=(JobId left, JobId right) => left.CompareTo(right) <= 0;

    public static bool operator >=(JobId left, JobId right) => left.CompareTo(right) >= 0;

    // Avoids LINQ, because this runs for each name in each message.
    private static bool HasOnlyAllowedCharacters(string text)
    {
        foreach (var c in text)
            if (!IsAllowedCharacter(c))
                return false;
        return true;
    }

    private static bool IsAccent(char c) => char.GetUnicodeCategory(c) == UnicodeCategory.NonSpacingMark;

    private static bool IsAllowedCharacter(char c) =>
        c is >= 'a' and <= 'z' or >= '0' and <= '9' or '_' or '-'
        || (c > 127 && char.GetUnicodeCategory(c) == UnicodeCategory.LowercaseLetter);
}
