using System.Security.Cryptography.X509Certificates;

namespace Dcron.Actors.Trust;

/// <summary>A running node's replaceable credentials. Thread-safe, and never reads a file.</summary>
public sealed class NodeTrust(NodeCredentials first, TimeProvider clock)
{
    private volatile NodeCredentials current = first;

    /// <summary>Raised on any thread when the certificate, the CAs or the revocations change.</summary>
    public event EventHandler? Changed;

    public NodeCredentials Current => current;

    /// <summary>The certificate with its private key.</summary>
    public X509Certificate2 Certificate => current.Certificate;

    public NodeIdentity Identity { get; } =
        first.IdentityOf(first.Certificate)
        ?? throw new ArgumentException("This is not a node certificate.", nameof(first));

    /// <summary>The CA fingerprint that new tokens carry. Null if the cluster has no CA of its own.</summary>
    // During a rotation, use the old CA until it is removed: all certificates chain to it.
    public string? Fingerprint =>
        current is { RolesByName: null, Roots: [var oldest, ..] } ? Fingerprints.Compute(oldest) : null;

    /// <inheritdoc cref="NodeCredentials.Check"/>
    public PeerCheck Check(X509Certificate2? peer, IEnumerable<X509Certificate2>? sent = null, string? host = null) =>
        current.Check(peer, sent ?? [], host, clock.GetUtcNow());

    public void Replace(NodeCredentials next)
    {
        current = next;
        Changed?.Invoke(this, EventArgs.Empty);
    }
}
