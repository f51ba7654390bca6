using Dcron.Actors.Protocol;
using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Health;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

/// <summary>Optional fields that release 0.3.0 added to existing messages.</summary>
internal static class ThirdReleaseSamples
{
    private static RunOverrides InheritedInputs =>
        new(RunOverrides.None.Environment.Add("DCRON_INPUT_DAY", "monday"), []);

    private static ExecutionView AwaitedExecution =>
        new(
            FirstAttempt.Execution,
            Trigger.Schedule,
            4,
            [new AttemptView(FirstAttempt, AttemptState.Running, Noon, Noon, null) { NodeRestartDeadline = BeforeNoon }]
        );

    private static NodeProfile ReloadedProfile =>
        new(2, NodeRoles.DecodeTags(["tag:dc=us"]), NodeRoles.DecodeSettings(["setting:dcron.limits.cluster=7"]));

    private static OpenExecution MirroredExecution =>
        new(
            FirstAttempt.Execution,
            Trigger.Schedule,
            1,
            [new OpenAttempt(FirstAttempt, Incarnation.LocalPlanner, Noon, AttemptPhase.Armed, null)]
        );

    private static CrontabSource CrontabLineSource =>
        new()
        {
            File = "/etc/cron.d/backup",
            Line = 3,
            Key = "k",
            Digest = "d",
            Nodes = ["node-1"],
            IsLocal = true,
        };

    private static LocalResults UnreportedResults =>
        new(
            [
                new LocalRun(MirroredExecution, BeforeNoon, null),
                new LocalRun(
                    MirroredExecution,
                    null,
                    new LastOutcome(FirstAttempt.Execution, Outcome.Failed, "exit code 1", BeforeNoon)
                ),
            ],
            [new SkipRecord(BackupId, Noon, Noon.AddHours(1), "misfire", "@hourly", null, BeforeNoon)],
            [
                new AttemptRecord(
                    FirstAttempt,
                    Trigger.Schedule,
                    1,
                    new AttemptResult(Outcome.Failed, 1, "exit code 1", Noon, BeforeNoon),
                    "oops",
                    0,
                    HistoryPolicy.Default
                ),
            ]
        );

