using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Decides from a node's settings whether it can be a linked executor or accept links.</summary>
internal static class ConnectionRules
{
    public const string ConnectionSettingKey = "dcron.node.connection";

    /// <summary>Whether Dcron's own transport may be used. Without Dcron certificates, a customized Akka transport is
    /// kept, because it may be what secures the node.</summary>
    public static bool CanUseDcronTransport(Settings settings) =>
        TrustSettings.IsCertificateConfigured(settings)
        || !settings.All.Any(setting =>
            setting.Path switch
            {
                $"{NodeAddress.RemotingSection}.enable-ssl" => setting.Text is not ("off" or "false" or "no"),
                $"{NodeAddress.RemotingSection}.transport-class"
                or $"{NodeAddress.RemotingSection}.byte-order"
                or $"{NodeAddress.RemotingSection}.applied-adapters" => true,
                $"{NodeAddress.RemotingSection}.enable-backwards-compatibility" or "akka.remote.enabled-transports" =>
                    true,
                _ => false,
            }
        );

    /// <summary>Why the node must be a cluster member, as a clause, or null if it can be linked.</summary>
    public static string? WhyCannotLink(Settings settings)
    {
        var keys = new SettingsReader(settings);
        var own =
            $"@{NodeAddress.Format(NodeAddress.GetAdvertisedHost(settings), 0)[..^1]}{keys.ReadString($"{NodeAddress.RemotingSection}.port")}";
        if (keys.ReadList(TrustSettings.RolesKey) is not [NodeRoles.Executor])
            return "it has a role other than executor";
        var isSeed = keys.ReadList(NodeAddress.SeedsKey).Any(seed => seed.EndsWith(own, StringComparison.Ordinal));
        if (isSeed)
            return "it is a seed node, which other nodes use to join";
        if (keys.IsSet("dcron.first-start.crontab"))
            return "it loads the jobs in dcron.first-start.crontab";
        return CanUseDcronTransport(settings) ? null : "akka.remote configures Akka's own transport or TLS";
    }

    public static void Validate(SettingsReader keys)
    {
        if (keys.ReadString(ConnectionSettingKey) != "link" || WhyCannotLink(keys.Settings) is not { } why)
            return;
        var message = $"is set to link, but this node must be a cluster member: {why}";
        keys.ReportProblem(ConnectionSettingKey, message, "auto");
    }
}
