namespace Dcron.Core.Primitives;

/// <summary>Decodes the Base64 that users write into jobs.</summary>
public static class Base64Text
{
    private const string Alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    /// <summary>Returns null for invalid text. It ignores the unused bits before the padding: .NET requires them to be
    /// zero, but Dkron and earlier releases do not.</summary>
    public static byte[]? Decode(string text)
    {
        var chars = text.ToCharArray();
        var last = text.AsSpan().LastIndexOfAnyExcept("= \t\r\n");
        var unusedBits = 2 * text.AsSpan(last + 1).Count('=');
        if (last >= 0 && Alphabet.IndexOf(text[last], StringComparison.Ordinal) is >= 0 and var digit)
            chars[last] = Alphabet[digit >> unusedBits << unusedBits];
        var bytes = new byte[chars.Length];
        return Convert.TryFromBase64Chars(chars, bytes, out var length) ? bytes[..length] : null;
    }
}
