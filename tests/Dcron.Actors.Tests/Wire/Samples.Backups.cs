using Dcron.Actors.Protocol;
using Dcron.Core.Access;
using Dcron.Core.Backups;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Tests.Wire;

internal static partial class Samples
{
    private static (string, object)[] BackupSamples() =>
        [
            ("bkr", new ReadBackup(BackupPart.Jobs, 3, Backup)),
            ("bkr.first", new ReadBackup(BackupPart.Drains)),
            (
                "bkp",
                new BackupPage
                {
                    Drains = [NodeDrain],
                    Pauses = [PoolPause],
                    Tokens = [FirstToken],
                    Calendars = [Holidays],
                    Jobs = [NewJobState, BusyJobState],
                    UnderWay = [Scheduled],
                    Troubles = [new("backup", At, [RecoveredAlert])],
                    Next = Backup,
                }
            ),
            ("bkt", new TokenCommand.Restore([FirstToken])),
            ("bka", new RestoreIncidents([new("backup", At, [RecoveredAlert])])),
            ("cp.saved", new JobCommand.Put(NewJobState.Definition) { Saved = NewJobState, CatchesUp = true }),
            (
                "pe.saved",
                new PartitionEvents([
                    new JobEvent.Put(NewJobState.Name, At, NewJobState.Definition, 1) { Saved = NewJobState },
                ])
            ),
        ];
}
