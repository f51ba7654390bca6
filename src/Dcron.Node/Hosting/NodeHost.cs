using Akka.Actor;
using Akka.Cluster;
using Akka.Persistence.Etcd;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Sql;
using Dcron.Actors;
using Dcron.Actors.Alerts;
using Dcron.Actors.Changes;
using Dcron.Actors.Channels;
using Dcron.Actors.History.Packs;
using Dcron.Actors.Projection;
using Dcron.Actors.Remoting;
using Dcron.Actors.Stores;
using Dcron.Actors.Upgrades;
using Dcron.Api;
using Dcron.Api.Dkron;
using Dcron.Api.Http;
using Dcron.Api.Metrics;
using Dcron.Api.SignIn;
using Dcron.Application.Events;
using Dcron.Application.Notifications;
using Dcron.Application.Webhooks;
using Dcron.Core.Health;
using Dcron.Node.Configuration;
using Dcron.Node.Listeners;
using Dcron.Node.Logging;
using Dcron.Node.Telemetry;
using Dcron.Node.Trust;
using Dcron.Storage.Etcd;
using Dcron.Storage.Factories;
using Dcron.Ui;
using Serilog;
using ILogger = Serilog.ILogger;

namespace Dcron.Node.Hosting;

/// <summary>Builds a node's host: logging, the actor system and, on API nodes, the web server.</summary>
internal static class NodeHost
{
    // Time for the shutdown phases other than the drain. They normally finish much sooner.
    public static readonly TimeSpan ShutdownMargin = TimeSpan.FromSeconds(60);

    // Disables Akka's automatic join, which would use the seeds or bootstrap a cluster if this node is the first seed.
    private static readonly Config NoAutoJoinConfig = "akka.cluster.seed-nodes = []";

    public static IHost Build(
        NodeConfig config,
        ILogger log,
        LogRing ring,
        NodeCrontabs? crontabs,
        Lazy<OutageState> outages
    )
    {
        if (config.HasRole(NodeRoles.Api))
            return BuildWeb(config, log, ring, crontabs, outages);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        AddNode(builder, config, log, crontabs, outages);
        return builder.Build();
    }

    public static ApiSettings CreateApiSettings(NodeConfig config) =>
        new ApiSettings(config.HttpEndpoint.Address.ToString(), config.AllowInsecureAddresses)
        {
            PublicUrl = config.PublicUrl,
            PublicBadges = [.. config.Hocon.GetStringList("dcron.http.public-badges")],
            MaxConcurrentRequestsPerClient = config.Hocon.GetInt("dcron.http.requests-per-client"),
        }.WithAllowedHostNames(config);

