using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Updates;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

internal static class DiagnosticSamples
{
    private static RosterChange DrainingRosterChange =>
        new(
            BeforeNoon,
            "node-1",
            NodeStanding.Draining,
            ImmutableSortedDictionary<string, string>.Empty.Add("dc", "eu")
        );

    private static Roster Roster => new([RosterChange.ForFailover(BeforeNoon), DrainingRosterChange], BeforeNoon);

    private static RunRequest ForcedRunRequest =>
        new(true, new RunOverrides(ImmutableSortedDictionary<string, string>.Empty.Add("LEVEL", "debug"), ["--full"]));

    private static RunRequest RunRequestWithUser => RunRequest.None with { By = "ada" };

    private static EarlierDefinition NamedEarlierDefinition => new(8, Noon, [.. """{"name":"backup"}"""u8]);

    public static (string, object)[] CreateAll() =>
        [
            (
                "pe.roster",
                new PartitionEvents([new JobEvent.Deleted(BackupId, BeforeNoon)])
                {
                    RosterChanges = [DrainingRosterChange],
                }
            ),
            ("ps.roster", new PartitionSnapshot([], [], []) { Roster = Roster }),
            (
                "ps.roster.whole",
                new PartitionSnapshot([], [], []) { Roster = Roster with { KnownSince = DateTimeOffset.MinValue } }
            ),
            ("ps.term", new PartitionSnapshot([], [], []) { Term = 14 }),
            ("pe.ends", new PartitionEvents([]) { NeedsNotification = true, CompletedNotifications = [ManualRun] }),
            (
                "ps.ends",
                new PartitionSnapshot([], [], [])
                {
                    PendingNotifications = [new PendingNotification(ManualRun, Outcome.Failed, BeforeNoon)],
                }
            ),
            ("ks", new ClusterStateSnapshot(14, new CalendarEntry(4, [CalendarSamples.Holidays], []))),
            ("ks.pauses", new ClusterStateSnapshot(14, new PauseRules(2, [LimitSamples.PoolPause]))),
            ("cx.by", new JobCommand.Run(BackupId, "k00ff") { By = "ada" }),
            (
                "pe.by",
                new PartitionEvents([
                    new JobEvent.ExecutionPlanned(BackupId, BeforeNoon, ManualRun, Trigger.Manual, [FirstPlan])
                    {
                        RequestedBy = "ada",
                    },
                ])
            ),
            (
                "js.by",
                BusyJobState with
                {
                    Open = [new OpenExecution(ManualRun, Trigger.Manual, 1, []) { By = "ada" }],
                }
            ),
            ("of.by", new OpenFound(ActiveView.OpenExecutions[0] with { Request = RunRequestWithUser })),
            ("vx.by", TimedOutExecution with { Request = RunRequestWithUser }),
            ("rat.by", FailedRecord with { ManualRunRequest = RunRequestWithUser }),
            (
                "js.planned",
                BusyJobState with
                {
                    Open =
                    [
                        BusyJobState.Open[0] with
                        {
                            Attempts =
                            [
                                new OpenAttempt(FirstAttempt, NodeProcess, Noon, AttemptPhase.Armed, null)
                                {
                                    PlannedAt = BeforeNoon,
                                },
                            ],
                        },
                    ],
                }
            ),
            (
                "ob.planned",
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
                                PlannedAt = BeforeNoon,
                                Request = ForcedRunRequest,
                            }
                        ),
                    ]
                )
            ),
            (
                "ob.late",
                new OrderBatch(
                    3,
                    NodeProcess,
                    15,
                    [
                        new Order.Arm(
                            new ArmedAttempt(
                                FirstAttempt,
                                Noon,
                                Trigger.Schedule,
                                4,
                                ArgumentsJob.Work,
                                null,
                                TimeSpan.Zero,
                                HistoryPolicy.Default
                            )
                            {
                                StartBy = Noon.AddMinutes(1),
                            }
                        ),
                    ]
                )
            ),
            (
                "ob.turn",
                new OrderBatch(
                    3,
                    NodeProcess,
                    16,
                    [
                        new Order.Arm(
                            new ArmedAttempt(
                                FirstAttempt,
                                Noon,
                                Trigger.Schedule,
                                4,
                                ArgumentsJob.Work,
                                null,
                                TimeSpan.Zero,
                                HistoryPolicy.Default
                            )
                            {
                                TurnAt = Noon.AddMinutes(1),
                            }
                        ),
                    ]
                )
            ),
            ("rat.toStart", FailedRecord with { ExpectedStartAt = BeforeNoon }),
            (
                "va.toStart",
                new AccountingEntry(Noon, DueTimeOutcome.Succeeded, "", "node-1", ScheduledRun)
                {
                    ToStartAt = BeforeNoon,
                }
            ),
            ("rat.planned", FailedRecord with { PlannedAt = BeforeNoon, ManualRunRequest = ForcedRunRequest }),
            ("rat.forced", FailedRecord with { ManualRunRequest = new RunRequest(true, RunOverrides.None) }),
            ("fj.roster", new FindJob(BackupId) { WithRoster = true }),
            ("jf.roster", new JobFound(ActiveView) { Roster = Roster }),
            (
                "of.planned",
                new OpenFound(
                    ActiveView.OpenExecutions[0] with
                    {
                        Attempts =
                        [
                            new AttemptView(FirstAttempt, AttemptState.Armed, Noon, null, null)
                            {
                                PlannedAt = BeforeNoon,
                            },
                        ],
                    }
                )
            ),
            (
                "va.candidates",
                new AccountingEntry(Noon, DueTimeOutcome.Succeeded, "", "node-1", ScheduledRun)
                {
                    StartedAt = Noon.AddMilliseconds(2),
                    DecidedAt = BeforeNoon,
                    Candidates = new Candidates(
                        ["node-1"],
                        12,
                        [new RejectedCandidate("node-2", "it did not answer")],
                        3
                    ),
                }
            ),
            ("vn.disagreement", UpNode with { Disagreement = "its dcron.limits.cluster is 10, but 20 on node-2" }),
            (
                "js.earlier",
                BusyJobState with
                {
                    EarlierDefinitions =
                    [
                        NamedEarlierDefinition,
                        NamedEarlierDefinition with
                        {
                            Revision = 1,
                            Document = [.. "{}"u8],
                        },
                    ],
                }
            ),
            ("ae", new AskEarlier(BackupId)),
            ("aef", new EarlierFound(true, [NamedEarlierDefinition])),
            ("aef.none", new EarlierFound(false, [])),
            ("vn.version", UpNode with { Version = "0.1.0" }),
            (
                "ub",
                new UpdateBatch([
                    new Update.JobChanged(BeforeNoon, BackupId, 4, JobChange.Created),
                    new Update.AttemptStarted(BeforeNoon, FirstAttempt),
                    new Update.AttemptFinished(BeforeNoon, SecondAttempt, Outcome.Succeeded),
                    new Update.DueTimesSkipped(BeforeNoon, BackupId, Noon, "paused"),
                    new Update.NodeUp(BeforeNoon, "node-1", "127.0.0.1:4053"),
                    new Update.NodeGone(BeforeNoon, "node-2", "127.0.0.1:4054"),
                    new Update.TermBegan(BeforeNoon, 3, "node-1"),
                ])
            ),
        ];
}
