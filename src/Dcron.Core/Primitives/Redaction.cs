using System.Data.Common;
using System.Text.RegularExpressions;

namespace Dcron.Core.Primitives;

/// <summary>Masks passwords in connection strings, URLs and log text.</summary>
public static partial class Redaction
{
    private const string Mask = SecretNames.Mask;

    /// <summary>A connection string with its password masked; all of it masked where it cannot be read.</summary>
    public static string HideInConnectionString(string text)
    {
        if (text.Length == 0) return text;
        try
        {
            var parts = new DbConnectionStringBuilder { ConnectionString = text };
            foreach (var key in parts.Keys.Cast<string>().Where(SecretNames.Includes).ToList()) parts[key] = Mask;
            return parts.ConnectionString;
        }
        catch (ArgumentException)
        {
            return Mask;
        }
    }

    /// <summary>A line for people, with the passwords of addresses and connection strings in it masked.</summary>
    public static string HideInText(string text) => NamedValue().Replace(HideInAddress(text), "${name}" + Mask);

    // Every start comes by here, and few need the pattern, which is dear to make.
    public static string HideInAddress(string text) =>
        text.LastIndexOf('@') is > 0 and var at && text.AsSpan(0, at).Count(':') > 1 ? UserInfo().Replace(text, "${user}" + Mask + "@") : text;

    // As SecretNames has them.
    [GeneratedRegex(
        @"(?<name>\b[\w-]*(password|passwd|passphrase|secret|token|pwd|(api|access|private)[_-]?key)[\w-]*""?\s*[=:]\s*""?)[^\s;,""]+",
        RegexOptions.NonBacktracking | RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex NamedValue();

    [GeneratedRegex(@"(?<user>://[^/@\s:]*:)[^/@\s]+@", RegexOptions.NonBacktracking)]
    private static partial Regex UserInfo();
}
