namespace Dcron.Core.Primitives;

/// <summary>Recognizes the names of probable secrets, which must not be shown, logged or stored readably.</summary>
public static class SecretNames
{
    /// <summary>Shown in place of a secret value.</summary>
    public const string Mask = "***";

    private static readonly string[] SecretWords = ["password", "passwd", "passphrase", "secret", "token"];

    // "key" alone is too common, as in partition_key.
    private static readonly string[] SecretKeyWords =
    [
        .. from kind in new[] { "api", "access", "private" }
        from separator in new[] { "", "_", "-" }
        select $"{kind}{separator}key",
    ];

    private static readonly string[] LocationSuffixes = ["file", "path", "dir", "_uri", "endpoint"];

    public static bool IsSecret(string name) =>
        SecretWords.Concat(SecretKeyWords).Any(word => name.Contains(word, StringComparison.OrdinalIgnoreCase))
        || name.Equals("pwd", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether the name is a location, such as <c>TOKEN_FILE</c>. Its value is not masked in output.</summary>
    public static bool IsLocation(string name) =>
        LocationSuffixes.Any(end => name.EndsWith(end, StringComparison.OrdinalIgnoreCase));
}
