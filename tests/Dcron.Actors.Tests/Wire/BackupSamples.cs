using Dcron.Actors.Protocol;
using Dcron.Core.Access;
using Dcron.Core.Backups;
using Dcron.Core.Jobs;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

internal static class BackupSamples
{
    public static (string, object)[] CreateAll() =>
        [
            ("bkr", new ReadBackup(BackupPart.Jobs, 3, BackupId)),
            ("bkr.first", new ReadBackup(BackupPart.Drains)),
            (
                "bkp",
                new BackupPage
                {
                    Drains = [OperationSamples.NodeDrain],
                    Pauses = [LimitSamples.PoolPause],
                    Tokens = [AccessSamples.FirstToken],
                    Calendars = [CalendarSamples.Holidays],
                    Jobs = [NewJobState, BusyJobState],
                    UnderWay = [ScheduledRun],
                    Troubles = [new("backup", BeforeNoon, [AlertSamples.RecoveredAlert])],
                    Next = BackupId,
                }
            ),
            ("bkt", new TokenCommand.Restore([AccessSamples.FirstToken])),
            ("bka", new RestoreIncidents([new("backup", BeforeNoon, [AlertSamples.RecoveredAlert])])),
            ("cp.saved", new JobCommand.Put(NewJobState.Definition) { Saved = NewJobState, CatchesUp = true }),
            (
                "pe.saved",
                new PartitionEvents([
                    new JobEvent.Put(NewJobState.Name, BeforeNoon, NewJobState.Definition, 1)
                    {
                        RestoredState = NewJobState,
                    },
                ])
            ),
        ];
}
