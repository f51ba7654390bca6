using Dcron.Core.Nodes;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Which nodes can be linked, and which take links, by their own settings.</summary>
internal static class ConnectionRules
{
    public const string Key = "dcron.node.connection";

    /// <summary>Without certificates of Dcron's, Akka's transport stays where somebody has set it up: it may be what protects the node.</summary>
    public static bool FitsRemoting(Settings settings) => TrustSettings.IsOn(settings) || !settings.All.Any(setting => setting.Path switch
    {
        $"{NodeAddress.Remoting}.enable-ssl" => setting.Text is not ("off" or "false" or "no"),
        $"{NodeAddress.Remoting}.transport-class" or $"{NodeAddress.Remoting}.byte-order" or $"{NodeAddress.Remoting}.applied-adapters" => true,
        $"{NodeAddress.Remoting}.enable-backwards-compatibility" or "akka.remote.enabled-transports" => true,
        _ => false,
    });

    /// <summary>Why the node has to be a member, as a clause; null: it has not.</summary>
    public static string? WhyMember(Settings settings)
    {
        var keys = new SettingsReader(settings);
        var own = $"@{NodeAddress.Of(NodeAddress.HostOf(settings), 0)[..^1]}{keys.Text($"{NodeAddress.Remoting}.port")}";
        return keys.List(TrustSettings.RolesKey) is not [NodeRoles.Executor] ? "it has a role other than executor"
            : keys.List(NodeAddress.SeedsKey).Any(seed => seed.EndsWith(own, StringComparison.Ordinal)) ? "it is a seed node, which other nodes use to join"
            : keys.IsSet("dcron.first-start.crontab") ? "it loads the jobs in dcron.first-start.crontab"
            : !FitsRemoting(settings) ? "akka.remote configures Akka's own transport or TLS"
            : null;
    }

    public static void Check(SettingsReader keys)
    {
        if (keys.Text(Key) == "link" && WhyMember(keys.Settings) is { } why)
            keys.Complain(Key, $"is set to link, but this node must be a cluster member: {why}", "auto");
    }
}
