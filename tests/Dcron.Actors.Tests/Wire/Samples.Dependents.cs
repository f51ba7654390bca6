using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;

namespace Dcron.Actors.Tests.Wire;

internal static partial class Samples
{
    private static JobDefinition JobWithTwoParents =>
        Plain with
        {
            Schedule = new AfterSchedule([Café, JobId.Of("other")], AfterOn.Done, AfterJoin.Any),
        };

    private static Cause ParentFailure => new("'café_2' failed") { Ran = true };

    private static Backfill RunningBackfill => new("b1", At, Noon, 3, At, 9, [Noon, Noon.AddDays(1)]);

    private static ImmutableArray<(string Name, object Value)> DependencySamples =>
        [
            (
                "js.following",
                NewJobState with
                {
                    Definition = JobWithTwoParents,
                    DependentInbox = new DependencyInbox(
                        [new Join(Noon, "m1", At, true, [new ParentEnd(Café, Outcome.TimedOut)])],
                        [new ParentOffset(Café, 638_000_000_000_000_000, 7)],
                        Noon,
                        Noon.AddSeconds(1)
                    ),
                    ParentOutbox = new ParentOutbox(
                        638_000_000_000_000_001,
                        9,
                        [new UndeliveredEnd(9, Noon, "", Outcome.Lost, At, [Café])]
                    ),
                    Backfill = RunningBackfill with { EndedAt = At, Succeeded = 1, Failed = 2, Cancelled = 3 },
                }
            ),
            ("jd.after", JobWithTwoParents),
            (
                "pe.following",
                new PartitionEvents([
                    new JobEvent.ExecutionEnded(Backup, At, Scheduled, Outcome.Succeeded, "") { Dependents = [Café] },
                    new JobEvent.ParentEnded(Café, At, Manual, Outcome.Failed, 638_000_000_000_000_000, 7),
                    new JobEvent.DependentNotified(Backup, At, Café, 7),
                    new JobEvent.JoinSkipped(Café, At, Noon, "m1", "parent failed"),
                    new JobEvent.BackfillBegan(Backup, At, RunningBackfill),
                    new JobEvent.BackfillCancelled(Backup, At),
                ])
            ),
            (
                "js.missed",
                NewJobState with
                {
                    Definition = JobWithTwoParents,
                    DependentInbox = new DependencyInbox(
                        [new Join(Noon, "", At, false, []) { Again = true }],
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
                                At,
                                true,
                                [new ParentEnd(Café, Outcome.Skipped) { Cause = ParentFailure }]
                            ),
                        ],
                    },
                    ParentOutbox = new ParentOutbox(
                        638_000_000_000_000_001,
                        9,
                        [
                            new UndeliveredEnd(9, Noon, "", Outcome.Skipped, At, [Café])
                            {
                                Cause = ParentFailure,
                                Again = true,
                            },
                        ]
                    ),
                    Open = [new OpenExecution(Manual, Trigger.Backfill, 1, []) { InPlaceOf = "" }],
                    RecentRuns = [new RecentRun(Manual, 7) { At = Noon.AddDays(1) }],
                }
            ),
            (
                "js.silent",
                NewJobState with
                {
                    Definition = JobWithTwoParents,
                    DependentInbox = new DependencyInbox(
                        [new Join(Noon, "", At, true, [new ParentEnd(Café, Outcome.Skipped) { Silent = true }])],
                        [],
                        Noon,
                        Noon
                    ),
                }
            ),
            (
                "pe.skipped",
                new PartitionEvents([
                    new JobEvent.ExecutionPlanned(Backup, At, Manual, Trigger.Backfill, [FirstPlan]) { InPlaceOf = "" },
                    new JobEvent.DueTimesSkipped(Backup, At, At, Noon, "paused")
                    {
                        Dependents = [Café],
                        NotifiedDueTimes = [Noon],
                    },
                    new JobEvent.ParentEnded(Café, At, Manual, Outcome.Skipped, 0, 0)
                    {
                        Cause = ParentFailure,
                        Again = true,
                        Revives = true,
                    },
                    new JobEvent.JoinSkipped(Café, At, Noon, "m1", "parent failed")
                    {
                        Cause = ParentFailure with { Expected = true },
                        Dependents = [Backup],
                        Again = true,
                    },
                ])
            ),
            (
                "pe.unintended",
                new PartitionEvents([
                    new JobEvent.DueTimesSkipped(Backup, At, At, Noon, "no node")
                    {
                        Dependents = [Café],
                        NotifiedDueTimes = [Noon],
                        Unintended = true,
                    },
                ])
            ),
            ("cx.inPlaceOf", new JobCommand.Run(Backup, "k00ff") { InPlaceOf = Scheduled }),
            ("rat.inPlaceOf", Record with { Request = new RunRequest(false, RunOverrides.None) { InPlaceOf = "" } }),
            ("pn", new ParentsNoted(Backup, [Café, JobId.Of("other")])),
            ("ss.follows", new SchedulerSnapshot(8, 7, "node-1", At) { Follows = [new ParentsNoted(Backup, [Café])] }),
            ("ss.nothingFollows", new SchedulerSnapshot(8, 7, "node-1", At) { Follows = [] }),
            ("cbf", new JobCommand.Backfill(Backup, "b1", 4, At, Noon, [Noon], 3)),
            ("cbc", new JobCommand.CancelBackfill(Backup)),
            (
                "vj.following",
                PausedView with
                {
                    Dependents = [Backup],
                    Waiting = [new WaitingJoin(Noon, "m1", [new ParentEnd(Backup, Outcome.Succeeded)], [Café])],
                    Backfill = RunningBackfill,
                }
            ),
        ];
}
