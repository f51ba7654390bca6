using Akka.Actor;
using Dcron.Actors.Alerts;
using Dcron.Actors.Audit;
using Dcron.Actors.Channels;
using Dcron.Application.Alerts.Channels;
using Dcron.Application.Alerts.Managed;
using Dcron.Application.Health;
using Dcron.Application.RunReports;
using Dcron.Node.Configuration;

namespace Dcron.Node.Hosting;

internal static class AlertHosting
{
    /// <summary>Call this after adding the actor system, which must start first.</summary>
    public static IServiceCollection AddDcronAlerts(
        this IServiceCollection services,
        NodeConfig config,
        Lazy<OutageState> outages
    )
    {
        if (!config.HasRole(NodeRoles.Scheduler) && !config.HasRole(NodeRoles.Api))
            return services;
        return services
            .AddSingleton<ClusterHealthReader>()
            .AddSingleton<IOutageProbe, OutageProbe>()
            .AddSingleton<IAlertClient>(s => new AlertClient(
                s.GetRequiredService<IReadOnlyActorRegistry>().Get<SchedulerProxy>(),
                s.GetRequiredService<DcronSettings>().ClientTimeout
            ))
            .AddSingleton<IChannelClient>(s =>
                ActivatorUtilities.CreateInstance<ChannelClient>(
                    s,
                    s.GetRequiredService<IReadOnlyActorRegistry>().Get<SchedulerProxy>(),
                    s.GetRequiredService<DcronSettings>().ClientTimeout
                )
            )
            .AddHostedService<Heartbeat>()
            .AddOutageAlerts(config, outages);
    }

    /// <summary>Adds the alerting services that need no actor system.</summary>
    /// <param name="outages">The outage state, which all hosts of the process share. A host may have to resolve an
    /// alert that another host raised, even if the disk is not writable.</param>
    public static IServiceCollection AddOutageAlerts(
        this IServiceCollection services,
        NodeConfig config,
        Lazy<OutageState> outages
    )
    {
        var settings = new Reloadable<AlertSettings>(config.Alerts);
        return services
            .AddSingleton(settings)
            .AddSingleton<HttpSender>()
            .AddSingleton<OAuthTokenProvider>()
            .AddSingleton(s => new ChannelFiles(
                config.DataDir,
                () => Path.Combine(config.DataDir, settings.Value.EncryptionKeyDirectory),
                s.GetRequiredService<ILogger<ChannelFiles>>()
            ))
            .AddSingleton<ChannelReplica>()
            .AddSingleton<ChannelDirectory>()
            .AddSingleton(s => CreateAlerting(s, config, s.GetRequiredService<ChannelDirectory>()))
            .AddSingleton(_ => outages.Value)
            .AddHostedService<OutageWatch>();
    }

    /// <summary>Call before adding the scheduler, which messages the subscriber as soon as it starts.</summary>
    public static AkkaConfigurationBuilder WithChannelSubscriber(
        this AkkaConfigurationBuilder akka,
        IServiceProvider services
    ) =>
        services.GetService<ChannelReplica>() is { } copy
            ? akka.WithActors(
                (system, _) => system.ActorOf(Props.Create(() => new ChannelSubscriber(copy)), ChannelSubscriber.Name)
            )
            : akka;

    private static AlertDependencies CreateAlerting(
        IServiceProvider services,
        NodeConfig config,
        ChannelDirectory channels
    ) =>
        new(
            channels.EffectivePolicy,
            () => CreateSender(services, config, channels.EffectiveSettings),
            () => GetClientWithoutAccessChecks(services),
            cancel => services.GetRequiredService<ClusterHealthReader>().ReadAsync(TimeSpan.FromSeconds(3), cancel)
        );

    private static IDcronClient GetClientWithoutAccessChecks(IServiceProvider services) =>
        services.GetRequiredKeyedService<IDcronClient>(Unguarded.ServiceKey);

    private static AlertSender CreateSender(IServiceProvider services, NodeConfig config, AlertSettings settings)
    {
        var site = config.PublicUrl ?? GetOwnBaseUrl(config);
        var clock = TimeProvider.System;
        var http = services.GetRequiredService<HttpSender>();
        var tokens = services.GetRequiredService<OAuthTokenProvider>();
        return new AlertSender(settings, http, tokens, clock, services.GetRequiredService<ILogger<AlertSender>>())
        {
            ClusterName = services.GetRequiredService<DcronSettings>().ClusterName,
            PublicUrl = site,
            DigestGenerator = (question, cancel) =>
                RunReportDigest.CreateAsync(
                    GetClientWithoutAccessChecks(services),
                    services.GetService<IAudit>() is { IsEnabled: true } audit ? audit : null,
                    services.GetRequiredService<IAlertClient>(),
                    question,
                    site,
                    clock,
                    cancel
                ),
        };
    }

    private static Uri? GetOwnBaseUrl(NodeConfig config)
    {
        if (!config.HasRole(NodeRoles.Api) || config.HttpEndpoint.Port == 0)
            return null;
        var known = config.Hocon.GetString("akka.remote.dot-netty.tcp.public-hostname") is { Length: > 0 } name
            ? name
            : config.RemotingHost;
        var bound = config.HttpEndpoint.Address;
        var host = bound.Equals(IPAddress.Any) || bound.Equals(IPAddress.IPv6Any) ? known : bound.ToString();
        return new UriBuilder(config.ServesHttps ? "https" : "http", host, config.HttpEndpoint.Port).Uri;
    }
}
