using Akka.Persistence.Etcd.Client;
using Dcron.Storage.EtcdMembers;

namespace Dcron.Storage.Options;

/// <summary>How this node runs its member of the cluster's own etcd: <c>dcron.store.etcd</c>.</summary>
/// <param name="Host">By which the other nodes reach this one.</param>
public sealed record ManagedEtcdSettings(StoreFolder Folder, string Program, string Host, int ClientPort, int PeerPort, int Snapshots)
{
    public KnownMembers Known { get; } = new(Folder);

    public string ClientUrl => Url(Host, ClientPort);

    public string PeerUrl => Url(Host, PeerPort);

    public static string Url(string host, int port) => host.Contains(':') ? $"https://[{host}]:{port}" : $"https://{host}:{port}";

    /// <exception cref="StartException">The node runs no etcd.</exception>
    public static ManagedEtcdSettings Of(StorageOptions config) => config.Etcd?.Managed ?? throw new StartException(
        NodeExitCode.Configuration,
        $"The node in {config.DataDir} does not run etcd: that requires the scheduler role and {ManagedEtcdKeys.RunKey} = on. Check --data-dir.");

    /// <summary>Leads a client to whoever votes at the time, with the certificate of the time.</summary>
    public EtcdSettings Lead(EtcdSettings client) => client with
    {
        Client = new() { Endpoints = () => Known.Voters, ConfigureHandler = handler => handler.SslOptions = StoreCertificates.OfClient(Folder) },
    };
}
