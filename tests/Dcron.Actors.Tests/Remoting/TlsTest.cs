using Dcron.Actors.Trust;
using Dcron.Core.Trust;

namespace Dcron.Actors.Tests.Remoting;

/// <summary>Base class that provides a CA and starts nodes with certificates that it has issued.</summary>
public abstract class TlsTest : IAsyncDisposable
{
    private readonly CertificateAuthority authority = CertificateAuthority.Create("test", Now.AddYears(-1));
    private readonly List<TlsNode> nodes = [];

    private protected static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(nodes.Select(node => node.System.Terminate()));
        GC.SuppressFinalize(this);
    }

    /// <param name="by">The CA that signs the certificate, or null for the cluster's CA. The credentials trust only the
    /// cluster's CA in either case.</param>
    private protected NodeCredentials IssueCredentials(
        string name,
        string role,
        CertificateAuthority? by = null,
        int daysAgo = 0
    ) =>
        NodeCredentials.ForBuiltInAuthority(
            Pem.ReadCertificateWithKey(
                (by ?? authority).IssuePem(
                    new NodeIdentity("c1", name, [role]),
                    [],
                    Now.AddDays(-daysAgo),
                    CertificateAuthority.DefaultNodeCertificateLifetime
                )
            ),
            new ClusterTrust("c1", 1, Pem.Export([authority.Certificate]), [])
        );

    private protected TlsNode Start(string name, string role, string settings = "") =>
        Start(IssueCredentials(name, role), settings);

    private protected TlsNode Start(NodeCredentials? credentials, string settings = "")
    {
        nodes.Add(new TlsNode(credentials is null ? null : new NodeTrust(credentials, TimeProvider.System), settings));
        return nodes[^1];
    }

    private protected async Task<TlsNode> BootstrapClusterAsync()
    {
        var first = Start("first", "scheduler");
        await first.JoinAsync(first);
        return first;
    }
}
