using Akka.Cluster.Tools.Singleton;
using Dcron.Actors.Access;
using Dcron.Actors.Alerts;
using Dcron.Actors.Changes;
using Dcron.Actors.Channels;
using Dcron.Actors.ClusterState;
using Dcron.Actors.Health;
using Dcron.Actors.Links;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Calendars;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Settings;
using Dcron.Actors.Telemetry;
using Dcron.Actors.Trust;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors;

/// <summary>The scheduler and its features. Add the features before <see cref="WithScheduler"/>: each term starts them
/// in that order.</summary>
public static class SchedulerHosting
{
    internal const string SingletonManagerName = "scheduler";
    internal const string ProxyName = "scheduler-proxy";

    public static AkkaConfigurationBuilder WithCalendars(this AkkaConfigurationBuilder builder) =>
        builder.WithFeature(CalendarActor.Feature);

    public static AkkaConfigurationBuilder WithPauses(this AkkaConfigurationBuilder builder) =>
        builder.WithFeature(PauseActor.Feature);

    public static AkkaConfigurationBuilder WithChangeLog(this AkkaConfigurationBuilder builder) =>
        builder.WithFeature(ChangeActor.Feature);

    public static AkkaConfigurationBuilder WithRetention(this AkkaConfigurationBuilder builder) =>
        builder.WithFeature(RetentionReview.Feature);

    public static AkkaConfigurationBuilder WithTokens(this AkkaConfigurationBuilder builder) =>
        builder.WithFeature(TokenActor.Feature);

    public static AkkaConfigurationBuilder WithExecutorRegistry(
        this AkkaConfigurationBuilder builder,
        DcronSettings settings
    ) => settings.AcceptsLinkedExecutors ? builder.WithFeature(ExecutorRegistryActor.Feature) : builder;

    /// <param name="trust">Null if the cluster has no certificates.</param>
    public static AkkaConfigurationBuilder WithTrust(
        this AkkaConfigurationBuilder builder,
        NodeTrust? trust,
        TimeSpan certificateLifetime
    ) => trust is null ? builder : builder.WithFeature(TrustActor.CreateFeature(trust, certificateLifetime));

    /// <param name="trust">Null if the cluster has no certificates.</param>
    public static AkkaConfigurationBuilder WithNodeRecords(this AkkaConfigurationBuilder builder, NodeTrust? trust) =>
        builder.WithFeature(NodeRecordActor.CreateFeature(() => trust?.Current.Cluster));

    public static AkkaConfigurationBuilder WithAlerts(
        this AkkaConfigurationBuilder builder,
        AlertDependencies alerting,
        ChannelReplica channels
    ) =>
        builder
            .WithFeature(ChannelActor.Feature)
            .WithFeature(AlertStartupGate.WrapAlertsFeature(AlertActor.CreateFeature(alerting), channels));

    public static AkkaConfigurationBuilder WithStoreMonitor(
        this AkkaConfigurationBuilder builder,
        Func<Task> forbidGaps
    ) => builder.WithFeature(StoreMonitor.CreateFeature(forbidGaps));

    public static AkkaConfigurationBuilder WithHealthMonitoring(this AkkaConfigurationBuilder builder) =>
        builder.WithFeature(SchedulerHeartbeat.Feature).WithFeature(StallMonitor.Feature);

    /// <summary>Runs the scheduler as a cluster singleton. Call it on nodes that have the scheduler role.</summary>
    public static AkkaConfigurationBuilder WithScheduler(
        this AkkaConfigurationBuilder builder,
        DcronSettings settings,
        FormatGate formats,
        ExecutionTraces? traces,
        TimeProvider clock
    ) =>
        builder.WithActors(
            (system, registry) =>
            {
                var options = new PartitionOptions(formats, traces);
                var features = GetFeatures(system).ToArray();
                // The singleton manager does not replace a stopped singleton, so without a supervisor a failed journal
                // write would end all scheduling.
                var scheduler = Props
                    .Create(() => new SchedulerActor(settings, options, features, clock))
                    .WithBackoffSupervisor();
                var singleton = ClusterSingletonManagerSettings.Create(system).WithRole(NodeRoles.Scheduler);
                var manager = ClusterSingletonManager.Props(scheduler, PoisonPill.Instance, singleton);
                registry.Register<SchedulerActor>(system.ActorOf(manager, SingletonManagerName));
            }
        );

    /// <summary>Starts the proxy that forwards messages to the active scheduler. Call it on every cluster
    /// member.</summary>
    public static AkkaConfigurationBuilder WithSchedulerProxy(this AkkaConfigurationBuilder builder) =>
        builder.WithActors(
            (system, registry) =>
            {
                var singleton = ClusterSingletonProxySettings.Create(system).WithRole(NodeRoles.Scheduler);
                var proxy = ClusterSingletonProxy.Props($"/user/{SingletonManagerName}", singleton);
                registry.Register<SchedulerProxy>(system.ActorOf(proxy, ProxyName));
            }
        );

    private static AkkaConfigurationBuilder WithFeature(
        this AkkaConfigurationBuilder builder,
        SchedulerFeature feature
    ) =>
        builder.WithActors(
            (system, registry) =>
            {
                if (registry.TryGet<SchedulerActor>(out _))
                    throw new InvalidOperationException($"Add the feature '{feature.Name}' before WithScheduler.");
                GetFeatures(system).Add(feature);
            }
        );

    private static FeatureList GetFeatures(ActorSystem system) => system.WithExtension<FeatureList, FeatureListId>();

    private sealed class FeatureList : List<SchedulerFeature>, IExtension;

    private sealed class FeatureListId : ExtensionIdProvider<FeatureList>
    {
        public override FeatureList CreateExtension(ExtendedActorSystem system) => new();
    }
}