    private static WebApplication BuildWeb(
        NodeConfig config,
        ILogger log,
        LogRing ring,
        NodeCrontabs? crontabs,
        Lazy<OutageState> outages
    )
    {
        // The UI's files are in the program's directory, regardless of the working directory.
        var builder = WebApplication.CreateSlimBuilder(
            new WebApplicationOptions
            {
                ApplicationName = typeof(NodeHost).Assembly.GetName().Name,
                ContentRootPath = AppContext.BaseDirectory,
            }
        );
        builder.WebHost.UseStaticWebAssets();
        AddNode(builder, config, log, crontabs, outages);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            HttpsListener.Listen(kestrel, config);
        });
        builder
            .Services.AddSingleton(ring)
            .AddConnectionLimit(ConnectionShares.Http, log)
            .AddDcronApi(CreateApiSettings(config))
            .AddDkronApi(new DkronSettings(config.Name, config.CorsOrigins))
            .AddSingleton(services => new JobProjection(
                services.GetRequiredService<DcronSettings>().ClientTimeout,
                TimeProvider.System
            ))
            .AddKeyedSingleton<IJobProjection>(Unguarded.ServiceKey, (services, _) =>
                services.GetRequiredService<JobProjection>()
            )
            .AddSingleton<IChangeStore>(services => new ChangeClient(
                services.GetRequiredService<ActorSystem>(),
                services.GetRequiredService<IReadOnlyActorRegistry>().Get<SchedulerProxy>(),
                config.ActorSettings.ClientTimeout
            ))
            .AddDcronMetrics(config.Name)
            .AddJobMetrics(exportsOverOtlp: config.Telemetry?.Metrics is not null)
            .AddDcronBackups()
            .AddDcronSignIn(config.SignIn, config.Trust?.Identity.Cluster ?? "local")
            .AddDcronUi(Path.Combine(config.DataDir, "keys"));
        return builder
            .Build()
            .UseJoinEndpoints(config)
            .UsePublicUrl(config.PublicUrl)
            .UseDkronApi()
            .MapDcronApi()
            .MapDcronMetrics()
            .MapDcronUi();
    }

    private static void AddNode(
        IHostApplicationBuilder builder,
        NodeConfig config,
        ILogger log,
        NodeCrontabs? crontabs,
        Lazy<OutageState> outages
    )
    {
        builder.Logging.ClearProviders();
        if (crontabs is not null)
            builder.Services.AddSingleton(crontabs);
        builder
            .Services.AddSerilog(log)
            .AddSingleton<IHostLifetime, NoSignals>()
            .Configure<HostOptions>(host => host.ShutdownTimeout = config.DrainTimeout + ShutdownMargin)
            .AddSingleton(config)
            .AddSingleton(new Reloadable<NodeConfig>(config))
            .AddSingleton(config.ApplicationLayerOptions)
            .AddSingleton(TimeProvider.System)
            // AddSystemd is not used, because it reports READY as soon as the host has started. A node is ready only
            // once it is a member of its cluster.
            .AddSingleton<ISystemdNotifier, SystemdNotifier>()
            .AddSingleton(_ => config.ActorSettings)
            .AddAkka("dcron", (akka, services) =>
            {
                ConfigureAkka(akka, config, services, log);
#if PETABRIDGE_CMD
                PetabridgeCmd.AddHost(akka, services);
#endif
            })
            .AddKeyedSingleton(Unguarded.ServiceKey, (services, _) =>
                DcronHosting.CreateClient(
                    services.GetRequiredService<ActorSystem>(),
                    services.GetRequiredService<IReadOnlyActorRegistry>(),
                    services.GetRequiredService<DcronSettings>(),
                    TimeProvider.System,
                    services.GetService<JobProjection>()
                )
            )
            .AddDcronAccess(config, fingerprint: () => config.Trust?.Fingerprint)
            .AddHistoryStore(config.Storage)
            .AddDcronAudit(config)
            .AddDcronAlerts(config, outages)
            .AddDcronTrust(config)
            .AddSingleton<FirstStartCrontabImporter>()
            .AddSingleton<Readiness>()
            .AddHostedService<ReadinessNotifier>();
        if (config.HasRole(NodeRoles.Scheduler))
            builder.Services.AddSingleton(services => CreateStoreHealth(config, services));
    }

    private static StoreHealth CreateStoreHealth(NodeConfig config, IServiceProvider services)
    {
        var files = SqliteFolder.CreateHealthCheck(config.Storage);
        return new(() =>
        {
            var system = services.GetRequiredService<ActorSystem>();
            if (StoreMemory.For(system).Refusal is { } refusal)
                return refusal;
            return config.Etcd is null
                ? files?.LatestStatus
                : EtcdStatus.FromHealth(
                    EtcdPersistence.Get(system).LatestHealth,
                    config.Etcd.ManagedSettings?.KnownEtcdMembers
                );
        });
    }

    private static void ConfigureAkka(
        AkkaConfigurationBuilder akka,
        NodeConfig config,
        IServiceProvider services,
        ILogger log
    ) =>
        akka.AddHocon(config.Hocon, HoconAddMode.Prepend)
            .AddHocon(
                config.UsesMembershipTable || config.DiscoversSeeds ? NoAutoJoinConfig : Config.Empty,
                HoconAddMode.Prepend
            )
            .AddHocon(SqlPersistence.DefaultConfiguration, HoconAddMode.Append)
            .AddHocon("akka.persistence.journal.etcd.forbid-gaps = on", HoconAddMode.Append)
            .AddHocon(EtcdPersistence.DefaultConfiguration, HoconAddMode.Append)
            .AddSetup(new EtcdPersistenceSetup().With(EtcdStoreOptions.Section, config.Etcd?.Settings.Client ?? new()))
            .WithAwaitedTerminationCallbacks()
            .WithPostgreSqlPools(config.Storage)
            .WithNodeLog(log, services)
            .WithConfigReloads(config, services)
            .WithChannelSubscriber(services)
            .WithRoleActors(config, services)
            .AddStartup((system, registry) => StartServices(config, services, system, registry));

    private static void StartServices(
        NodeConfig config,
        IServiceProvider services,
        ActorSystem system,
        IActorRegistry registry
    )
    {
        var settings = services.GetRequiredService<DcronSettings>();
        // Run etcd compaction and member health checks on standby nodes too, which do not use the journal.
        if (config.Etcd is not null && config.HasRole(NodeRoles.Scheduler))
            EtcdPersistence.Get(system);
        var cluster = Cluster.Get(system);
        DcronAccess.ConfigureOfflineTokenCache(config, services);
        if (config.HasRole(NodeRoles.Api))
        {
            var listener = Props.Create(() => new UpdateListener(services.GetRequiredService<UpdateRing>()));
            system.ActorOf(listener, UpdateListener.Name);
            var projection = services.GetRequiredService<JobProjection>();
            DcronHosting.StartProjection(system, registry, projection, TimeProvider.System);
            DcronAccess.SubscribeToTokens(system, registry, services);
        }

        if (config.HasRole(NodeRoles.Scheduler))
            AuditHosting.StartAuditStore(system, config);
        if (settings.HasNotifier)
            StartNotifier(config, services, system, registry, settings);
        if (config is { IsStandalone: true, UsesMembershipTable: false })
            cluster.Join(cluster.SelfAddress);
        _ = config.SeedFinder?.JoinAsync(cluster);
    }

    // Actors start in this order.
    private static AkkaConfigurationBuilder WithRoleActors(
        this AkkaConfigurationBuilder akka,
        NodeConfig config,
        IServiceProvider services
    )
    {
        var settings = services.GetRequiredService<DcronSettings>();
        var traces = config.Traces;
        var clock = TimeProvider.System;
        var contact = new ClusterContact(
            config.Seeds,
            config.Trust,
            config.SeedFinder is { } finder ? finder.GetJoinableSeeds : null
        );
        akka.WithMembership(settings, contact, MemberStore.Create(config.Storage), clock);
        if (config.HasRole(NodeRoles.Scheduler))
        {
            var formats = services.GetRequiredService<FormatGate>();
            akka.WithHistory(settings, services.GetRequiredService<PackedHistory>(), formats, clock)
                .WithWatchdog(clock)
                .WithCalendars()
                .WithPauses()
                .WithChangeLog()
                .WithExecutorRegistry(settings)
                .WithNodeRecords(config.Trust)
                .WithTrust(config.Trust, config.Hocon.GetTimeSpan(TrustSettings.CertificateLifetimeKey))
                .WithAlerts(
                    services.GetRequiredService<AlertDependencies>(),
                    services.GetRequiredService<ChannelReplica>()
                )
                .WithRetention()
                .WithHealthMonitoring()
                .WithStoreMonitor(() => JournalGapTrigger.CreateAsync(config.Storage))
                .WithTokens()
                .WithScheduler(settings, formats, traces, clock);
        }

        if (config.HasRole(NodeRoles.Executor))
            akka.WithExecutor(settings, traces, clock, services.GetService<NodeCrontabs>());
        akka.WithSchedulerProxy();
        return ConnectionRules.CanUseDcronTransport(config.RawSettings)
            ? akka.WithTransport(settings, config.Trust, clock)
            : akka;
    }

    private static void StartNotifier(
        NodeConfig config,
        IServiceProvider services,
        ActorSystem system,
        IReadOnlyActorRegistry registry,
        DcronSettings settings
    )
    {
        var client = DcronHosting.CreateClient(system, registry, settings, TimeProvider.System);
        var log = services.GetRequiredService<ILogger<WebhookSender>>();
        var sender = new WebhookSender(WebhookSender.CreateHttpClient(), TimeProvider.System, log);
        var notifier = new DkronWebhookNotifier(config.Webhooks, config.Name, client, sender, TimeProvider.System);
        system.ActorOf(Props.Create(() => new NotifierActor(notifier)), ClusterPeers.NotifierName);
    }
}
