using System.Globalization;
using System.Net;
using Dcron.Application.Access;
using Dcron.Core.Access;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

internal static class AccessSettingsReader
{
    private const string ProxiesKey = "dcron.http.proxies";
    private const string PriorityKey = "dcron.auth.limited.max-priority";
    private const string DomainsKey = "dcron.auth.limited.owner-email-domains";

    /// <param name="secured">The node has a certificate of its cluster.</param>
    public static AccessSettings Read(Settings settings, bool secured, List<Problem> problems, List<string> warnings)
    {
        var mode = settings.Find("dcron.auth.mode")?.Text;
        if (mode == "anonymous")
            warnings.Add(
                "dcron.auth.mode = anonymous: authentication is disabled, so anyone who can reach this node over HTTP can run commands on every executor");
        return new AccessSettings(mode switch { "anonymous" => false, "auto" => secured, _ => true })
        {
            OpenMetrics = settings.Find("dcron.auth.open-metrics")?.Text is "on" or "true",
            Proxies = [.. ReadProxies(settings, problems)],
            Restrictions = ReadRestrictions(settings, problems),
        };
    }

    private static Restrictions ReadRestrictions(Settings settings, List<Problem> problems)
    {
        var domains = settings.Find(DomainsKey)?.List ?? [];
        foreach (var domain in domains.Where(text => Uri.CheckHostName(text) != UriHostNameType.Dns))
            problems.Add(new Problem(DomainsKey, $"'{domain}' is invalid: expected domain names", "[\"example.org\"]"));
        if (!int.TryParse(settings.Find(PriorityKey)?.Text, CultureInfo.InvariantCulture, out var priority)) priority = Restrictions.HighestPriority;
        if (priority is < 0 or > Restrictions.HighestPriority)
            problems.Add(new Problem(PriorityKey, $"'{priority}' is invalid: expected a whole number from 0 to {Restrictions.HighestPriority}", "0"));
        return new Restrictions
        {
            ProtectAdminPauses = settings.Find("dcron.auth.protect-admin-pauses")?.Text is "on" or "true",
            RunDuringPause = settings.Find("dcron.auth.limited.run-during-pause")?.Text is not ("off" or "false"),
            IgnoreBlackouts = settings.Find("dcron.auth.limited.ignore-blackouts")?.Text is not ("off" or "false"),
            MaxPriority = priority,
            OwnerEmailDomains = domains,
        };
    }

    private static IEnumerable<IPNetwork> ReadProxies(Settings settings, List<Problem> problems)
    {
        foreach (var text in settings.Find(ProxiesKey)?.List ?? [])
        {
            if (IPNetwork.TryParse(text, out var network)) yield return network;
            else if (IPAddress.TryParse(text, out var one)) yield return new IPNetwork(one, 8 * one.GetAddressBytes().Length);
            else problems.Add(new Problem(ProxiesKey, $"'{text}' is invalid: expected IP addresses or networks", "[\"10.0.0.5\", \"10.1.0.0/16\"]"));
        }
    }
}
