using Dcron.Actors.Backups;
using Dcron.Actors.Channels;

namespace Dcron.Node.Hosting;

internal static class BackupHosting
{
    public static IServiceCollection AddDcronBackups(this IServiceCollection services) =>
        services.AddSingleton<IBackups>(s => new ClusterBackups(
            s.GetRequiredService<IReadOnlyActorRegistry>().Get<SchedulerProxy>(),
            s.GetRequiredKeyedService<IDcronClient>(Unguarded.ServiceKey),
            s.GetRequiredService<ChannelReplica>(),
            s.GetRequiredService<DcronSettings>().ClientTimeout,
            TimeProvider.System
        ));
}
