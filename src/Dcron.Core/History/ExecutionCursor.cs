namespace Dcron.Core.History;

/// <summary>A position after one execution in a job's list, which is sorted newest first. It identifies the execution
/// rather than an offset, so it stays valid while executions are added and trimmed. Clients treat its text as
/// opaque.</summary>
public readonly record struct ExecutionCursor(DateTimeOffset Due, string Suffix)
{
    public static ExecutionCursor AfterExecution(ExecutionId id) => new(id.Due, id.Suffix ?? "");

    public static bool TryParse([NotNullWhen(true)] string? text, out ExecutionCursor cursor)
    {
        cursor = default;
        var parts = text?.Split('.') ?? [];
        if (parts.Length != 2)
            return false;
        if (!long.TryParse(parts[0], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var seconds))
            return false;
        if (
            seconds < DateTimeOffset.MinValue.ToUnixTimeSeconds()
            || seconds > DateTimeOffset.MaxValue.ToUnixTimeSeconds()
        )
            return false;
        if (!parts[1].All(char.IsAsciiLetterOrDigit))
            return false;
        cursor = new ExecutionCursor(DateTimeOffset.FromUnixTimeSeconds(seconds), parts[1]);
        return true;
    }

    /// <exception cref="FormatException">The text is not a valid cursor.</exception>
    public static ExecutionCursor Parse(string text) =>
        TryParse(text, out var cursor)
            ? cursor
            : throw new FormatException(
                $"'{text}' is not a valid cursor. Pass the 'next' value of the previous page, or omit it."
            );

    /// <summary>Whether the execution comes after this position in the list.</summary>
    public bool Precedes(ExecutionId id) =>
        id.Due < Due || (id.Due == Due && string.CompareOrdinal(id.Suffix ?? "", Suffix) < 0);

    public override string ToString() => $"{Due.ToUnixTimeSeconds()}.{Suffix}";
}
