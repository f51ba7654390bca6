using Dcron.Storage.EtcdMembers;

namespace Dcron.Storage.Options;

/// <summary>The <c>dcron.store.etcd</c> settings of this node's managed etcd member.</summary>
/// <param name="Host">The address at which other nodes reach this one.</param>
public sealed record ManagedEtcdSettings(
    StoreFolder Folder,
    string Program,
    string Host,
    int ClientPort,
    int PeerPort,
    int SnapshotsToKeep
)
{
    public KnownMembers KnownEtcdMembers { get; } = new(Folder);

    public string ClientUrl => FormatUrl(Host, ClientPort);

    public string PeerUrl => FormatUrl(Host, PeerPort);

    public static string FormatUrl(string host, int port) =>
        host.Contains(':') ? $"https://[{host}]:{port}" : $"https://{host}:{port}";

    /// <exception cref="StartException">The node runs no etcd.</exception>
    public static ManagedEtcdSettings From(StorageOptions config) =>
        config.Etcd?.ManagedSettings
        ?? throw new StartException(
            NodeExitCode.ConfigurationError,
            $"The node in {config.DataDir} does not run etcd: that requires the scheduler role and {ManagedEtcdKeys.EnabledKey} = on. Check --data-dir."
        );

    /// <summary>Configures a client to always use the current voters and the current certificate.</summary>
    public EtcdSettings ConfigureClient(EtcdSettings client) =>
        client with
        {
            Client = new()
            {
                Endpoints = () => KnownEtcdMembers.VoterUrls,
                ConfigureHandler = handler => handler.SslOptions = StoreCertificates.CreateClientOptions(Folder),
            },
        };
}
