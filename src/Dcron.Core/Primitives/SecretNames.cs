namespace Dcron.Core.Primitives;

/// <summary>
/// Recognizes names whose values are probably secrets, which must not be shown, logged or stored readably.
/// </summary>
public static class SecretNames
{
    /// <summary>Shown in place of a secret value.</summary>
    public const string Mask = "***";

    private static readonly string[] Words = ["password", "passwd", "passphrase", "secret", "token"];

    // "key" alone is too common, as in partition_key.
    private static readonly string[] Keys =
    [
        .. from kind in new[] { "api", "access", "private" }
        from separator in new[] { "", "_", "-" }
        select $"{kind}{separator}key",
    ];

    private static readonly string[] Locations = ["file", "path", "dir", "_uri", "endpoint"];

    public static bool IsSecret(string name) =>
        Words.Concat(Keys).Any(word => name.Contains(word, StringComparison.OrdinalIgnoreCase))
        || name.Equals("pwd", StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Whether the name refers to a location, as <c>TOKEN_FILE</c> does. Such a value is not masked in output.
    /// </summary>
    public static bool IsLocation(string name) =>
        Locations.Any(end => name.EndsWith(end, StringComparison.OrdinalIgnoreCase));
}