    public static (string, object)[] CreateAll() =>
        [
            (
                "pe.inherited",
                new PartitionEvents([
                    new JobEvent.ParentEnded(BackupId, BeforeNoon, ManualRun, Outcome.Failed, 1, 2)
                    {
                        Inputs = InheritedInputs,
                    },
                ])
            ),
            (
                "js.inherited",
                NewJobState with
                {
                    Open = [new OpenExecution(ManualRun, Trigger.After, 1, []) { ChainInputs = InheritedInputs }],
                    DependentInbox = DependencyInbox.None with
                    {
                        Joins = [new Join(Noon, "m1", BeforeNoon, false, []) { Inputs = InheritedInputs }],
                    },
                    ParentOutbox = new ParentOutbox(
                        1,
                        2,
                        [
                            new UndeliveredEnd(2, Noon, "m1", Outcome.Failed, BeforeNoon, [BackupId])
                            {
                                Inputs = InheritedInputs,
                            },
                        ]
                    ),
                }
            ),
            ("jd.secret", PlainJob with { Inputs = [new JobInput("day", InputKind.Secret)] }),
            ("js.edited", NewJobState with { ScheduleSince = BeforeNoon }),
            ("js.cooldown", NewJobState with { LastRunEnd = BeforeNoon }),
            ("vj.cooldown", PausedView with { CooldownUntil = Noon }),
            (
                "cx.secret",
                new JobCommand.Run(BackupId, "m1")
                {
                    Overrides = InheritedInputs with { SecretInputs = ["DCRON_INPUT_DAY"] },
                }
            ),
            ("ch.extends", new JobCommand.Pause(BackupId, "") { OnlyExtends = true }),
            ("cms", new JobCommand.MarkSucceeded(ScheduledRun, "s1", "loaded manually")),
            (
                "cms.checked",
                new JobCommand.MarkSucceeded(ManualRun, "s1", "loaded manually")
                {
                    RequestedBy = "ada",
                    BackfillId = "b1",
                    LatestCheckedResultAt = BeforeNoon,
                }
            ),
            (
                "pe.marked",
                new PartitionEvents([
                    new JobEvent.MarkedSucceeded(
                        BackupId,
                        BeforeNoon,
                        ManualRun,
                        "m1",
                        "ada",
                        "marked as succeeded by ada: x"
                    )
                    {
                        BackfillId = "b1",
                        Dependents = [CaféId],
                    },
                ])
            ),
            (
                "js.marked",
                NewJobState with
                {
                    Recent = RecentOutcomes.FromOutcomes([Outcome.Failed, Outcome.Failed]),
                    ConsecutiveFailures = 0,
                }
            ),
            ("pls.restored", new SetPause(null, "", "", null) { At = BeforeNoon, ByAdministrator = true }),
            ("nd.restored", new DrainNode("node-1", "", "") { At = BeforeNoon }),
            (
                "plr.administrator",
                PauseRules.None.With(new PauseRule(null, "", "", BeforeNoon, null) { ByAdministrator = true })
            ),
            (
                "pe.administrator",
                new PartitionEvents([new JobEvent.Paused(BackupId, BeforeNoon, "") { ByAdministrator = true }])
            ),
            ("js.administrator", NewJobState with { Pause = new Pause(BeforeNoon, "") { ByAdministrator = true } }),
            (
                "pe.orphan",
                new PartitionEvents([
                    new JobEvent.ExecutionEnded(BackupId, BeforeNoon, ManualRun, Outcome.Failed, "")
                    {
                        BelongsToDeletedJob = true,
                    },
                ])
            ),
            ("jf.predecessors", new JobFound(null) { Deleted = TrashedJob with { Predecessors = [TrashedJob] } }),
            ("he.awaits", new Hello(3, NodeProcess, 7) { AwaitsReturn = true }),
            (
                "lr.adopted",
                new LedgerReport(
                    3,
                    NodeProcess,
                    2,
                    [new LedgerEntry(FirstAttempt, LedgerPhase.Running, Noon) { Adopted = true }]
                )
                {
                    ReturnGrace = TimeSpan.FromMinutes(1),
                }
            ),
            (
                "ob.adoption",
                new OrderBatch(
                    3,
                    NodeProcess,
                    18,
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
                                Exclusive = true,
                            }
                        ),
                        new Order.CutOff(SecondAttempt),
                    ]
                )
            ),
            (
                "pe.adopting",
                new PartitionEvents([])
                {
                    ReturnGraceChanges =
                    [
                        new AdoptingProcess(new Incarnation(7), "node-1", TimeSpan.FromMinutes(1), NodeProcess),
                    ],
                }
            ),
            (
                "ps.adopting",
                new PartitionSnapshot([], [], [])
                {
                    ReturnGraces = [new AdoptingProcess(NodeProcess, "node-1", TimeSpan.FromMinutes(1), NodeProcess)],
                }
            ),
            ("of.awaited", new OpenFound(AwaitedExecution)),
            ("vx.awaited", AwaitedExecution),
            ("nrl", new MemberReloaded(NodeProcess, ReloadedProfile)),
            ("lr.reloaded", new LedgerReport(3, NodeProcess, 2, []) { Profile = ReloadedProfile }),
            ("ot.reloaded", new OrdersTaken(3, NodeProcess, 18) { WantsHello = true }),
            (
                "pr.reloaded",
                new PulseRequest("node-1", NodeProcess, 123_456_789, BeforeNoon, 1, 2, 3)
                {
                    CouldAdopt = true,
                    Profile = ReloadedProfile,
                }
            ),
            ("vn.adoption", JoiningNode with { CouldAdopt = true }),
            ("nrl.rejected", new MemberReloaded(NodeProcess, ReloadedProfile with { ReloadProblem = "bad" })),
            ("vn.problems", JoiningNode with { Problems = NodeProblems.None.Add("reload", "bad") }),
            (
                "ctr",
                new CrontabReport(3, NodeProcess, 7, 8, BeforeNoon, UnreportedResults)
                {
                    Declaration = new CrontabDeclaration(
                        "web1",
                        [new DeclaredLine(PlainJob with { Crontab = CrontabLineSource }, Noon)]
                    ),
                    IsComplete = true,
                    Paused = [BackupId],
                }
            ),
            ("ctr.unchanged", new CrontabReport(3, NodeProcess, 7, 9, BeforeNoon, LocalResults.None)),
            (
                "cto",
                new CrontabOrders(3, NodeProcess, 8)
                {
                    IsRecorded = true,
                    Pauses = [new LinePause(BackupId, new Pause(BeforeNoon, "audit"))],
                    Executions = [MirroredExecution with { KillReason = "killed" }],
                    Duplicates = [new DuplicateLine(BackupId, JobId.Parse("imported"))],
                    IsProvisional = true,
                }
            ),
            ("cto.rejected", new CrontabOrders(3, NodeProcess, 8) { IsRejected = true, Problems = ["held back"] }),
            ("lr.crontabs", new LedgerReport(3, NodeProcess, 2, []) { WatchesCrontabs = true }),
            (
                "pr.crontabs",
                new PulseRequest("node-1", NodeProcess, 123_456_789, BeforeNoon, 1, 2, 3)
                {
                    CrontabProblem = "bad minute",
                }
            ),
            (
                "ob.crontabs",
                new OrderBatch(
                    3,
                    NodeProcess,
                    18,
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
                                LineDigest = "d",
                            }
                        ),
                        new Order.SyncCrontabs(),
                    ]
                )
            ),
            ("dn.stopped", new DrainNotice(3, NodeProcess) { StoppedBy = BeforeNoon }),
            ("tb.rollback", new TermBegan(3, "node-1", BeforeNoon) { Rollback = new StoreRollback(BeforeNoon, Noon) }),
            (
                "sn.stalls",
                new SchedulerShown("node-1", "127.0.0.1:4053", 3, BeforeNoon, 8)
                {
                    Stalls = [new Stall("node-2", "slots", BeforeNoon, "200 of 200", [BackupId])],
                }
            ),
            ("sn.healthy", new SchedulerShown("node-1", "127.0.0.1:4053", 3, BeforeNoon, 8) { Stalls = [] }),
            (
                "ale.stalled",
                new AlertEntry
                {
                    Alerts =
                    [
                        new Alert(AlertKind.Stalled, "node-2", BeforeNoon, "full"),
                        new Alert(AlertKind.Recovered, "node-2", Noon, "") { Was = [AlertKind.Stalled] },
                    ],
                }
            ),
        ];
}
