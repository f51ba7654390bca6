namespace Dcron.Core.Trust;

/// <summary>
/// The text form of any token: <c>dcron_KIND_</c>, ID, secret, CA fingerprint and checksum. Secret scanners can find it
/// by its prefix, a double click selects all of it, and truncation is detected offline. It does not contain its
/// permissions.
/// </summary>
/// <param name="Kind">Lower-case letters, such as <c>join</c>.</param>
/// <param name="Id">Identifies the token in lists and logs. It is not secret.</param>
/// <param name="Fingerprint">The fingerprint of the CA by which the holder verifies the cluster. Null if the cluster
/// has no CA.</param>
public sealed record Token(string Kind, string Id, string Secret, string? Fingerprint)
{
    public const string Prefix = "dcron_";

    /// <summary>The <see cref="Kind"/> of a node invitation token.</summary>
    public const string JoinKind = "join";

    private const int IdLength = 12;
    private const int SecretLength = 32;
    private const int ChecksumLength = 6;
    private const int BodyLength = IdLength + SecretLength + Fingerprints.Length + ChecksumLength;

    private static readonly string FingerprintPlaceholder = new('0', Fingerprints.Length);

    /// <summary>The complete token, including the secret.</summary>
    public string Text => WithChecksum($"{Prefix}{Kind}_{Id}{Secret}{Fingerprint ?? FingerprintPlaceholder}");

    /// <summary>Stored instead of the secret. With 190 random bits, a slow hash is unnecessary.</summary>
    public string SecretHash => Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(Secret)));

    public static Token New(string kind, string? fingerprint) =>
        new(kind, GenerateRandomString(IdLength), GenerateRandomString(SecretLength), fingerprint);

    /// <param name="problem">An error message with a remedy. It never quotes the text.</param>
    public static bool TryParse(
        string? text,
        [NotNullWhen(true)] out Token? token,
        [NotNullWhen(false)] out string? problem
    )
    {
        token = null;
        problem = null;
        text = text?.Trim() ?? "";
        if (!text.StartsWith(Prefix, StringComparison.Ordinal))
            problem = $"This is not a Dcron token: tokens start with {Prefix}. Copy the whole token again.";
        else if (text.Split('_', 3) is not [_, var kind, { Length: >= BodyLength } body])
            problem = "The token is truncated. Copy the whole token again; it contains no spaces or line breaks.";
        else if (
            body.Length > BodyLength
            || !(kind + body).All(char.IsAsciiLetterOrDigit)
            || WithChecksum(text[..^ChecksumLength]) != text
        )
            problem = "The token is corrupt: its checksum does not match. Copy it again without any surrounding text.";
        else
        {
            var fingerprint = body.Substring(IdLength + SecretLength, Fingerprints.Length);
            var secret = body.Substring(IdLength, SecretLength);
            token = new Token(
                kind,
                body[..IdLength],
                secret,
                fingerprint == FingerprintPlaceholder ? null : fingerprint
            );
        }

        return token is not null;
    }

    /// <summary>Compares in constant time.</summary>
    public bool MatchesSecretHash(string hash) =>
        CryptographicOperations.FixedTimeEquals(Encoding.ASCII.GetBytes(SecretHash), Encoding.ASCII.GetBytes(hash));

    /// <summary>Omits the secret, so that it is not logged by accident.</summary>
    public override string ToString() => $"{Prefix}{Kind}_{Id}...";

    private static string GenerateRandomString(int length) =>
        RandomNumberGenerator.GetString(Fingerprints.Alphabet, length);

    private static string WithChecksum(string text) =>
        text + Fingerprints.Compute(Encoding.ASCII.GetBytes(text))[..ChecksumLength];
}
