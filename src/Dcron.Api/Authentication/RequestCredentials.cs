using System.Buffers.Text;
using Dcron.Core.Trust;

namespace Dcron.Api.Authentication;

/// <summary>Reads the token from a request's headers. Never from the URL, which logs and browsers retain.</summary>
internal static class RequestCredentials
{
    public const string DkronTokenHeader = "X-Dkron-Token";

    /// <summary>Null without credentials. Prefers a Dcron token: the other header may be meant for a proxy.</summary>
    public static string? FromHeaders(HttpRequest request)
    {
        string?[] shown =
        [
            ParseAuthorizationHeader(request.Headers.Authorization.ToString()),
            request.Headers[DkronTokenHeader].ToString().Trim(),
        ];
        return Array.Find(shown, HasDcronTokenPrefix) ?? Array.Find(shown, text => !string.IsNullOrEmpty(text));
    }

    public static bool HasDcronTokenPrefix(string? text) =>
        text?.StartsWith(Token.Prefix, StringComparison.Ordinal) == true;

    private static string? ParseAuthorizationHeader(string header)
    {
        if (header.Split(' ', 2, StringSplitOptions.TrimEntries) is not [var scheme, var value])
            return null;
        if (scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase))
            return value;
        if (!scheme.Equals("Basic", StringComparison.OrdinalIgnoreCase) || !Base64.IsValid(value))
            return null;
        return Encoding.UTF8.GetString(Convert.FromBase64String(value)).Split(':', 2) is [_, var password]
            ? password
            : null;
    }
}
