using Akka.Actor;
using Akka.Hosting;
using Dcron.Actors.Access;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;
using Dcron.Application.Access;
using Dcron.Core.Access;
using Dcron.Core.Nodes;
using Dcron.Node.Configuration;

namespace Dcron.Node.Hosting;

/// <summary>The services by which a node knows who is asking, and what they may do.</summary>
internal static class DcronAccess
{
    /// <summary>The way to the cluster's tokens; to be added after the actor system, which has to start first.</summary>
    /// <param name="fingerprint">Of the cluster's present authority; null: it has none.</param>
    public static IServiceCollection AddDcronAccess(this IServiceCollection services, NodeConfig config, Func<string?> fingerprint)
    {
        services.AddSingleton(config.Access).AddSingleton<TokenCopy>().AddSingleton(new TokenFactory(fingerprint));
        services.AddSingleton<ITokenClient>(s => new TokenClient(
            s.GetRequiredService<IReadOnlyActorRegistry>().Get<SchedulerProxy>(),
            s.GetRequiredService<TokenCopy>(),
            s.GetRequiredService<DcronSettings>().ClientTimeout));
        if (!config.Has(NodeRoles.Scheduler)) return services;
        return services
            .AddSingleton(s => ActivatorUtilities.CreateInstance<AdminTokenIntake>(s, config.DataDir, () => s.GetRequiredService<ITokenClient>()))
            .AddHostedService(s => s.GetRequiredService<AdminTokenIntake>());
    }

    /// <summary>Comes before <see cref="FollowTokens"/>. A node that may not keep them deletes those of its earlier settings.</summary>
    public static void KeepOfflineTokens(NodeConfig config, IServiceProvider services)
    {
        var tokens = new OfflineTokens(config.DataDir, TimeProvider.System);
        if (config is { Crontabs.WatchesAny: true, Access.Required: true, ActorSettings.IsOnlyScheduler: true } && config.Has(NodeRoles.Api))
            tokens.Follow(services.GetRequiredService<TokenCopy>());
        else
            tokens.Save(TokenState.Empty);
    }

    /// <summary>For nodes with role api.</summary>
    public static void FollowTokens(ActorSystem system, IReadOnlyActorRegistry registry, IServiceProvider services)
    {
        var (copy, asks) = (services.GetRequiredService<TokenCopy>(), services.GetRequiredService<AccessSettings>().Required);
        var scheduler = registry.Get<SchedulerProxy>();
        system.ActorOf(Props.Create(() => new TokenSubscriber(copy, scheduler, asks, TimeProvider.System)), TokenSubscriber.Name);
    }
}
