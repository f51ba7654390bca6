using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

internal static class OutputSamples
{
    private static ImmutableArray<OutputCopy> OutputCopies =>
        [new(OutputPlace.File, "/var/log/jobs", InHistory: false), new(OutputPlace.Log), new(OutputPlace.Syslog)];

    public static (string, object)[] CreateAll() =>
        [
            (
                "jd.copies",
                ArgumentsJob with
                {
                    CopyOutput = OutputCopies,
                    Work = new HttpWork { Url = "https://example.org", Verbose = true },
                }
            ),
            (
                "jd.body",
                PlainJob with
                {
                    CopyOutput = [new OutputCopy(OutputPlace.Log) { BodyOnly = true }],
                    Work = new HttpWork { Url = "https://example.org", Remark = "no headers" },
                }
            ),
            (
                "ob.copies",
                new OrderBatch(
                    3,
                    NodeProcess,
                    15,
                    [
                        new Order.Arm(
                            new ArmedAttempt(
                                FirstAttempt,
                                Noon,
                                Trigger.Manual,
                                4,
                                ArgumentsJob.Work,
                                null,
                                TimeSpan.Zero,
                                HistoryPolicy.Default
                            )
                            {
                                CopyOutput = OutputCopies,
                            }
                        ),
                    ]
                )
            ),
            ("pe.tally", new PartitionEvents([new JobEvent.CountersReset(BackupId, BeforeNoon)])),
            ("pe.node-failures", new PartitionEvents([new JobEvent.NodeFailuresReset(BackupId, BeforeNoon, "web1")])),
            ("crt", new JobCommand.ResetCounters(BackupId)),
            ("crc", new JobCommand.ResetClock(BackupId)),
            ("hde", new DeleteHistory(BackupId)),
            ("hdo", new DeleteOutput(BackupId, ExecutionId.Scheduled(BackupId, Noon), "cursor")),
            ("rdj", new RedactJob(BackupId, InChangeLog: true)),
            ("hdo.masks", new DeleteOutput(BackupId, null, null, MasksOverrides: true)),
            ("hdo.all", new DeleteOutput(BackupId, null, null)),
            ("hod", new OutputDeleted(3, "cursor")),
            ("hod.last", new OutputDeleted(0, null)),
            ("hdd", new HistoryDeleted(BackupId)),
        ];
}
