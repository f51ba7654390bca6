using Akka.Configuration;
using Akka.Persistence.Etcd;

namespace Dcron.Storage.Options;

/// <summary>The node's etcd connection settings, and which data it stores there.</summary>
/// <param name="HistoryMaxBytes">Above this size, the oldest history across all jobs is deleted.</param>
public sealed record EtcdStoreOptions(
    EtcdSettings Settings,
    bool StoresJournal,
    bool StoresHistory,
    long HistoryMaxBytes
)
{
    public const string Section = "akka.persistence.etcd";

    /// <summary>Null for an external etcd.</summary>
    public ManagedEtcdSettings? ManagedSettings { get; init; }

    /// <exception cref="ConfigurationException">A setting of the section is wrong; the message names it.</exception>
    public static EtcdSettings ReadSettings(Config hocon)
    {
        var defaults = EtcdPersistence.DefaultConfiguration.GetConfig(Section);
        return EtcdSettings.From(hocon.HasPath(Section) ? hocon.GetConfig(Section).WithFallback(defaults) : defaults);
    }
}
