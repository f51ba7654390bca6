using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

internal static class DependencySamples
{
    private static JobDefinition JobWithTwoParents =>
        PlainJob with
        {
            Schedule = new AfterSchedule([CaféId, JobId.Parse("other")], AfterOn.Done, AfterJoin.Any),
        };

    private static Cause ParentFailure => new("'café_2' failed") { Ran = true };

    private static Backfill RunningBackfill => new("b1", BeforeNoon, Noon, 3, BeforeNoon, 9, [Noon, Noon.AddDays(1)]);

    public static (string, object)[] CreateAll() =>
        [
            (
                "js.following",
                NewJobState with
                {
                    Definition = JobWithTwoParents,
                    DependentInbox = new DependencyInbox(
                        [new Join(Noon, "m1", BeforeNoon, true, [new ParentEnd(CaféId, Outcome.TimedOut)])],
                        [new ParentOffset(CaféId, 638_000_000_000_000_000, 7)],
                        Noon,
                        Noon.AddSeconds(1)
                    ),
                    ParentOutbox = new ParentOutbox(
                        638_000_000_000_000_001,
                        9,
                        [new UndeliveredEnd(9, Noon, "", Outcome.Lost, BeforeNoon, [CaféId])]
                    ),
                    Backfill = RunningBackfill with { EndedAt = BeforeNoon, Succeeded = 1, Failed = 2, Cancelled = 3 },
                }
            ),
            ("jd.after", JobWithTwoParents),
            (
                "pe.following",
                new PartitionEvents([
                    new JobEvent.ExecutionEnded(BackupId, BeforeNoon, ScheduledRun, Outcome.Succeeded, "")
                    {
                        Dependents = [CaféId],
                    },
                    new JobEvent.ParentEnded(CaféId, BeforeNoon, ManualRun, Outcome.Failed, 638_000_000_000_000_000, 7),
                    new JobEvent.DependentNotified(BackupId, BeforeNoon, CaféId, 7),
                    new JobEvent.JoinSkipped(CaféId, BeforeNoon, Noon, "m1", "parent failed"),
                    new JobEvent.BackfillBegan(BackupId, BeforeNoon, RunningBackfill),
                    new JobEvent.BackfillCancelled(BackupId, BeforeNoon),
                ])
            ),
            (
                "js.missed",
                NewJobState with
                {
                    Definition = JobWithTwoParents,
                    DependentInbox = new DependencyInbox(
                        [new Join(Noon, "", BeforeNoon, false, []) { Again = true }],
                        [],
                        Noon,
                        Noon
                    )
                    {
                        Missed =
                        [
                            new Join(
                                Noon,
                                "m1",
                                BeforeNoon,
                                true,
                                [new ParentEnd(CaféId, Outcome.Skipped) { Cause = ParentFailure }]
                            ),
                        ],
                    },
                    ParentOutbox = new ParentOutbox(
                        638_000_000_000_000_001,
                        9,
                        [
                            new UndeliveredEnd(9, Noon, "", Outcome.Skipped, BeforeNoon, [CaféId])
                            {
                                Cause = ParentFailure,
                                Again = true,
                            },
                        ]
                    ),
                    Open = [new OpenExecution(ManualRun, Trigger.Backfill, 1, []) { InPlaceOf = "" }],
                    RecentRuns = [new RecentRun(ManualRun, 7) { At = Noon.AddDays(1) }],
                }
            ),
            (
                "js.silent",
                NewJobState with
                {
                    Definition = JobWithTwoParents,
                    DependentInbox = new DependencyInbox(
                        [
                            new Join(
                                Noon,
                                "",
                                BeforeNoon,
                                true,
                                [new ParentEnd(CaféId, Outcome.Skipped) { Silent = true }]
                            ),
                        ],
                        [],
                        Noon,
                        Noon
                    ),
                }
            ),
            (
                "pe.skipped",
                new PartitionEvents([
                    new JobEvent.ExecutionPlanned(BackupId, BeforeNoon, ManualRun, Trigger.Backfill, [FirstPlan])
                    {
                        ReplacedSuffix = "",
                    },
                    new JobEvent.DueTimesSkipped(BackupId, BeforeNoon, BeforeNoon, Noon, "paused")
                    {
                        Dependents = [CaféId],
                        NotifiedDueTimes = [Noon],
                    },
                    new JobEvent.ParentEnded(CaféId, BeforeNoon, ManualRun, Outcome.Skipped, 0, 0)
                    {
                        Cause = ParentFailure,
                        Again = true,
                        Revives = true,
                    },
                    new JobEvent.JoinSkipped(CaféId, BeforeNoon, Noon, "m1", "parent failed")
                    {
                        Cause = ParentFailure with { Expected = true },
                        Dependents = [BackupId],
                        Again = true,
                    },
                ])
            ),
            (
                "pe.unintended",
                new PartitionEvents([
                    new JobEvent.DueTimesSkipped(BackupId, BeforeNoon, BeforeNoon, Noon, "no node")
                    {
                        Dependents = [CaféId],
                        NotifiedDueTimes = [Noon],
                        IsUnintended = true,
                    },
                ])
            ),
            (
                "pe.ended-at",
                new PartitionEvents([
                    new JobEvent.ParentEnded(CaféId, Noon, ManualRun, Outcome.Succeeded, 1, 2)
                    {
                        RanUntilMs = 3,
                        EndedAtMs = 4,
                    },
                ])
            ),
            (
                "js.ended-at",
                NewJobState with
                {
                    DependentInbox = DependencyInbox.None with
                    {
                        Joins =
                        [
                            new Join(
                                Noon,
                                "",
                                Noon,
                                false,
                                [new ParentEnd(CaféId, Outcome.Succeeded) { RanUntilMs = 3, EndedAtMs = 4 }]
                            ),
                        ],
                    },
                    ParentOutbox = new ParentOutbox(
                        1,
                        2,
                        [
                            new UndeliveredEnd(2, Noon, "", Outcome.Succeeded, Noon, [CaféId])
                            {
                                RanUntilMs = 5,
                                EndedAtMs = 6,
                            },
                        ]
                    ),
                }
            ),
            (
                "js.ready-at",
                NewJobState with
                {
                    Last = [new LastOutcome(ScheduledRun, Outcome.Succeeded, "", Noon) { ReadyAt = BeforeNoon }],
                }
            ),
            ("cx.inPlaceOf", new JobCommand.Run(BackupId, "k00ff") { InPlaceOf = ScheduledRun }),
            (
                "rat.inPlaceOf",
                FailedRecord with
                {
                    ManualRunRequest = new RunRequest(false, RunOverrides.None) { InPlaceOf = "" },
                }
            ),
            ("pn", new ParentsNoted(BackupId, [CaféId, JobId.Parse("other")])),
            (
                "ss.follows",
                new SchedulerSnapshot(8, 7, "node-1", BeforeNoon) { Follows = [new ParentsNoted(BackupId, [CaféId])] }
            ),
            ("ss.nothingFollows", new SchedulerSnapshot(8, 7, "node-1", BeforeNoon) { Follows = [] }),
            ("cbf", new JobCommand.Backfill(BackupId, "b1", 4, BeforeNoon, Noon, [Noon], 3)),
            ("cbc", new JobCommand.CancelBackfill(BackupId)),
            (
                "vj.following",
                PausedView with
                {
                    Dependents = [BackupId],
                    WaitingJoins =
                    [
                        new WaitingJoin(Noon, "m1", [new ParentEnd(BackupId, Outcome.Succeeded)], [CaféId]),
                    ],
                    Backfill = RunningBackfill,
                }
            ),
        ];
}
