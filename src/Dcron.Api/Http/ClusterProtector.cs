using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.DataProtection;

namespace Dcron.Api.Http;

/// <summary>
/// Seals what a browser carries to the provider and back, so that whichever api node it comes back to can open it. ASP.NET's own keys are each
/// node's alone.
/// </summary>
/// <param name="sharedKey">The same on all api nodes; empty: not heard yet.</param>
internal sealed class ClusterProtector(Func<ImmutableArray<byte>> sharedKey, string purposes = "") : IDataProtector
{
    private const int NonceSize = 12;
    private const int TagSize = 16;
    private const int HeadSize = NonceSize + TagSize;

    public IDataProtector CreateProtector(string purpose) => new ClusterProtector(sharedKey, $"{purposes}\n{purpose}");

    public byte[] Protect(byte[] plaintext)
    {
        var box = new byte[HeadSize + plaintext.Length];
        RandomNumberGenerator.Fill(box.AsSpan(..NonceSize));
        using var cipher = Cipher();
        cipher.Encrypt(box.AsSpan(..NonceSize), plaintext, box.AsSpan(HeadSize), box.AsSpan(NonceSize..HeadSize));
        return box;
    }

    public byte[] Unprotect(byte[] protectedData)
    {
        if (protectedData.Length < HeadSize) throw new CryptographicException("The protected data is truncated.");
        var plaintext = new byte[protectedData.Length - HeadSize];
        using var cipher = Cipher();
        cipher.Decrypt(protectedData.AsSpan(..NonceSize), protectedData.AsSpan(HeadSize), protectedData.AsSpan(NonceSize..HeadSize), plaintext);
        return plaintext;
    }

    private AesGcm Cipher() => sharedKey() is { IsEmpty: false } key
        ? new AesGcm(HMACSHA256.HashData(key.AsSpan(), Encoding.UTF8.GetBytes(purposes)), TagSize)
        : throw new CryptographicException("This node has not received the cluster key yet.");
}
