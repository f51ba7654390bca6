using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.History;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

internal static class SearchSamples
{
    public static (string, object)[] CreateAll() =>
        [
            (
                "xs",
                new SearchExecutions(
                    new ExecutionQuery
                    {
                        Job = BackupId,
                        Node = "node-1",
                        Outcomes = [Outcome.Failed, Outcome.Lost],
                        Trigger = Trigger.Manual,
                        From = BeforeNoon,
                        To = Noon,
                    },
                    "backup.20261124T120000Z",
                    50
                )
            ),
            ("xs.output", new SearchExecutions(new ExecutionQuery { Output = "vat" }, null, 50)),
            ("hhh.packs", new HistoryHealth(null, null, 0, 0) { ReadsPacks = true }),
            ("hhh.eviction", new HistoryHealth(null, null, 0, 0) { Eviction = "x" }),
            ("hhh.cleanup", new HistoryHealth(null, null, 0, 0) { CleanupFailure = "x" }),
            ("hhh.summarizes", new HistoryHealth(null, null, 0, 0) { Summarizes = true }),
            ("hsq", new ReadSummary(BeforeNoon, Noon, BackupId)),
            ("hsq.first", new ReadSummary(BeforeNoon, Noon, null)),
            (
                "hsa",
                new SummaryRead(
                    [
                        new JobSummary(BackupId, [new DueSeries(1_795_521_600, 60, 3)], new([], [], Noon)),
                        JobSummary.Omitted(BackupId),
                    ],
                    BackupId
                )
            ),
            ("hsa.last", new SummaryRead([], null)),
            ("xs.all", new SearchExecutions(ExecutionQuery.All, null, 50)),
            ("xc", new ReadChart(BeforeNoon, Noon, TimeSpan.FromMinutes(1), BackupId)),
            ("xc.all", new ReadChart(BeforeNoon, Noon, TimeSpan.FromSeconds(1), null)),
            (
                "xc.except",
                new ReadChart(BeforeNoon, Noon, TimeSpan.FromSeconds(1), null) { Except = [ScheduledRun, ManualRun] }
            ),
            (
                "xd",
                new ChartRead(
                    new HistoryChart(
                        TimeSpan.FromMinutes(1),
                        [
                            new ChartStep(
                                Noon,
                                ImmutableSortedDictionary<Outcome, int>
                                    .Empty.Add(Outcome.Succeeded, 12)
                                    .Add(Outcome.Failed, 1),
                                new ChartLateness(
                                    TimeSpan.FromMilliseconds(1),
                                    TimeSpan.FromMilliseconds(20),
                                    TimeSpan.FromSeconds(3)
                                )
                            ),
                            new ChartStep(Noon.AddMinutes(1), ImmutableSortedDictionary<Outcome, int>.Empty, null),
                        ]
                    )
                )
            ),
        ];
}
