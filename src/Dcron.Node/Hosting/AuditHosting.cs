using Akka;
using Akka.Actor;
using Dcron.Actors.Audit;
using Dcron.Application.Audit;
using Dcron.Node.Configuration;
using Dcron.Storage.Factories;

namespace Dcron.Node.Hosting;

internal static class AuditHosting
{
    private static readonly TimeSpan FinalFlushTimeout = TimeSpan.FromSeconds(2);

    public static IServiceCollection AddDcronAudit(this IServiceCollection services, NodeConfig config) =>
        IsAuditEnabled(config)
            ? services.AddSingleton<IAudit>(CreateAuditLog).AddSingleton<IAccessObserver, AuditObserver>()
            : services.AddSingleton<IAudit, NoAudit>();

    /// <summary>Every scheduler node starts the audit store regardless of its own audit mode, because the API nodes
    /// decide whether anything is recorded.</summary>
    public static void StartAuditStore(ActorSystem system, NodeConfig config)
    {
        var store = AuditStore.Create(config.Storage);
        var maxAge = config.Hocon.GetTimeSpan("dcron.audit.max-age");
        system.ActorOf(Props.Create(() => new AuditActor(store, maxAge, TimeProvider.System)), AuditActor.Name);
        AddShutdownTask(system, CoordinatedShutdown.PhaseBeforeActorSystemTerminate, () =>
            store.DisposeAsync().AsTask()
        );
    }

    private static bool IsAuditEnabled(NodeConfig config) =>
        config.Hocon.GetString("dcron.audit.mode") switch
        {
            "auto" => config.Access.IsAuthenticationRequired || config.Trust is not null,
            var mode => mode == "on",
        };

    private static AuditLog CreateAuditLog(IServiceProvider services)
    {
        var system = services.GetRequiredService<ActorSystem>();
        var settings = services.GetRequiredService<DcronSettings>();
        var link = new AuditClient(new ClusterPeers(system).GetAuditActors, settings.ClientTimeout / 2);
        var audit = new AuditLog(link, settings.NodeName, TimeProvider.System, system.Log);
        AddShutdownTask(system, CoordinatedShutdown.PhaseBeforeClusterShutdown, () =>
            audit.CloseAsync(FinalFlushTimeout)
        );
        return audit;
    }

    private static void AddShutdownTask(ActorSystem system, string phase, Func<Task> close) =>
        CoordinatedShutdown
            .Get(system)
            .AddTask(phase, "audit", async () =>
            {
                await close();
                return Done.Instance;
            });
}
