using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Wire;

internal static partial class Samples
{
    private static ImmutableArray<OutputCopy> OutputCopies =>
        [new(OutputPlace.File, "/var/log/jobs", InHistory: false), new(OutputPlace.Log), new(OutputPlace.Syslog)];

    /// <summary>Samples of output destinations and output deletion.</summary>
    private static ImmutableArray<(string Name, object Value)> OutputSamples =>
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
                Plain with
                {
                    CopyOutput = [new OutputCopy(OutputPlace.Log) { BodyOnly = true }],
                    Work = new HttpWork { Url = "https://example.org", Remark = "no headers" },
                }
            ),
            (
                "ob.copies",
                new OrderBatch(
                    3,
                    Process,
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
            ("pe.tally", new PartitionEvents([new JobEvent.CountersReset(Backup, At)])),
            ("crt", new JobCommand.ResetCounters(Backup)),
            ("crc", new JobCommand.ResetClock(Backup)),
            ("hde", new DeleteHistory(Backup)),
            ("hdo", new DeleteOutput(Backup, ExecutionId.Scheduled(Backup, Noon), "cursor")),
            ("hdo.all", new DeleteOutput(Backup, null, null)),
            ("hod", new OutputDeleted(3, "cursor")),
            ("hod.last", new OutputDeleted(0, null)),
            ("hdd", new HistoryDeleted(Backup)),
        ];
}
