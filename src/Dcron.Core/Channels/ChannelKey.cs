using Dcron.Core.Trust;

namespace Dcron.Core.Channels;

/// <summary>
/// A key that encrypts the credentials of managed channels. It is kept in files on the nodes, and never in the store.
/// </summary>
/// <param name="Text">The content of the key file.</param>
public sealed record ChannelKey(string Text)
{
    public const int MinLength = 32,
        MaxLength = 1024;

    // The ciphertext is bound to these settings, so that tampering with the store cannot move credentials to another
    // channel or mail server.
    private static readonly string[] AssociatedDataSettings = ["type", "smtp.host", "smtp.port", "smtp.security"];

    public string Id => Convert.ToHexStringLower(HMACSHA256.HashData(DerivedKeyBytes, "id"u8))[..16];

    private byte[] DerivedKeyBytes => SHA256.HashData(Encoding.UTF8.GetBytes(Text));

    public static ChannelKey Create() => new(RandomNumberGenerator.GetHexString(64, lowercase: true));

    public ManagedChannel EncryptCredentials(
        ManagedChannel channel,
        ImmutableSortedDictionary<string, string> credentials
    )
    {
        var plaintext = JsonSerializer.SerializeToUtf8Bytes(credentials);
        var ciphertext = Envelope.Encrypt(DerivedKeyBytes, GetEncryptionPurpose(channel), plaintext);
        return channel with
        {
            Credentials = [.. credentials.Keys],
            KeyId = Id,
            Ciphertext = Convert.ToBase64String(ciphertext),
        };
    }

    /// <summary>Returns null if none of the keys can decrypt the credentials.</summary>
    public static ImmutableSortedDictionary<string, string>? DecryptCredentials(
        ManagedChannel channel,
        IEnumerable<ChannelKey> keys
    )
    {
        if (channel.KeyId.Length == 0)
            return ChannelField.EmptyValues;
        if (keys.FirstOrDefault(key => key.Id == channel.KeyId) is not { } found)
            return null;
        try
        {
            var ciphertext = Convert.FromBase64String(channel.Ciphertext);
            var json = Envelope.Decrypt(found.DerivedKeyBytes, GetEncryptionPurpose(channel), ciphertext);
            return ChannelField.EmptyValues.AddRange(JsonSerializer.Deserialize<Dictionary<string, string>>(json)!);
        }
        catch (Exception e) when (e is CryptographicException or FormatException)
        {
            return null;
        }
    }

    public override string ToString() => $"key {Id}";

    private static string GetEncryptionPurpose(ManagedChannel channel)
    {
        var settings = AssociatedDataSettings.Select(name => channel.Settings.GetValueOrDefault(name, ""));
        return string.Join('\n', ["channel", channel.Name, .. settings]);
    }
}
