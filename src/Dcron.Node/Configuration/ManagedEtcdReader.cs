using Dcron.Node.Hocon;
using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Options;
using static Dcron.Storage.EtcdMembers.ManagedEtcdKeys;

namespace Dcron.Node.Configuration;

internal static class ManagedEtcdReader
{
    private const string Remoting = "akka.remote.dot-netty.tcp";
    private const string Derived = "derived";

    /// <summary>Reads the section, and sets what follows from it for the plugin. Null: this node runs no etcd.</summary>
    public static ManagedEtcdSettings? Read(Settings settings, List<Problem> problems, string dataDir)
    {
        if (Text(RunKey) is not ("on" or "true")) return null;
        foreach (var key in (string[])["endpoints", "username", "tls.ca-file", "tls.certificate-file"])
        {
            if (settings.Find($"{EtcdStore.Section}.{key}") is { } own)
                problems.Add(new Problem(own.Path, $"applies to an external etcd ({own.Origin}), but {RunKey} is on: remove one of the two"));
        }

        if (Text("akka.persistence.journal.sql.provider-name").StartsWith(SqlStore.PostgreSql, StringComparison.Ordinal))
            problems.Add(new Problem(RunKey, "is on, but the journal is in PostgreSQL: remove one of the two"));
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
}
