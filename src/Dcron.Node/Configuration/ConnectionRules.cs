using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Decides from a node's settings whether it can be a linked executor or accept links.</summary>
internal static class ConnectionRules
{
    public const string Key = "dcron.node.connection";

    /// <summary>
    /// Whether Dcron's own transport may be used. Without Dcron certificates, a customized Akka transport is kept,
    /// because it may be what secures the node.
    /// </summary>
    public static bool CanUseDcronTransport(Settings settings) =>
        TrustSettings.IsOn(settings)
        || !settings.All.Any(setting =>
            setting.Path switch
            {
                $"{NodeAddress.Remoting}.enable-ssl" => setting.Text is not ("off" or "false" or "no"),
                $"{NodeAddress.Remoting}.transport-class"
                or $"{NodeAddress.Remoting}.byte-order"
                or $"{NodeAddress.Remoting}.applied-adapters" => true,
                $"{NodeAddress.Remoting}.enable-backwards-compatibility" or "akka.remote.enabled-transports" => true,
                _ => false,
            }
        );

    /// <summary>Why the node must be a cluster member, as a clause, or null if it can be linked.</summary>
    public static string? WhyMustBeMember(Settings settings)
    {
        var keys = new SettingsReader(settings);
        var own =
            $"@{NodeAddress.Format(NodeAddress.GetAdvertisedHost(settings), 0)[..^1]}{keys.Text($"{NodeAddress.Remoting}.port")}";
        if (keys.List(TrustSettings.RolesKey) is not [NodeRoles.Executor])
            return "it has a role other than executor";
        var isSeed = keys.List(NodeAddress.SeedsKey).Any(seed => seed.EndsWith(own, StringComparison.Ordinal));
        if (isSeed)
            return "it is a seed node, which other nodes use to join";
        if (keys.IsSet("dcron.first-start.crontab"))
            return "it loads the jobs in dcron.first-start.crontab";
        return CanUseDcronTransport(settings) ? null : "akka.remote configures Akka's own transport or TLS";
    }

    public static void Check(SettingsReader keys)
    {
        if (keys.Text(Key) == "link" && WhyMustBeMember(keys.Settings) is { } why)
            keys.ReportProblem(Key, $"is set to link, but this node must be a cluster member: {why}", "auto");
    }
}
