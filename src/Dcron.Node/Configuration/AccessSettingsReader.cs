using Dcron.Core.Access;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

internal static class AccessSettingsReader
{
    private static readonly ValueConstraint ExpectedDomains = new("domain names", "[\"example.org\"]", text =>
        Uri.CheckHostName(text) == UriHostNameType.Dns
    );
    private static readonly ValueConstraint ExpectedNetworks = new(
        "IP addresses or networks",
        "[\"10.0.0.5\", \"10.1.0.0/16\"]",
        text => NetworkText.Parse(text) is not null
    );

    /// <param name="secured">Whether the node has a cluster certificate.</param>
    public static AccessSettings Read(SettingsReader root, bool secured, List<string> warnings)
    {
        var keys = root.ForSection("dcron.auth");
        var mode = keys.ReadString("mode");
        if (mode == "anonymous")
            warnings.Add(
                "dcron.auth.mode = anonymous: authentication is disabled, so anyone who can reach this node over HTTP can run commands on every executor"
            );
        var requiresAuthentication = mode == "auto" ? secured : mode != "anonymous";
        return new AccessSettings(requiresAuthentication)
        {
            AllowsAnonymousMetrics = keys.IsOn("open-metrics"),
            TrustedProxies =
            [
                .. root.ReadValidatedList("dcron.http.proxies", ExpectedNetworks)
                    .Select(text => NetworkText.Parse(text)!.Value),
            ],
            Restrictions = new Restrictions
            {
                ProtectAdminPauses = keys.IsOn("protect-admin-pauses"),
                AllowRunDuringPause = keys.IsOn("limited.run-during-pause"),
                AllowIgnoreBlackouts = keys.IsOn("limited.ignore-blackouts"),
                MaxPriority = keys.ReadInt("limited.max-priority"),
                AllowedOwnerEmailDomains = keys.ReadValidatedList("limited.owner-email-domains", ExpectedDomains),
            },
        };
    }
}
