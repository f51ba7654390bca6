using Akka.Actor;
using Akka.Hosting;
using Dcron.Actors;
using Dcron.Actors.Access;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Core.Nodes;
using Dcron.Node.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Dcron.Node.Access;

/// <summary>Client and picture of all jobs as the node itself has them, bound to no caller. Nothing of them may reach one.</summary>
internal static class Unguarded
{
    /// <summary>Their key among the services. Whoever asks without it gets those of the present <see cref="Visit"/>.</summary>
    public const string Key = "unguarded";
}

/// <summary>The services by which a node knows who is asking, and what they may do.</summary>
internal static class DcronAccess
{
    /// <summary>The way to the cluster's tokens; to be added after the actor system, which has to start first.</summary>
    /// <param name="fingerprint">Of the cluster's present authority; null: it has none.</param>
    public static IServiceCollection AddDcronAccess(this IServiceCollection services, NodeConfig config, Func<string?> fingerprint)
    {
        services.AddSingleton(config.Access).AddSingleton<TokenCopy>().AddSingleton(new TokenMint(fingerprint));
        services.AddSingleton<ITokenClient>(s => new TokenClient(
            s.GetRequiredService<IReadOnlyActorRegistry>().Get<DcronClient>(),
            s.GetRequiredService<TokenCopy>(),
            s.GetRequiredService<DcronSettings>().ClientTimeout));
        if (!config.Has(NodeRoles.Scheduler)) return services;
        return services
            .AddSingleton(s => ActivatorUtilities.CreateInstance<AdminTokenIntake>(s, config.DataDir, () => s.GetRequiredService<ITokenClient>()))
            .AddHostedService(s => s.GetRequiredService<AdminTokenIntake>());
    }

    /// <summary>For nodes with role api.</summary>
    public static void FollowTokens(ActorSystem system, IReadOnlyActorRegistry registry, IServiceProvider services)
    {
        var (copy, asks) = (services.GetRequiredService<TokenCopy>(), services.GetRequiredService<AccessSettings>().Required);
        var scheduler = registry.Get<DcronClient>();
        system.ActorOf(Props.Create(() => new TokenFollower(copy, scheduler, asks, TimeProvider.System)), TokenFollower.Name);
    }

    /// <summary>Binds all that faces people to the caller of each request or page.</summary>
    public static IServiceCollection AddVisits(this IServiceCollection services)
    {
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, Proxies>());
        return services
            .AddSingleton<FailedAttempts>()
            .AddSingleton<Authentication>()
            .AddSingleton<Sessions>()
            .AddSingleton<Sights>()
            .AddScoped<Visit>()
            .AddScoped<TokenDesk>()
            .AddScoped<IDcronClient, GuardedClient>()
            .AddScoped<IJobProjection, GuardedProjection>()
            .AddScoped<ExecutionList>()
            .AddScoped(s => Shared(s, sight => sight.Timeline))
            .AddScoped(s => Shared(s, sight => sight.Warner));
    }

    // These keep calendars and nodes from one request to the next.
    private static T Shared<T>(IServiceProvider services, Func<Sight, T> part) => services.GetRequiredService<Visit>().Caller is { } caller
        ? part(services.GetRequiredService<Sights>().Of(caller))
        : ActivatorUtilities.CreateInstance<T>(services);
}
