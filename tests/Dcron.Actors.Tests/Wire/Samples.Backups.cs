using Dcron.Actors.Protocol;
using Dcron.Core.Access;
using Dcron.Core.Backups;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Tests.Wire;

internal static partial class Samples
{
    private static (string, object)[] OfBackups() =>
    [
        ("bkr", new ReadBackup(BackupPart.Jobs, 3, Backup)),
        ("bkr.first", new ReadBackup(BackupPart.Drains)),
        ("bkp", new BackupPage
        {
            Drains = [Drained], Pauses = [PoolPaused], Tokens = [FirstToken], Calendars = [Holidays], Jobs = [Fresh, Busy],
            UnderWay = [Scheduled], Troubles = [new("backup", At, [Alerted])], Next = Backup,
        }),
        ("bkt", new TokenCommand.Restore([FirstToken])),
        ("bka", new RestoreIncidents([new("backup", At, [Alerted])])),
        ("cp.saved", new JobCommand.Put(Fresh.Definition) { Saved = Fresh, CatchesUp = true }),
        ("pe.saved", new PartitionEvents([new JobEvent.Put(Fresh.Name, At, Fresh.Definition, 1) { Saved = Fresh }])),
    ];
}
