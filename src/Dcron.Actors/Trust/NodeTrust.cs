using System.Security.Cryptography.X509Certificates;
using Dcron.Core.Trust;

namespace Dcron.Actors.Trust;

/// <summary>The credentials of a running node, which change while it runs. For any thread; nothing here reads a file.</summary>
public sealed class NodeTrust(NodeCredentials first, TimeProvider clock)
{
    private volatile NodeCredentials present = first;

    /// <summary>Certificate, authorities or revocations are others now. Raised on any thread.</summary>
    public event EventHandler? Changed;

    public NodeCredentials Present => present;

    /// <summary>With its key.</summary>
    public X509Certificate2 Certificate => present.Certificate;

    public NodeIdentity Identity { get; } = first.IdentityOf(first.Certificate) ?? throw new ArgumentException(
        "This is not a node certificate.", nameof(first));

    /// <summary>What new tokens carry; null: the cluster has no authority of its own.</summary>
    // Of the old authority until it is gone: all certificates lead to that one.
    public string? Fingerprint => present is { RolesByName: null, Roots: [var oldest, ..] } ? Fingerprints.Of(oldest) : null;

    /// <inheritdoc cref="NodeCredentials.Check"/>
    public PeerCheck Check(X509Certificate2? peer, IEnumerable<X509Certificate2>? sent = null, string? host = null) =>
        present.Check(peer, sent ?? [], host, clock.GetUtcNow());

    public void Replace(NodeCredentials next)
    {
        present = next;
        Changed?.Invoke(this, EventArgs.Empty);
    }
}
