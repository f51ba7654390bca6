using System.Numerics;

namespace Dcron.Core.Trust;

/// <summary>Short identifiers of public keys: 130 bits of their SHA-256, in letters and digits.</summary>
public static class Fingerprints
{
    internal const int Length = 22;
    internal const string Alphabet = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    /// <summary>Fingerprints the public key, so all certificates of one key have the same value.</summary>
    public static string Compute(X509Certificate2 certificate) =>
        Compute(certificate.PublicKey.ExportSubjectPublicKeyInfo());

    public static string Compute(ReadOnlySpan<byte> bytes)
    {
        var rest = new BigInteger(SHA256.HashData(bytes), isUnsigned: true);
        Span<char> text = stackalloc char[Length];
        foreach (ref var place in text)
        {
            rest = BigInteger.DivRem(rest, Alphabet.Length, out var digit);
            place = Alphabet[(int)digit];
        }

        return new string(text);
    }
}
