using System.Collections.Immutable;
using System.Security.Cryptography;
using Dcron.Core.Trust;
using Microsoft.AspNetCore.DataProtection;

namespace Dcron.Api.Http;

/// <summary>
/// Seals what a browser carries to the provider and back, so that whichever api node it comes back to can open it. ASP.NET's own keys are each
/// node's alone.
/// </summary>
/// <param name="sharedKey">The same on all api nodes; empty: not heard yet.</param>
internal sealed class ClusterProtector(Func<ImmutableArray<byte>> sharedKey, string purposes = "") : IDataProtector
{
    private ReadOnlySpan<byte> Key =>
        sharedKey() is { IsEmpty: false } key ? key.AsSpan() : throw new CryptographicException("This node has not received the cluster key yet.");

    public IDataProtector CreateProtector(string purpose) => new ClusterProtector(sharedKey, $"{purposes}\n{purpose}");

    public byte[] Protect(byte[] plaintext) => Envelope.Seal(Key, purposes, plaintext);

    public byte[] Unprotect(byte[] protectedData) => Envelope.Open(Key, purposes, protectedData);
}
