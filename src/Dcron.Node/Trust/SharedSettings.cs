using Dcron.Node.Configuration;
using Dcron.Node.Hocon;

namespace Dcron.Node.Trust;

/// <summary>The settings that a joining node receives: those that all nodes must agree on, plus the store settings for
/// a scheduler node.</summary>
internal static class SharedSettings
{
    private static readonly string[] SectionsForAllNodes =
    [
        "dcron.cluster.name",
        "dcron.cluster.death-certificate",
        "dcron.executor.warrant",
        "akka.cluster.failure-detector",
    ];

    private static readonly string[] SectionsForSchedulers =
    [
        "akka.persistence",
        "akka.coordination",
        "akka.cluster.singleton",
        "akka.cluster.split-brain-resolver",
        "dcron.postgresql",
        "dcron.history",
        "dcron.scheduler",
        "dcron.limits",
        "dcron.dkron",
        "dcron.audit",
        ManagedEtcdKeys.EnabledKey,
        TrustSettings.CertificateLifetimeKey,
    ];

    public static Settings SelectForNode(TrustedNode node, NodeConfig own, ClusterTrust cluster)
    {
        var schedules = node.Roles.Contains(NodeRoles.Scheduler);
        string[] sections = schedules ? [.. SectionsForAllNodes, .. SectionsForSchedulers] : SectionsForAllNodes;
        var portable = ConfigLayers
            .GetNonDefaultSettings(own.RawSettings)
            .ExceptBy(FindLocalStoreKeys(own), s => s.Path);
        var shared = new Settings(
            portable.Where(s => sections.Any(section => ConfigReload.IsInSection(s.Path, section)))
        );
        if (schedules && !own.UsesMembershipTable)
            shared.Set(new Setting(NodeAddress.SeedsKey, null, [.. TrustSettings.GetSeedAddresses(cluster)], own.Name));
        return shared;
    }

    /// <summary>Keys that address the store by loopback or a Unix socket, which would be a different store on another
    /// machine. Empty for a single-machine cluster.</summary>
    public static string[] FindLocalStoreKeys(NodeConfig own) =>
        IsLoopbackOrUnixSocket(NodeAddress.Format(NodeAddress.GetAdvertisedHost(own.RawSettings), own.RemotingPort))
            ? []
            :
            [
                .. own
                    .RawSettings.All.Where(one => GetStoreAddresses(one).Any(IsLoopbackOrUnixSocket))
                    .Select(one => one.Path),
            ];

    private static IEnumerable<string> GetStoreAddresses(Setting setting)
    {
        if (setting.Path == "akka.persistence.etcd.endpoints")
            return setting.List ?? [];
        return setting.Path.EndsWith(".connection-string", StringComparison.Ordinal)
            ? ConnectionStrings.GetHosts(setting.Text ?? "")
            : [];
    }

    private static bool IsLoopbackOrUnixSocket(string server) =>
        server is ['/' or '@', ..] or "::1"
        || (Uri.TryCreate("http://" + server.Split("://")[^1], UriKind.Absolute, out var url) && url.IsLoopback);
}
