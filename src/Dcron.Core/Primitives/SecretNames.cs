namespace Dcron.Core.Primitives;

/// <summary>Tells by its name that a value is likely a secret, which is not to be shown, logged or kept for reading.</summary>
public static class SecretNames
{
    /// <summary>Shown in place of such a value.</summary>
    public const string Mask = "***";

    private static readonly string[] Words = ["password", "passwd", "passphrase", "secret", "token"];

    // "key" alone is too common, as in partition_key.
    private static readonly string[] Keys =
        [.. from kind in new[] { "api", "access", "private" } from separator in new[] { "", "_", "-" } select $"{kind}{separator}key"];

    private static readonly string[] Locations = ["file", "path", "dir", "_uri", "endpoint"];

    public static bool Includes(string name) =>
        Words.Concat(Keys).Any(word => name.Contains(word, StringComparison.OrdinalIgnoreCase)) || name.Equals("pwd", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether the name says where something is, as <c>TOKEN_FILE</c> does. Such a value stays legible in output.</summary>
    public static bool IsLocation(string name) => Locations.Any(end => name.EndsWith(end, StringComparison.OrdinalIgnoreCase));
}
