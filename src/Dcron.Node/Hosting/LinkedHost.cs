using Dcron.Actors;
using Dcron.Actors.Links;
using Dcron.Actors.Remoting;
using Dcron.Node.Configuration;
using Dcron.Node.Logging;
using Dcron.Node.Telemetry;
using Dcron.Node.Trust;
using Serilog;
using ILogger = Serilog.ILogger;

namespace Dcron.Node.Hosting;

/// <summary>Builds the host of a linked executor. It is lightweight because it has no remoting, gossip, stores or web
/// server.</summary>
internal static class LinkedHost
{
    /// <summary>In <c>auto</c> mode, this asks the cluster and waits without a timeout.</summary>
    public static async Task<bool> ShouldRunAsLinkedExecutorAsync(
        NodeConfig config,
        ILogger log,
        CancellationToken stop
    )
    {
        var mode = config.Hocon.GetString(ConnectionRules.ConnectionSettingKey);
        if (mode == "member" || config is { Seeds.IsEmpty: true, DiscoversSeeds: false })
            return false;
        if (ConnectionRules.WhyCannotLink(config.RawSettings) is not null)
            return false;
        // A join timeout means that the operator wants the node to give up after a failed join. Only a member does
        // that, so do not link in auto mode.
        var joinTimeout = config.RawSettings.Find("akka.cluster.shutdown-after-unsuccessful-join-seed-nodes");
        if (mode == "auto" && joinTimeout is { Text: not "off" })
            return false;
        var seeds = CreateClusterContact(config).RefreshSeeds();
        log.Information("Connecting to the cluster through {Seeds:l}", string.Join(", ", seeds));
        if (mode == "link")
            return true;
        var why = await LinkHosting.FindLinkRefusalReasonAsync(
            CreateClusterContact(config),
            cause =>
                log.Warning(
                    "Waiting for the cluster. {Trouble:l}. {Advice:l}",
                    cause.TrimEnd('.'),
                    LinkDefaults.AddressChangeAdvice
                ),
            TimeProvider.System,
            stop
        );
        if (why is not null)
            log.Information("Joining as a cluster member because {Reason:l}", why);
        return why is null;
    }

    public static IHost Build(NodeConfig config, ILogger log, NodeCrontabs? crontabs = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var settings = config.ActorSettings;
        var systemd = new SystemdNotifier();
        var port = new IPEndPoint(PortCheck.ResolveRemotingAddress(config.RemotingHost), config.RemotingPort);
        var readiness = new Readiness();
        builder
            .Services.AddSerilog(log)
            .AddSingleton<IHostLifetime, NoSignals>()
            .Configure<HostOptions>(options => options.ShutdownTimeout = config.DrainTimeout + NodeHost.ShutdownMargin)
            .AddSingleton(config)
            .AddSingleton(new Reloadable<NodeConfig>(config))
            .AddSingleton(settings)
            .AddSingleton(readiness)
            .AddSingleton(TimeProvider.System)
            .AddAkka("dcron", (akka, services) =>
                akka.AddHocon(config.Hocon, HoconAddMode.Prepend)
                    .WithAwaitedTerminationCallbacks()
                    .WithNodeLog(log, services)
                    .WithConfigReloads(config, services)
                    .WithLink(settings, CreateExecutor(), TimeProvider.System)
            )
            .AddDcronTrust(config);
        return builder.Build();

        LinkedExecutor CreateExecutor() =>
            new(CreateClusterContact(config), config.Traces, config.Tags, port, ReportReady, ApplyTrust, crontabs);

        void ReportReady()
        {
            if (readiness.IsReady)
                return;
            readiness.IsReady = true;
            systemd.Notify(ServiceState.Ready);
            log.Information("dcron is ready: {Address:l} (node {Node:l})", "linked", config.Name);
        }

        void ApplyTrust(ClusterTrust trust)
        {
            try
            {
                config.TrustFiles?.ApplyUpdate(trust);
            }
            catch (Exception e) when (TrustAgent.IsExpectedException(e))
            {
                // The trust agent also receives this update, retries it and logs a warning.
            }
        }
    }

    private static ClusterContact CreateClusterContact(NodeConfig config) =>
        new(config.Seeds, config.Trust, config.SeedFinder is { } finder ? finder.GetSeedsAndRefresh : null);
}
