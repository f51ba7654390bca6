using System.Security.Cryptography;
using Dcron.Core.Trust;
using Microsoft.AspNetCore.DataProtection;

namespace Dcron.Api.Http;

/// <summary>
/// Encrypts data with the cluster key, so that any API node can decrypt it, such as the sign-in state that a browser
/// brings back from the identity provider. ASP.NET's own keys are per node.
/// </summary>
/// <param name="getSharedKey">Returns the key that all API nodes share. Empty until this node has received it.</param>
internal sealed class ClusterProtector(Func<ImmutableArray<byte>> getSharedKey, string purposeChain = "")
    : IDataProtector
{
    private ReadOnlySpan<byte> Key =>
        getSharedKey() is { IsEmpty: false } key
            ? key.AsSpan()
            : throw new CryptographicException("This node has not received the cluster key yet.");

    public IDataProtector CreateProtector(string purpose) =>
        new ClusterProtector(getSharedKey, $"{purposeChain}\n{purpose}");

    public byte[] Protect(byte[] plaintext) => Envelope.Encrypt(Key, purposeChain, plaintext);

    public byte[] Unprotect(byte[] protectedData) => Envelope.Decrypt(Key, purposeChain, protectedData);
}
