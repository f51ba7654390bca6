using System.Security.Cryptography.X509Certificates;

namespace Dcron.Actors.Trust;

/// <summary>A running node's replaceable credentials. Thread-safe, and never reads a file.</summary>
public sealed class NodeTrust(NodeCredentials initialCredentials, TimeProvider clock)
{
    private volatile NodeCredentials currentCredentials = initialCredentials;

    /// <summary>Raised on any thread when the certificate, the CAs or the revocations change.</summary>
    public event EventHandler? Changed;

    public NodeCredentials Current => currentCredentials;

    /// <summary>The certificate with its private key.</summary>
    public X509Certificate2 Certificate => currentCredentials.Certificate;

    public NodeIdentity Identity { get; } =
        initialCredentials.GetClaimedIdentity(initialCredentials.Certificate)
        ?? throw new ArgumentException("This is not a node certificate.", nameof(initialCredentials));

    /// <summary>The CA fingerprint that new tokens carry. Null if the cluster has no CA of its own.</summary>
    // During a rotation, use the old CA until it is removed: all certificates chain to it.
    public string? Fingerprint =>
        currentCredentials is { RolesByName: null, Roots: [var oldest, ..] } ? Fingerprints.Compute(oldest) : null;

    /// <inheritdoc cref="NodeCredentials.ValidatePeer"/>
    public PeerCheck VerifyPeerCertificate(
        X509Certificate2? peer,
        IEnumerable<X509Certificate2>? sent = null,
        string? host = null
    ) => currentCredentials.ValidatePeer(peer, sent ?? [], host, clock.GetUtcNow());

    public void ReplaceCredentials(NodeCredentials next)
    {
        currentCredentials = next;
        Changed?.Invoke(this, EventArgs.Empty);
    }
}
