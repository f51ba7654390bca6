using System.Net;
using Akka.Hosting;
using Dcron.Actors.Alerts;
using Dcron.Actors.Audit;
using Dcron.Actors.Client;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;
using Dcron.Application.Access;
using Dcron.Application.Alerts;
using Dcron.Application.Alerts.Channels;
using Dcron.Application.Night;
using Dcron.Core.Alerts;
using Dcron.Core.Nodes;
using Dcron.Node.Configuration;

namespace Dcron.Node.Hosting;

/// <summary>Puts alerts into a node. Without a channel or a heartbeat they stay idle, until a reload adds one.</summary>
internal static class AlertHosting
{
    /// <summary>To be added after the actor system, which has to start first.</summary>
    public static IServiceCollection AddDcronAlerts(this IServiceCollection services, NodeConfig config)
    {
        if (!config.Has(NodeRoles.Scheduler) && !config.Has(NodeRoles.Api)) return services;
        var (settings, policies) = (new Reloadable<AlertSettings>(config.Alerts), new Reloadable<AlertPolicy>(config.Alerts.Policy));
        settings.Subscribe(current => policies.Set(current.Policy));
        return services
            .AddSingleton(settings)
            .AddSingleton<HttpSender>()
            .AddSingleton<OAuthTokens>()
            .AddSingleton<OutageProbe>()
            .AddSingleton<IAlertClient>(s =>
                new AlertClient(s.GetRequiredService<IReadOnlyActorRegistry>().Get<SchedulerProxy>(), s.GetRequiredService<DcronSettings>().ClientTimeout))
            .AddSingleton(s => new Alerting(policies, () => SenderOf(s, config, settings.Value), () => ClientOf(s)))
            .AddHostedService<Heartbeat>()
            .AddSingleton<OutageState>()
            .AddHostedService<OutageWatch>();
    }

    private static IDcronClient ClientOf(IServiceProvider services) => services.GetRequiredKeyedService<IDcronClient>(Unguarded.Key);

    private static AlertSender SenderOf(IServiceProvider services, NodeConfig config, AlertSettings settings)
    {
        var (site, clock) = (config.PublicUrl ?? OwnSite(config), TimeProvider.System);
        var (http, tokens) = (services.GetRequiredService<HttpSender>(), services.GetRequiredService<OAuthTokens>());
        return new AlertSender(settings, http, tokens, clock, services.GetRequiredService<ILogger<AlertSender>>())
        {
            Cluster = services.GetRequiredService<DcronSettings>().ClusterName,
            Site = site,
            WriteLetter = (question, cancel) => NightDigest.WriteAsync(
                ClientOf(services), services.GetService<IAudit>() is { IsOn: true } audit ? audit : null, question, site, clock, cancel),
        };
    }

    private static Uri? OwnSite(NodeConfig config)
    {
        if (!config.Has(NodeRoles.Api) || config.Http.Port == 0) return null;
        var known = config.Hocon.GetString("akka.remote.dot-netty.tcp.public-hostname") is { Length: > 0 } name ? name : config.RemotingHost;
        var host = config.Http.Address.Equals(IPAddress.Any) || config.Http.Address.Equals(IPAddress.IPv6Any) ? known : config.Http.Address.ToString();
        return new UriBuilder(config.ServesHttps ? "https" : "http", host, config.Http.Port).Uri;
    }
}
