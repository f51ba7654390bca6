namespace Dcron.Core.Trust;

/// <summary>Authenticated encryption with a shared key: AES-256-GCM with a random nonce, under a subkey for each
/// purpose.</summary>
public static class Envelope
{
    private const int NonceSize = 12;
    private const int TagSize = 16;
    private const int HeaderSize = NonceSize + TagSize;

    public static byte[] Encrypt(ReadOnlySpan<byte> key, string purpose, ReadOnlySpan<byte> plaintext)
    {
        var box = new byte[HeaderSize + plaintext.Length];
        RandomNumberGenerator.Fill(box.AsSpan(..NonceSize));
        using var cipher = CreateCipher(key, purpose);
        cipher.Encrypt(box.AsSpan(..NonceSize), plaintext, box.AsSpan(HeaderSize), box.AsSpan(NonceSize..HeaderSize));
        return box;
    }

    /// <exception cref="CryptographicException">The key or purpose is wrong, or the data was modified.</exception>
    public static byte[] Decrypt(ReadOnlySpan<byte> key, string purpose, ReadOnlySpan<byte> box)
    {
        if (box.Length < HeaderSize)
            throw new CryptographicException("The protected data is truncated.");
        var plaintext = new byte[box.Length - HeaderSize];
        using var cipher = CreateCipher(key, purpose);
        cipher.Decrypt(box[..NonceSize], box[HeaderSize..], box[NonceSize..HeaderSize], plaintext);
        return plaintext;
    }

    private static AesGcm CreateCipher(ReadOnlySpan<byte> key, string purpose) =>
        new(HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(purpose)), TagSize);
}
