using System.Collections.Immutable;
using System.Net;
using Dcron.Core.Documents;
using Dcron.Node.Configuration;

namespace Dcron.Node.Access;

/// <param name="Required">Every caller has to show who they are.</param>
internal sealed record AccessSettings(bool Required)
{
    public static readonly AccessSettings Open = new(Required: false);

    private const string ProxiesKey = "dcron.http.proxies";

    /// <summary><c>/metrics</c> answers anybody.</summary>
    public bool OpenMetrics { get; init; }

    /// <summary>Who is believed when they say for whom they ask.</summary>
    public ImmutableArray<IPNetwork> Proxies { get; init; } = [];

    /// <param name="secured">The node has a certificate of its cluster.</param>
    public static AccessSettings Read(Settings settings, bool secured, List<Problem> problems, List<string> warnings)
    {
        var mode = settings.Find("dcron.auth.mode")?.Text;
        if (mode == "anonymous")
            warnings.Add("dcron.auth.mode = anonymous: nobody is asked who they are, so whoever reaches this node by HTTP can run commands on every executor");
        return new AccessSettings(mode switch { "anonymous" => false, "auto" => secured, _ => true })
        {
            OpenMetrics = settings.Find("dcron.auth.open-metrics")?.Text is "on" or "true",
            Proxies = [.. ReadProxies(settings, problems)],
        };
    }

    private static IEnumerable<IPNetwork> ReadProxies(Settings settings, List<Problem> problems)
    {
        foreach (var text in settings.Find(ProxiesKey)?.List ?? [])
        {
            if (IPNetwork.TryParse(text, out var network)) yield return network;
            else if (IPAddress.TryParse(text, out var one)) yield return new IPNetwork(one, 8 * one.GetAddressBytes().Length);
            else problems.Add(new Problem(ProxiesKey, $"'{text}' is wrong: expected IP addresses or networks", "[\"10.0.0.5\", \"10.1.0.0/16\"]"));
        }
    }
}
