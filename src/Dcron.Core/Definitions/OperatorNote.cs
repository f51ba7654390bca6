namespace Dcron.Core.Definitions;

/// <summary>The optional reason, author and pause expiry that an operator gives with a command. Omitted values are
/// empty or null.</summary>
public sealed record OperatorNote(string Reason, string Author, DateTimeOffset? PauseExpiresAt = null)
{
    public const int MaxReasonLength = 500;
    public const int MaxAuthorLength = 100;

    /// <summary>The reason and author, formatted for a log.</summary>
    public string LogText =>
        (Author, Reason) switch
        {
            ("", "") => "requested by an operator",
            ("", _) => Reason,
            (_, "") => $"requested by {Author}",
            _ => $"{Reason} ({Author})",
        };

    /// <summary>Makes stored text valid. Imports and earlier releases accept more than <see cref="Validate"/>
    /// does.</summary>
    public static string Sanitize(string text, int longest)
    {
        var truncated = text.Length > longest ? Excerpt.TakeAndAppendEllipsis(text, longest - 1) : text;
        return string.Concat(truncated.Select(c => IsForbiddenCharacter(c) ? ' ' : c));
    }

    public static IEnumerable<Problem> ValidateLine(string field, string text, int longest, string example) =>
        text.Length > longest || text.Any(IsForbiddenCharacter)
            ? [new Problem(field, $"must be one line of at most {longest} characters", example)]
            : [];

    public IEnumerable<Problem> Validate(DateTimeOffset now) =>
        ValidateLine("reason", Reason, MaxReasonLength, "disk replacement")
            .Concat(ValidateLine("by", Author, MaxAuthorLength, "ada@example.org"))
            .Concat(
                PauseExpiresAt <= now
                    ? [new Problem("until", $"must be in the future; the current time is {Instants.Format(now)}")]
                    : []
            );

    // Tabs are allowed, as in job documents, because they neither break the line nor control a terminal.
    private static bool IsForbiddenCharacter(char c) => char.IsControl(c) && c != '\t';
}
