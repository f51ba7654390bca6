using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Dcron.Core.Trust;

/// <summary>What is done with a node's key besides TLS. Public keys, signatures and what is sealed are in base64.</summary>
public static class NodeKeys
{
    private const int TagSize = 16;

    // Each key of AES is used once.
    private static readonly byte[] Nonce = new byte[12];

    public static string Of(X509Certificate2 certificate) => Convert.ToBase64String(certificate.PublicKey.ExportSubjectPublicKeyInfo());

    public static string Of(AsymmetricAlgorithm key) => Convert.ToBase64String(key.ExportSubjectPublicKeyInfo());

    public static PublicKey Read(string key) => PublicKey.CreateFromSubjectPublicKeyInfo(Convert.FromBase64String(key), out _);

    /// <summary>Whether it is of P-256, and written in the one way by which it would be known when it is revoked.</summary>
    public static bool IsFit(string key) => UnlessMalformed(() =>
    {
        using var read = Read(key).GetECDsaPublicKey();
        return read?.ExportParameters(includePrivateParameters: false).Curve.Oid?.Value == ECCurve.NamedCurves.nistP256.Oid.Value && Of(read!) == key;
    });

    public static string Sign(ECDsa key, string text) => Convert.ToBase64String(key.SignData(Encoding.UTF8.GetBytes(text), HashAlgorithmName.SHA256));

    public static bool HasSigned(string key, string text, string signature) => UnlessMalformed(() =>
    {
        using var read = Read(key).GetECDsaPublicKey();
        return read?.VerifyData(Encoding.UTF8.GetBytes(text), Convert.FromBase64String(signature), HashAlgorithmName.SHA256) == true;
    });

    /// <summary>For the holder of that key alone: ECDH with a key made for this, then AES-GCM.</summary>
    public static string Seal(string text, string key)
    {
        using var once = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        using var cipher = Cipher(once, key);
        var (bytes, tag) = (Encoding.UTF8.GetBytes(text), new byte[TagSize]);
        cipher.Encrypt(Nonce, bytes, bytes, tag);
        return $"{Of(once)}.{Convert.ToBase64String(bytes)}.{Convert.ToBase64String(tag)}";
    }

    /// <exception cref="CryptographicException">It was sealed for another key, or changed since.</exception>
    public static string Open(string sealedText, ECDsa key)
    {
        if (sealedText.Split('.') is not [var once, var text, var tag]) throw new CryptographicException("The encrypted data is corrupt.");
        using var own = ECDiffieHellman.Create(key.ExportParameters(includePrivateParameters: true));
        using var cipher = Cipher(own, once);
        var bytes = Convert.FromBase64String(text);
        cipher.Decrypt(Nonce, bytes, Convert.FromBase64String(tag), bytes);
        return Encoding.UTF8.GetString(bytes);
    }

    private static AesGcm Cipher(ECDiffieHellman own, string other)
    {
        using var theirs = Read(other).GetECDiffieHellmanPublicKey() ?? throw new CryptographicException("The key is not an elliptic curve key.");
        return new AesGcm(own.DeriveKeyFromHmac(theirs.PublicKey, HashAlgorithmName.SHA256, "dcron sealed authority"u8.ToArray()), TagSize);
    }

    private static bool UnlessMalformed(Func<bool> check)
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
