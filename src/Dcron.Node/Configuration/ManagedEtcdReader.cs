using Dcron.Node.Hocon;
using static Dcron.Storage.EtcdMembers.ManagedEtcdKeys;

namespace Dcron.Node.Configuration;

internal static class ManagedEtcdReader
{
    private const string DerivedOrigin = "derived";

    /// <summary>Reads the section, and derives the etcd plugin's settings from it. Returns null if this node runs no
    /// etcd.</summary>
    public static ManagedEtcdSettings? Read(SettingsReader keys, string dataDir)
    {
        var settings = keys.Settings;
        if (!keys.IsOn(EnabledKey))
            return null;
        foreach (var key in (string[])["endpoints", "username", "tls.ca-file", "tls.certificate-file"])
        {
            if (settings.Find($"{EtcdStoreOptions.Section}.{key}") is not { } own)
                continue;
            var message = $"applies to an external etcd ({own.Origin}), but {EnabledKey} is on: remove one of the two";
            keys.ReportProblem(own.Path, message);
        }

        var provider = keys.ReadString("akka.persistence.journal.sql.provider-name");
        if (provider.StartsWith(SqlStoreOptions.PostgreSqlProviderPrefix, StringComparison.Ordinal))
            keys.ReportProblem(EnabledKey, "is on, but the journal is in PostgreSQL: remove one of the two");
        if (keys.ReadString(ClientPortKey) == keys.ReadString(PeerPortKey))
            keys.ReportProblem(PeerPortKey, $"is the same as {ClientPortKey}: etcd needs two ports", "2380");

        settings.Set("akka.persistence.journal.plugin", "akka.persistence.journal.etcd", DerivedOrigin);
        settings.Set("akka.persistence.snapshot-store.plugin", "akka.persistence.snapshot-store.etcd", DerivedOrigin);
        SetDefault("akka.persistence.journal.etcd.replay-filter.mode", "repair-by-discard-old");
        SetDefault($"{EtcdStoreOptions.Section}.key-prefix", "dcron/");
        SetDefault($"{EtcdStoreOptions.Section}.quota", "4GiB");

        return new ManagedEtcdSettings(
            new StoreFolder(dataDir),
            keys.ReadString(ProgramKey),
            NodeAddress.GetAdvertisedHost(settings),
            keys.ReadInt(ClientPortKey),
            keys.ReadInt(PeerPortKey),
            keys.ReadInt($"{Section}.snapshots")
        );

        void SetDefault(string key, string value)
        {
            if (settings.Find(key) is null)
                settings.Set(key, value, DerivedOrigin);
        }
    }
}
