using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;

namespace Dcron.Core.Trust;

/// <summary>
/// A token of any kind as people copy it: <c>dcron_KIND_</c>, id, secret, the authority's fingerprint and a checksum. Scanners find it by its
/// prefix, one double click takes it all, and one that was cut is known without asking anybody. What it allows is not in it.
/// </summary>
/// <param name="Kind">Small letters, such as <c>join</c>.</param>
/// <param name="Id">Names it in lists and logs; no secret.</param>
/// <param name="Fingerprint">Of the authority by which its holder knows the cluster; null: the cluster has none.</param>
public sealed record Token(string Kind, string Id, string Secret, string? Fingerprint)
{
    public const string Prefix = "dcron_";

    /// <summary>The kind of an invitation.</summary>
    public const string Join = "join";

    private const int IdLength = 12;
    private const int SecretLength = 32;
    private const int ChecksumLength = 6;
    private const int BodyLength = IdLength + SecretLength + Fingerprints.Length + ChecksumLength;

    private static readonly string NoFingerprint = new('0', Fingerprints.Length);

    /// <summary>The whole of it, the secret included.</summary>
    public string Text => WithChecksum($"{Prefix}{Kind}_{Id}{Secret}{Fingerprint ?? NoFingerprint}");

    /// <summary>What is kept in place of the secret. 190 random bits need no slow hash.</summary>
    public string Hash => Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(Secret)));

    public static Token New(string kind, string? fingerprint) => new(kind, Random(IdLength), Random(SecretLength), fingerprint);

    /// <param name="problem">A sentence that says what to do, and shows nothing of the text.</param>
    public static bool TryParse(string? text, [NotNullWhen(true)] out Token? token, [NotNullWhen(false)] out string? problem)
    {
        (token, problem, text) = (null, null, text?.Trim() ?? "");
        if (!text.StartsWith(Prefix, StringComparison.Ordinal))
            problem = $"This is not a Dcron token: tokens start with {Prefix}. Copy the whole token again.";
        else if (text.Split('_', 3) is not [_, var kind, { Length: >= BodyLength } body])
            problem = "The token is truncated. Copy the whole token again; it contains no spaces or line breaks.";
        else if (body.Length > BodyLength || !(kind + body).All(char.IsAsciiLetterOrDigit) || WithChecksum(text[..^ChecksumLength]) != text)
            problem = "The token is corrupt: its checksum does not match. Copy it again without any surrounding text.";
        else
        {
            var fingerprint = body.Substring(IdLength + SecretLength, Fingerprints.Length);
            token = new Token(kind, body[..IdLength], body.Substring(IdLength, SecretLength), fingerprint == NoFingerprint ? null : fingerprint);
        }

        return token is not null;
    }

    /// <summary>Whether that is its <see cref="Hash"/>, in a time that tells nothing.</summary>
    public bool Matches(string hash) => CryptographicOperations.FixedTimeEquals(Encoding.ASCII.GetBytes(Hash), Encoding.ASCII.GetBytes(hash));

    /// <summary>Without the secret, so that no log has it by accident.</summary>
    public override string ToString() => $"{Prefix}{Kind}_{Id}...";

    private static string Random(int length) => RandomNumberGenerator.GetString(Fingerprints.Alphabet, length);

    private static string WithChecksum(string text) => text + Fingerprints.Of(Encoding.ASCII.GetBytes(text))[..ChecksumLength];
}
