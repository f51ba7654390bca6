namespace Dcron.Core.Trust;

/// <summary>Signing and encryption with a node's key, outside TLS. Public keys, signatures and ciphertexts are in
/// base64.</summary>
public static class NodeKeys
{
    private const int TagSize = 16;

    // A fixed nonce is safe because each AES key is used only once.
    private static readonly byte[] Nonce = new byte[12];

    public static string ExportPublicKey(X509Certificate2 certificate) =>
        Convert.ToBase64String(certificate.PublicKey.ExportSubjectPublicKeyInfo());

    public static string ExportPublicKey(AsymmetricAlgorithm key) =>
        Convert.ToBase64String(key.ExportSubjectPublicKeyInfo());

    public static PublicKey ImportPublicKey(string key) =>
        PublicKey.CreateFromSubjectPublicKeyInfo(Convert.FromBase64String(key), out _);

    /// <summary>Whether the key is a P-256 key in canonical encoding. Another encoding of the same key would evade its
    /// revocation.</summary>
    public static bool IsValidPublicKey(string key) =>
        FalseIfMalformed(() =>
        {
            using var read = ImportPublicKey(key).GetECDsaPublicKey();
            return read?.ExportParameters(includePrivateParameters: false).Curve.Oid?.Value
                    == ECCurve.NamedCurves.nistP256.Oid.Value
                && ExportPublicKey(read!) == key;
        });

    public static string Sign(ECDsa key, string text) =>
        Convert.ToBase64String(key.SignData(Encoding.UTF8.GetBytes(text), HashAlgorithmName.SHA256));

    public static bool VerifySignature(string key, string text, string signature) =>
        FalseIfMalformed(() =>
        {
            using var read = ImportPublicKey(key).GetECDsaPublicKey();
            var bytes = Encoding.UTF8.GetBytes(text);
            return read?.VerifyData(bytes, Convert.FromBase64String(signature), HashAlgorithmName.SHA256) == true;
        });

    /// <summary>Encrypts for the holder of the key: ECDH with an ephemeral key, then AES-GCM.</summary>
    public static string Encrypt(string text, string key)
    {
        using var ephemeral = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        using var cipher = CreateCipher(ephemeral, key);
        var bytes = Encoding.UTF8.GetBytes(text);
        var tag = new byte[TagSize];
        cipher.Encrypt(Nonce, bytes, bytes, tag);
        return $"{ExportPublicKey(ephemeral)}.{Convert.ToBase64String(bytes)}.{Convert.ToBase64String(tag)}";
    }

    /// <exception cref="CryptographicException">The text was encrypted for another key, or was modified.</exception>
    public static string Decrypt(string sealedText, ECDsa key)
    {
        if (sealedText.Split('.') is not [var once, var text, var tag])
            throw new CryptographicException("The encrypted data is corrupt.");
        using var own = ECDiffieHellman.Create(key.ExportParameters(includePrivateParameters: true));
        using var cipher = CreateCipher(own, once);
        var bytes = Convert.FromBase64String(text);
        cipher.Decrypt(Nonce, bytes, Convert.FromBase64String(tag), bytes);
        return Encoding.UTF8.GetString(bytes);
    }

    private static AesGcm CreateCipher(ECDiffieHellman own, string other)
    {
        using var theirs = ImportPublicKey(other).GetECDiffieHellmanPublicKey()
            ?? throw new CryptographicException("The key is not an elliptic curve key.");
        var hmacKey = "dcron sealed authority"u8.ToArray();
        return new AesGcm(own.DeriveKeyFromHmac(theirs.PublicKey, HashAlgorithmName.SHA256, hmacKey), TagSize);
    }

    private static bool FalseIfMalformed(Func<bool> check)
    {
        try
        {
            return check();
        }
        catch (Exception e) when (e is CryptographicException or FormatException or NotSupportedException)
        {
            return false;
        }
    }
}
