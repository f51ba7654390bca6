namespace Dcron.Core.Primitives;

/// <summary>Masks passwords in URLs and log text.</summary>
public static partial class Redaction
{
    private const string Mask = SecretNames.Mask;

    /// <summary>Masks the passwords of URLs and connection strings in a line of text.</summary>
    public static string RedactText(string text) =>
        SecretAssignmentRegex().Replace(RedactUrlPassword(text), "${name}" + Mask);

    // This runs at every startup. The regex is expensive to create and rarely needed, so check cheaply first.
    public static string RedactUrlPassword(string text) =>
        text.LastIndexOf('@') is > 0 and var at && text.AsSpan(0, at).Count(':') > 1
            ? UrlUserInfoRegex().Replace(text, "${user}" + Mask + "@")
            : text;

    // Keep these words in sync with SecretNames.
    [GeneratedRegex(
        @"(?<name>\b[\w-]*(password|passwd|passphrase|secret|token|pwd|(api|access|private)[_-]?key)[\w-]*""?\s*[=:]\s*""?)[^\s;,""]+",
        RegexOptions.NonBacktracking | RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture
    )]
    private static partial Regex SecretAssignmentRegex();

    [GeneratedRegex(@"(?<user>://[^/@\s:]*:)[^/@\s]+@", RegexOptions.NonBacktracking)]
    private static partial Regex UrlUserInfoRegex();
}
