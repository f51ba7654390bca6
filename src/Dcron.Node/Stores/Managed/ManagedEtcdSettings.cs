using Akka.Persistence.Etcd.Client;
using Dcron.Core.Documents;
using Dcron.Node.Configuration;
using Dcron.Node.Stores.Etcd;

namespace Dcron.Node.Stores.Managed;

/// <summary>How this node runs its member of the cluster's own etcd: <c>dcron.store.etcd</c>.</summary>
/// <param name="Host">By which the other nodes reach this one.</param>
internal sealed record ManagedEtcdSettings(StoreFolder Folder, string Program, string Host, int ClientPort, int PeerPort, int Snapshots)
{
    public const string Section = "dcron.store.etcd";
    public const string RunKey = $"{Section}.run";
    public const string ProgramKey = $"{Section}.program";
    public const string ClientPortKey = $"{Section}.client-port";
    public const string PeerPortKey = $"{Section}.peer-port";

    private const string Remoting = "akka.remote.dot-netty.tcp";
    private const string Derived = "derived";

    public KnownMembers Known { get; } = new(Folder);

    public string ClientUrl => Url(Host, ClientPort);

    public string PeerUrl => Url(Host, PeerPort);

    public static string Url(string host, int port) => host.Contains(':') ? $"https://[{host}]:{port}" : $"https://{host}:{port}";

    /// <exception cref="StartException">The node runs no etcd.</exception>
    public static ManagedEtcdSettings Of(NodeConfig config) => config.Etcd?.Managed ?? throw new StartException(
        NodeExitCode.Configuration, $"The node in {config.DataDir} runs no etcd: that takes the role scheduler and {RunKey} = on. Is --data-dir right?");

    /// <summary>Reads the section, and sets what follows from it for the plugin. Null: this node runs no etcd.</summary>
    public static ManagedEtcdSettings? Read(Settings settings, List<Problem> problems, string dataDir)
    {
        if (Text(RunKey) is not ("on" or "true")) return null;
        foreach (var key in (string[])["endpoints", "username", "tls.ca-file", "tls.certificate-file"])
        {
            if (settings.Find($"{EtcdStore.Section}.{key}") is { } own)
                problems.Add(new Problem(own.Path, $"is for an etcd of your own ({own.Origin}), but {RunKey} is on: take out one of the two"));
        }

        if (Text("akka.persistence.journal.sql.provider-name").StartsWith(Sql.SqlStore.PostgreSql, StringComparison.Ordinal))
            problems.Add(new Problem(RunKey, "is on, but the journal is in PostgreSQL: take out one of the two"));
        if (Text(ClientPortKey) == Text(PeerPortKey)) problems.Add(new Problem(PeerPortKey, $"is the same as {ClientPortKey}: etcd needs two ports", "2380"));

        settings.Set("akka.persistence.journal.plugin", "akka.persistence.journal.etcd", Derived);
        settings.Set("akka.persistence.snapshot-store.plugin", "akka.persistence.snapshot-store.etcd", Derived);
        Default("akka.persistence.journal.etcd.replay-filter.mode", "repair-by-discard-old");
        Default($"{EtcdStore.Section}.key-prefix", "dcron/");
        Default($"{EtcdStore.Section}.quota", "4GiB");

        var host = Text($"{Remoting}.public-hostname") is { Length: > 0 } told ? told : Text($"{Remoting}.hostname");
        return new ManagedEtcdSettings(
            new StoreFolder(dataDir), Text(ProgramKey), host.Trim('[', ']'), Number(ClientPortKey), Number(PeerPortKey), Number($"{Section}.snapshots"));

        string Text(string key) => settings.Find(key)?.Text ?? "";

        // What is no number has been complained about by then.
        int Number(string key) => int.TryParse(Text(key), out var number) ? number : 0;

        void Default(string key, string value)
        {
            if (settings.Find(key) is null) settings.Set(key, value, Derived);
        }
    }

    /// <summary>Leads a client to whoever votes at the time, with the certificate of the time.</summary>
    public EtcdSettings Lead(EtcdSettings client) => client with
    {
        Client = new() { Endpoints = () => Known.Voters, ConfigureHandler = handler => handler.SslOptions = StoreCertificates.OfClient(Folder) },
    };
}
