using Dcron.Application.Access;
using Dcron.Core.Access;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

internal static class AccessSettingsReader
{
    private static readonly Expected Domains = new("domain names", "[\"example.org\"]", text =>
        Uri.CheckHostName(text) == UriHostNameType.Dns
    );
    private static readonly Expected Networks = new(
        "IP addresses or networks",
        "[\"10.0.0.5\", \"10.1.0.0/16\"]",
        text => NetworkText.Parse(text) is not null
    );

    /// <param name="secured">Whether the node has a cluster certificate.</param>
    public static AccessSettings Read(SettingsReader root, bool secured, List<string> warnings)
    {
        var keys = root.Under("dcron.auth");
        if (keys.Text("mode") == "anonymous")
            warnings.Add(
                "dcron.auth.mode = anonymous: authentication is disabled, so anyone who can reach this node over HTTP can run commands on every executor"
            );
        return new AccessSettings(
            keys.Text("mode") switch
            {
                "anonymous" => false,
                "auto" => secured,
                _ => true,
            }
        )
        {
            OpenMetrics = keys.IsOn("open-metrics"),
            Proxies =
            [
                .. root.ReadValidatedList("dcron.http.proxies", Networks)
                    .Select(text => NetworkText.Parse(text)!.Value),
            ],
            Restrictions = new Restrictions
            {
                ProtectAdminPauses = keys.IsOn("protect-admin-pauses"),
                RunDuringPause = keys.IsOn("limited.run-during-pause"),
                IgnoreBlackouts = keys.IsOn("limited.ignore-blackouts"),
                MaxPriority = keys.Number("limited.max-priority"),
                OwnerEmailDomains = keys.ReadValidatedList("limited.owner-email-domains", Domains),
            },
        };
    }
}
