using Akka.Hosting;
using Dcron.Actors;
using Dcron.Actors.Backups;
using Dcron.Actors.Client;
using Dcron.Node.Access;

namespace Dcron.Node.Backups;

internal static class BackupHosting
{
    public static IServiceCollection AddDcronBackups(this IServiceCollection services) => services.AddSingleton<IBackups>(s => new ClusterBackups(
        s.GetRequiredService<IReadOnlyActorRegistry>().Get<DcronClient>(),
        s.GetRequiredKeyedService<IDcronClient>(Unguarded.Key),
        s.GetRequiredService<DcronSettings>().ClientTimeout,
        TimeProvider.System));
}
