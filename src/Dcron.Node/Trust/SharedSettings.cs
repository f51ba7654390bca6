using Dcron.Core.Nodes;
using Dcron.Core.Trust;
using Dcron.Node.Configuration;
using Dcron.Node.Stores.Managed;

namespace Dcron.Node.Trust;

/// <summary>The settings that a node hands on to one that joins: those that must agree, and to a scheduler node alone those of the store.</summary>
internal static class SharedSettings
{
    private static readonly string[] OfAll =
        ["dcron.cluster.name", "dcron.cluster.death-certificate", "dcron.executor.warrant", "akka.cluster.failure-detector"];

    private static readonly string[] OfSchedulers =
    [
        "akka.persistence", "akka.coordination", "akka.cluster.singleton", "akka.cluster.split-brain-resolver", "dcron.postgresql", "dcron.history",
        "dcron.scheduler", "dcron.limits", "dcron.dkron", "dcron.audit", ManagedEtcdSettings.RunKey, TrustSettings.LifetimeKey,
    ];

    public static Settings For(TrustedNode node, NodeConfig own, ClusterTrust cluster)
    {
        var schedules = node.Roles.Contains(NodeRoles.Scheduler);
        string[] sections = schedules ? [.. OfAll, .. OfSchedulers] : OfAll;
        var shared = new Settings();
        shared.Set(ConfigLayers.BeyondDefaults(own.Given).Where(s => sections.Any(section => s.Path == section || HoconPath.IsUnder(s.Path, section))));
        if (schedules && !own.KeepsList) shared.Set(new Setting(TrustSettings.SeedsKey, null, [.. TrustSettings.SeedsOf(cluster)], own.Name));
        return shared;
    }
}
