using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Dcron.Runners.Secrets;

/// <summary>The encodings in which programs may accidentally print a secret. <see cref="SecretMask"/> also matches each
/// of them in any quoting.</summary>
internal static partial class SecretForms
{
    /// <summary>Shorter secrets are not masked. They also occur in ordinary text, where the position of the mask would
    /// reveal them.</summary>
    public const int MinMaskableLength = 8;

    // The line widths of base64(1) and openssl.
    private static readonly int[] Base64LineWidths = [76, 64];

    public static IEnumerable<string> GetSensitiveValues(IEnumerable<KeyValuePair<string, string>> variables) =>
        from variable in variables
        where SecretNames.IsSecret(variable.Key) && !SecretNames.IsLocation(variable.Key) && variable.Key != "PWD"
        select variable.Value;

    public static byte[][] Generate(IEnumerable<string> secrets)
    {
        var values = secrets
            .SelectMany(secret => SecretParts.ExtractPasswords(secret).Prepend(secret))
            .Where(value => value.Length >= MinMaskableLength)
            .Distinct()
            .ToList();
        var inLatin1 = values
            .Where(value => !Ascii.IsValid(value) && value.All(c => c <= 0xFF))
            .Select(Encoding.Latin1.GetBytes);
        var forms = values.SelectMany(GetEncodings).Where(form => form.Length >= MinMaskableLength).Distinct();
        return [.. forms.Select(Encoding.UTF8.GetBytes), .. inLatin1];
    }

    private static IEnumerable<string> GetEncodings(string secret)
    {
        var bytes = Encoding.UTF8.GetBytes(secret);
        var json = JsonEncodedText.Encode(bytes, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).Value;
        var url = Uri.EscapeDataString(secret);
        string[] urls =
        [
            url,
            url.Replace("%2F", "/", StringComparison.Ordinal),
            url.Replace("%20", "+", StringComparison.Ordinal),
            WebUtility.UrlEncode(secret),
        ];
        string[] base64 =
        [
            Convert.ToBase64String(bytes),
            GetBase64AtOffset(bytes, 0),
            GetBase64AtOffset(bytes, 1),
            GetBase64AtOffset(bytes, 2),
        ];
        return
        [
            secret,
            .. secret.Split('\n', StringSplitOptions.TrimEntries),
            .. urls,
            .. urls.Select(form => PercentEscapeRegex().Replace(form, escape => escape.Value.ToLowerInvariant())),
            .. GetAnsiCQuotedForms(secret),
            .. GetAnsiCQuotedForms(Encoding.Latin1.GetString(bytes), escapeHighBytes: true),
            json,
            json.Replace("/", @"\/", StringComparison.Ordinal),
            JsonEncodedText.Encode(bytes).Value,
            string.Concat(json.Select(c => char.IsAscii(c) ? $"{c}" : $@"\u{(int)c:x4}")),
            .. base64,
            .. base64.Select(form => form.Replace('+', '-').Replace('/', '_')),
            .. Base64LineWidths.SelectMany(width => base64[1].Chunk(width)).Select(line => new string(line)),
        ];
    }

    // The contents of $'...'. Shells differ in how they write ESC and numeric escapes, and escape non-ASCII bytes only
    // in the C locale.
    private static IEnumerable<string> GetAnsiCQuotedForms(string text, bool escapeHighBytes = false)
    {
        if (!text.Any(NeedsEscape))
            return [];
        return
        [
            Escaped(@"\E", Octal),
            Escaped(@"\e", Octal),
            Escaped(@"\033", Octal),
            Escaped(@"\E", Hex),
            Escaped(@"\e", Hex),
        ];

        bool NeedsEscape(char c) => c is < ' ' or '\x7f' || (escapeHighBytes && c > '\x7f');

        string Escaped(string escape, Func<char, string> numeric) =>
            string.Concat(
                text.Select(c =>
                    !NeedsEscape(c) ? $"{c}"
                    : c == '\e' ? escape
                    : c is >= '\a' and <= '\r' ? $@"\{"abtnvfr"[c - '\a']}"
                    : numeric(c)
                )
            );

        static string Octal(char c) => @"\" + Convert.ToString((int)c, 8).PadLeft(3, '0');

        static string Hex(char c) => $@"\x{(int)c:x2}";
    }

    [GeneratedRegex("%[0-9A-F]{2}", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex PercentEscapeRegex();

    // The base64 characters that depend only on these bytes when they start at this offset in a 3-byte group, as in a
    // "user:password" header.
    private static string GetBase64AtOffset(byte[] bytes, int offset) =>
        Convert.ToBase64String([.. new byte[offset], .. bytes])[
            ((offset * 8 + 5) / 6)..((offset + bytes.Length) * 8 / 6)
        ];
}
