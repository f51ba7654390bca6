using System.Net;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Dcron.Actors.Executor.Secrets;

/// <summary>The ways in which programs print a secret by accident.</summary>
internal static class SecretForms
{
    /// <summary>What is shorter turns up in any text, and the gaps would give it away.</summary>
    public const int Shortest = 8;

    // At which base64(1) and openssl wrap.
    private static readonly int[] LineWidths = [76, 64];

    public static byte[][] Of(IEnumerable<string> secrets) =>
    [
        .. secrets.Where(secret => secret.Length >= Shortest).SelectMany(Of).Where(form => form.Length >= Shortest).Distinct().Select(Encoding.UTF8.GetBytes),
    ];

    private static IEnumerable<string> Of(string secret)
    {
        var bytes = Encoding.UTF8.GetBytes(secret);
        var json = JsonEncodedText.Encode(bytes, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).Value;
        var url = Uri.EscapeDataString(secret);
        string[] base64 = [Convert.ToBase64String(bytes), Within(bytes, 0), Within(bytes, 1), Within(bytes, 2)];
        return
        [
            secret, .. secret.Split('\n', StringSplitOptions.TrimEntries),
            url, url.Replace("%2F", "/", StringComparison.Ordinal), url.Replace("%20", "+", StringComparison.Ordinal), WebUtility.UrlEncode(secret),
            json, json.Replace("/", @"\/", StringComparison.Ordinal), JsonEncodedText.Encode(bytes).Value,
            string.Concat(json.Select(c => char.IsAscii(c) ? $"{c}" : $@"\u{(int)c:x4}")),
            .. base64, .. base64.Select(form => form.Replace('+', '-').Replace('/', '_')),
            .. LineWidths.SelectMany(width => base64[1].Chunk(width)).Select(line => new string(line)),
        ];
    }

    // As in "user:password" of a header: the characters of base64 that these bytes alone decide, behind so many others of a group of three.
    private static string Within(byte[] bytes, int behind) =>
        Convert.ToBase64String([.. new byte[behind], .. bytes])[((behind * 8 + 5) / 6)..((behind + bytes.Length) * 8 / 6)];
}
