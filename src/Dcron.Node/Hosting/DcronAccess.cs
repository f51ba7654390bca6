using Akka.Actor;
using Dcron.Actors.Access;
using Dcron.Core.Access;
using Dcron.Node.Configuration;

namespace Dcron.Node.Hosting;

/// <summary>Adds authentication and authorization services to a node.</summary>
internal static class DcronAccess
{
    /// <summary>
    /// Adds access to the cluster's tokens. Call this after adding the actor system, which must start first.
    /// </summary>
    /// <param name="fingerprint">Returns the fingerprint of the cluster's current CA, or null if it has none.</param>
    public static IServiceCollection AddDcronAccess(
        this IServiceCollection services,
        NodeConfig config,
        Func<string?> fingerprint
    )
    {
        services.AddSingleton(config.Access).AddSingleton<TokenReplica>().AddSingleton(new TokenFactory(fingerprint));
        services.AddSingleton<ITokenClient>(s => new TokenClient(
            s.GetRequiredService<IReadOnlyActorRegistry>().Get<SchedulerProxy>(),
            s.GetRequiredService<TokenReplica>(),
            s.GetRequiredService<DcronSettings>().ClientTimeout
        ));
        if (!config.HasRole(NodeRoles.Scheduler))
            return services;
        return services
            .AddSingleton(s =>
                ActivatorUtilities.CreateInstance<AdminTokenImporter>(s, config.DataDir, () =>
                    s.GetRequiredService<ITokenClient>()
                )
            )
            .AddHostedService(s => s.GetRequiredService<AdminTokenImporter>());
    }

    /// <summary>Call before <see cref="SubscribeToTokens"/>. A node that does not need offline tokens deletes any that
    /// remain from an earlier configuration.</summary>
    public static void ConfigureOfflineTokenCache(NodeConfig config, IServiceProvider services)
    {
        var tokens = new OfflineTokens(config.DataDir, TimeProvider.System);
        var isGuarded = config.Access.IsAuthenticationRequired;
        if (isGuarded && config.ActorSettings.IsOnlyScheduler && config.HasRole(NodeRoles.Api))
            tokens.SaveOnChange(services.GetRequiredService<TokenReplica>());
        else
            tokens.Save(TokenState.Empty);
    }

    /// <summary>Starts the token subscriber on an API node.</summary>
    public static void SubscribeToTokens(ActorSystem system, IReadOnlyActorRegistry registry, IServiceProvider services)
    {
        var copy = services.GetRequiredService<TokenReplica>();
        var authRequired = services.GetRequiredService<AccessSettings>().IsAuthenticationRequired;
        var scheduler = registry.Get<SchedulerProxy>();
        var props = Props.Create(() => new TokenSubscriber(copy, scheduler, authRequired, TimeProvider.System));
        system.ActorOf(props, TokenSubscriber.Name);
    }
}
