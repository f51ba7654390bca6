using System.Text.Json;
using System.Text.RegularExpressions;

namespace Dcron.Runners.Secrets;

/// <summary>Finds the passwords inside a secret that is a URL, a JSON or YAML document, a <c>.env</c> file or a
/// connection string. The format is unknown, so every plausible interpretation is returned.</summary>
internal static partial class SecretParts
{
    // Shorter user information without a password is treated as a user name, not a token.
    private const int MinTokenLength = 20;

    private static readonly string[] ValueTerminators = [";", "&", " ", " #", ",", "}", "\""];

    public static IEnumerable<string> ExtractPasswords(string secret)
    {
        // JSON may escape the slashes of a URL.
        var inUrls = UrlUserInfoRegex()
            .Matches(secret.Replace(@"\/", "/", StringComparison.Ordinal))
            .SelectMany(found => GetPasswordsFromUserInfo(found.Groups["info"].Value));
        var named = SecretAssignmentRegex()
            .Matches(secret)
            .Where(found => !SecretNames.IsLocation(found.Groups["name"].Value))
            .SelectMany(GetCandidateValues);
        var groups = CredentialRegex().Match(secret).Groups;
        string[] whole = [groups["token"].Value, .. GetPasswordsFromUserInfo(groups["info"].Value)];
        var parts = inUrls.Concat(named).Concat(whole);
        return parts.SelectMany(part => new[] { part, Uri.UnescapeDataString(part) }).Distinct();
    }

    // The password may contain @, so the user information may end at the first or the last one.
    private static IEnumerable<string> GetPasswordsFromUserInfo(string info) =>
        from reading in new[] { info.Split('@')[0], info[..Math.Max(0, info.LastIndexOf('@'))], info }
        let colon = reading.IndexOf(':', StringComparison.Ordinal)
        where colon >= 0 || reading.Length >= MinTokenLength
        select reading[(colon + 1)..];

    private static string[] GetCandidateValues(Match found)
    {
        if (found.Groups["bare"] is { Success: true, Value: var bare })
            return [bare.TrimEnd(), .. ValueTerminators.Select(end => bare.Split(end)[0].TrimEnd())];
        var quoted = found.Groups["quoted"].Value;
        var inner = quoted[1..^1];
        var closing = quoted[^1..];
        var undoubled = inner.Replace(closing + closing, closing, StringComparison.Ordinal);
        return [inner, undoubled, closing == "\"" ? ParseJsonString(quoted) ?? inner : inner];
    }

    private static string? ParseJsonString(string quoted)
    {
        try
        {
            return JsonElement.Parse(quoted).GetString();
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    [GeneratedRegex(
        """://(?=[^\s/@:"]{0,256}[:@])(?=(?<info>[^\s"]{1,1024}@))""",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex UrlUserInfoRegex();

    // "user:password", a DSN such as "user:password@tcp(db)/shop", or the value of an Authorization header.
    [GeneratedRegex(
        @"^(?:(?:Bearer|Basic|Token) (?<token>\S+)|(?<info>[\w.@-]+:(?!//)\S+))$",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex CredentialRegex();

    // The value is matched in a lookahead, because an unquoted value may contain further name=value pairs. ODBC quotes
    // values with braces.
    [GeneratedRegex(
        """(?<name>(?:pass|pwd|secret|token|key|credential|auth(?!ors?\b)|\bsig)[\w.-]{0,64})["']?\s{0,64}[=:]\s{0,64}"""
            + """(?=(?<quoted>"(?>(?:[^"\\]|\\.|"")*)"|'(?>(?:[^'\\]|\\.|'')*)'|\{(?!\s*")(?>(?:[^}\r\n]|\}\}){1,1024})\})|(?<bare>[^\s{\[][^\r\n]{0,4096}))""",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex SecretAssignmentRegex();
}
