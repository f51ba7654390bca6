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

namespace Dcron.Actors.Tests.Wire;

internal static partial class Samples
{
    private static RosterChange DrainingRosterChange =>
        new(At, "node-1", NodeStanding.Draining, ImmutableSortedDictionary<string, string>.Empty.Add("dc", "eu"));

    private static Roster Roster => new([RosterChange.ForFailover(At), DrainingRosterChange], At);

    private static RunRequest ForcedRunRequest =>
        new(true, new RunOverrides(ImmutableSortedDictionary<string, string>.Empty.Add("LEVEL", "debug"), ["--full"]));

    private static RunRequest RunRequestWithUser => RunRequest.None with { By = "ada" };

    private static EarlierDefinition NamedEarlierDefinition => new(8, Noon, [.. """{"name":"backup"}"""u8]);

    private static ImmutableArray<(string Name, object Value)> DiagnosticSamples =>
        [
            ("pe.roster", new PartitionEvents([new JobEvent.Deleted(Backup, At)]) { Roster = [DrainingRosterChange] }),
            ("ps.roster", new PartitionSnapshot([], [], []) { Roster = Roster }),
            (
                "ps.roster.whole",
                new PartitionSnapshot([], [], []) { Roster = Roster with { KnownSince = DateTimeOffset.MinValue } }
            ),
            ("ps.term", new PartitionSnapshot([], [], []) { Term = 14 }),
            ("pe.ends", new PartitionEvents([]) { NeedsNotification = true, SettledNotifications = [Manual] }),
            (
                "ps.ends",
                new PartitionSnapshot([], [], []) { PendingNotifications = [new OwedEnd(Manual, Outcome.Failed, At)] }
            ),
            ("ks", new ClusterStateSnapshot(14, new CalendarEntry(4, [Holidays], []))),
            ("ks.pauses", new ClusterStateSnapshot(14, new PauseRules(2, [PoolPause]))),
            ("cx.by", new JobCommand.Run(Backup, "k00ff") { By = "ada" }),
            (
                "pe.by",
                new PartitionEvents([
                    new JobEvent.ExecutionPlanned(Backup, At, Manual, Trigger.Manual, [FirstPlan]) { By = "ada" },
                ])
            ),
            ("js.by", BusyJobState with { Open = [new OpenExecution(Manual, Trigger.Manual, 1, []) { By = "ada" }] }),
            ("of.by", new OpenFound(View.Open[0] with { Request = RunRequestWithUser })),
            ("vx.by", TimedOutExecution with { Request = RunRequestWithUser }),
            ("rat.by", Record with { Request = RunRequestWithUser }),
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
                                new OpenAttempt(FirstAttempt, Process, Noon, AttemptPhase.Armed, null)
                                {
                                    PlannedAt = At,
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
                                PlannedAt = At,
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
                    Process,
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
                    Process,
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
            ("rat.toStart", Record with { ToStartAt = At }),
            ("va.toStart", new AccountingEntry(Noon, "Succeeded", "", "node-1", Scheduled) { ToStartAt = At }),
            ("rat.planned", Record with { PlannedAt = At, Request = ForcedRunRequest }),
            ("rat.forced", Record with { Request = new RunRequest(true, RunOverrides.None) }),
            ("fj.roster", new FindJob(Backup) { WithRoster = true }),
            ("jf.roster", new JobFound(View) { Roster = Roster }),
            (
                "of.planned",
                new OpenFound(
                    View.Open[0] with
                    {
                        Attempts =
                        [
                            new AttemptView(FirstAttempt, AttemptState.Armed, Noon, null, null) { PlannedAt = At },
                        ],
                    }
                )
            ),
            (
                "va.candidates",
                new AccountingEntry(Noon, "Succeeded", "", "node-1", Scheduled)
                {
                    StartedAt = Noon.AddMilliseconds(2),
                    DecidedAt = At,
                    Candidates = new Candidates(
                        ["node-1"],
                        12,
                        [new RejectedCandidate("node-2", "it did not answer")],
                        3
                    ),
                }
            ),
            ("vn.disagreement", Node with { Disagreement = "its dcron.limits.cluster is 10, but 20 on node-2" }),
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
            ("ae", new AskEarlier(Backup)),
            ("aef", new EarlierFound(true, [NamedEarlierDefinition])),
            ("aef.none", new EarlierFound(false, [])),
            ("vn.version", Node with { Version = "0.1.0" }),
            (
                "ub",
                new UpdateBatch([
                    new Update.JobChanged(At, Backup, 4, JobChange.Created),
                    new Update.AttemptStarted(At, FirstAttempt),
                    new Update.AttemptFinished(At, SecondAttempt, Outcome.Succeeded),
                    new Update.DueTimesSkipped(At, Backup, Noon, "paused"),
                    new Update.NodeUp(At, "node-1", "127.0.0.1:4053"),
                    new Update.NodeGone(At, "node-2", "127.0.0.1:4054"),
                    new Update.TermBegan(At, 3, "node-1"),
                ])
            ),
        ];
}
