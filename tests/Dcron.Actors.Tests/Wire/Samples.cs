using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Connectors;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Health;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Updates;
using Dcron.Core.Work;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

/// <summary>At least one sample of every serialized message type, under the name that the golden files use. Never
/// change a sample that is in a golden file: add a new sample for a new field.</summary>
internal static class Samples
{
    public static readonly ImmutableArray<(string Name, object Value)> All =
    [
        (
            "pe",
            new PartitionEvents([
                new JobEvent.Put(CaféId, BeforeNoon, FullJob, 1),
                new JobEvent.Put(BackupId, BeforeNoon, ArgumentsJob, 2),
                new JobEvent.Paused(BackupId, BeforeNoon, "on holiday"),
                new JobEvent.Resumed(BackupId, BeforeNoon),
                new JobEvent.ExecutionPlanned(
                    BackupId,
                    BeforeNoon,
                    ScheduledRun,
                    Trigger.Schedule,
                    [FirstPlan, FirstPlan with { Node = "node-2", On = new Incarnation(7) }]
                ),
                new JobEvent.ExecutionPlanned(BackupId, BeforeNoon, ManualRun, Trigger.Manual, []),
                new JobEvent.AttemptPlanned(BackupId, BeforeNoon, ScheduledRun, FirstPlan with { Number = 2 }),
                new JobEvent.AttemptMoved(BackupId, BeforeNoon, FirstAttempt, FirstPlan),
                new JobEvent.AttemptMoved(BackupId, BeforeNoon, SecondAttempt, null),
                new JobEvent.DueTimesSkipped(BackupId, BeforeNoon, Noon, Noon.AddHours(1), "overlap"),
                new JobEvent.AttemptsRevoked(BackupId, BeforeNoon, [FirstAttempt, SecondAttempt], "edited"),
                new JobEvent.AttemptDisarmed(BackupId, BeforeNoon, FirstAttempt),
                new JobEvent.RevocationRefused(BackupId, BeforeNoon, SecondAttempt),
                new JobEvent.AttemptFinished(BackupId, BeforeNoon, FirstAttempt, FailedResult),
                new JobEvent.ExecutionEnded(BackupId, BeforeNoon, ScheduledRun, Outcome.Cancelled, "edited"),
                new JobEvent.Deleted(BackupId, BeforeNoon),
            ])
        ),
        .. LimitSamples.CreateAll(),
        .. DiagnosticSamples.CreateAll(),
        .. SearchSamples.CreateAll(),
        .. ReadModelSamples.CreateAll(),
        .. CalendarSamples.CreateAll(),
        .. DependencySamples.CreateAll(),
        .. AuditSamples.CreateAll(),
        .. AlertSamples.CreateAll(),
        .. ChannelSamples.CreateAll(),
        .. BackupSamples.CreateAll(),
        .. TrustSamples.CreateAll(),
        .. ChangeSamples.CreateAll(),
        .. AccessSamples.CreateAll(),
        .. OperationSamples.CreateAll(),
        .. MembershipSamples.CreateAll(),
        .. LinkSamples.CreateAll(),
        ("pe.empty", new PartitionEvents([])),
        .. OutputSamples.CreateAll(),
        .. ThirdReleaseSamples.CreateAll(),
        .. GroupSamples.CreateAll(),
        (
            "pe.restored",
            new PartitionEvents([
                new JobEvent.Put(BackupId, BeforeNoon, PlainJob, 4)
                {
                    IsRestoredFromTrash = true,
                    EarlierDefinitions = [EarlierRevision],
                },
            ])
        ),
        (
            "pe.record",
            new PartitionEvents([
                new JobEvent.Put(BackupId, BeforeNoon, PlainJob, 4)
                {
                    IsRestoredFromTrash = true,
                    RunStatistics = FailedTrackRecord,
                },
            ])
        ),
        (
            "ps.trash",
            new PartitionSnapshot([], [], [])
            {
                DeletedJobs =
                [
                    TrashedJob with
                    {
                        RunStatistics = FailedTrackRecord,
                        RetentionPeriod = TimeSpan.FromDays(30),
                    },
                ],
            }
        ),
        ("ps.deleted", new PartitionSnapshot([], [], []) { DeletedJobs = [TrashedJob] }),
        (
            "ps.ended",
            new PartitionSnapshot([], [], [])
            {
                RecentlyEndedExecutions = [new EndedExecution(BusyJobState.Open[0], BeforeNoon)],
            }
        ),
        (
            "ps",
            new PartitionSnapshot([BusyJobState, NewJobState], [FailedRecord, LostRecord], [PausedSkip, SkipInZone])
        ),
        ("te", new TermEntered(3)),
        ("tb", new TermBegan(3, "node-1", BeforeNoon)),
        ("cc", new ClusterCreated(8, BeforeNoon)),
        ("ss", new SchedulerSnapshot(8, 3, "node-1", BeforeNoon)),
        ("js", BusyJobState),
        ("jd", FullJob),
        ("js.tally", BusyJobState with { Counters = new Counters(7, 2, Noon, null) }),
        ("jd.noop", PlainJob with { Work = new NoopWork() }),
        (
            "jd.connector",
            PlainJob with
            {
                Work = new ConnectorWork { Connector = ConnectorKind.Nats }
                    .With("url", "nats://bus")
                    .With("subject", "pay"),
            }
        ),
        (
            "jd.foreign",
            PlainJob with
            {
                Work = new ForeignWork
                {
                    Executor = "kafka",
                    Config = ImmutableSortedDictionary<string, string>.Empty.Add("topic", "orders"),
                    Reason = "no such executor",
                },
                Foreign = ImmutableSortedDictionary<string, string>.Empty.Add("dkron", "{}"),
            }
        ),
        (
            "jd.retry",
            PlainJob with
            {
                Overlap = OverlapPolicy.Replace,
                Retry = RetryPolicy.None with { Attempts = 3, Jitter = 0.25, OtherNode = true },
            }
        ),
        (
            "pe.kill",
            new PartitionEvents([
                new JobEvent.ExecutionKilled(BackupId, BeforeNoon, ManualRun, "killed by ada"),
                new JobEvent.ExecutionPlanned(BackupId, BeforeNoon, ManualRun, Trigger.Manual, [FirstPlan])
                {
                    IgnoresOverlapPolicy = true,
                    Overrides = Overrides,
                },
            ])
        ),
        (
            "js.runs",
            NewJobState with
            {
                Open =
                [
                    new OpenExecution(ManualRun, Trigger.Manual, 1, [])
                    {
                        KillReason = "killed",
                        Forced = true,
                        Overrides = Overrides,
                    },
                ],
                RecentRuns = [new RecentRun(ManualRun, -5)],
            }
        ),
        (
            "jd.memory",
            PlainJob with
            {
                Work = new ShellWork { Command = "x", MemoryLimit = 1L << 40 },
            }
        ),
        (
            "jd.encoding",
            PlainJob with
            {
                Work = new ShellWork { Command = "x", OutputEncoding = "gbk" },
            }
        ),
        (
            "jd.any",
            PlainJob with
            {
                Work = new HttpWork { Url = "https://example.org", AnyStatus = true },
            }
        ),
        ("he", new Hello(3, NodeProcess)),
        (
            "lr",
            new LedgerReport(
                3,
                NodeProcess,
                2,
                [
                    new LedgerEntry(FirstAttempt, LedgerPhase.Armed, null),
                    new LedgerEntry(SecondAttempt, LedgerPhase.Finished, Noon),
                ]
            )
        ),
        ("cw", new PortRefused(NodeProcess, new Incarnation(7), null)),
        (
            "sb",
            new SchedulerBeat(
                3,
                "node-1",
                BeforeNoon,
                ["partition 2"],
                [
                    new ExpectedDue(FirstAttempt.Execution.Job, Noon, "0 12 * * *", null),
                    new ExpectedDue(FirstAttempt.Execution.Job, Noon, "0 12 * * *", "Europe/Berlin"),
                ]
            )
        ),
        ("ub.silent", new UpdateBatch([new Update.SchedulerSilent(BeforeNoon, 3, "node-1", "scheduler", 12)])),
        ("cw.stopped", new PortRefused(NodeProcess, new Incarnation(7), Noon)),
        ("he.session", new Hello(3, NodeProcess, 638_000_000_000_000_000)),
        (
            "lr.predecessors",
            new LedgerReport(3, NodeProcess, 2, [new LedgerEntry(FirstAttempt, LedgerPhase.Running, Noon)])
            {
                Predecessors = [new Incarnation(7)],
            }
        ),
        (
            "lr.part",
            new LedgerReport(
                3,
                NodeProcess,
                2,
                [new LedgerEntry(FirstAttempt, LedgerPhase.Running, Noon)],
                638_000_000_000_000_000,
                2,
                true
            )
        ),
        (
            "ob.overlap",
            new OrderBatch(
                3,
                NodeProcess,
                14,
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
                            Overlap = OverlapPolicy.Queue,
                            RetryPossible = true,
                        }
                    ),
                ]
            )
        ),
        (
            "ob.revocation",
            new OrderBatch(3, NodeProcess, 13, [new Order.Disarm(FirstAttempt, 638_000_000_000_000_001)])
        ),
        (
            "rb.revocation",
            new ReportBatch(3, NodeProcess, [new Report.Disarmed(FirstAttempt, 638_000_000_000_000_001)])
        ),
        (
            "js.remade",
            BusyJobState with
            {
                Deleted = false,
                EndedAhead = [Noon.AddSeconds(5)],
                Open = [BusyJobState.Open[0] with { Withdrawn = true }],
            }
        ),
        (
            "ob",
            new OrderBatch(
                3,
                NodeProcess,
                12,
                [
                    new Order.Arm(
                        new ArmedAttempt(
                            FirstAttempt,
                            Noon,
                            Trigger.Schedule,
                            4,
                            FullJob.Work,
                            TimeSpan.FromSeconds(90),
                            TimeSpan.FromSeconds(10),
                            HistoryPolicy.Default
                        )
                    ),
                    new Order.Arm(
                        new ArmedAttempt(
                            SecondAttempt,
                            Noon,
                            Trigger.Manual,
                            4,
                            ArgumentsJob.Work,
                            null,
                            TimeSpan.Zero,
                            new HistoryPolicy(1, null)
                        )
                    ),
                    new Order.Disarm(FirstAttempt, 0),
                    new Order.Kill(SecondAttempt, "deleted"),
                    new Order.Acknowledge(FirstAttempt),
                ]
            )
        ),
        ("ot", new OrdersTaken(3, NodeProcess, 12)),
        (
            "rb",
            new ReportBatch(
                3,
                NodeProcess,
                [
                    new Report.Started(FirstAttempt, Noon.AddMilliseconds(2)),
                    new Report.Finished(FirstAttempt, FailedResult),
                    new Report.Disarmed(SecondAttempt, 0),
                    new Report.DisarmRefused(FirstAttempt),
                ]
            )
        ),
        ("dn", new DrainNotice(3, NodeProcess)),
        ("pr", new PulseRequest("node-1", NodeProcess, 123_456_789, BeforeNoon, 1, 2, 3)),
        ("pu", new Pulse(3, NodeProcess, 123_456_789)),
        ("ra", new RecordAttempts(NodeProcess, 5, [FailedRecord, LostRecord])),
        ("ar", new AttemptsRecorded(NodeProcess, 5)),
        ("rs", new RecordFromScheduler(6, [LostRecord], [PausedSkip])),
        ("sr", new SchedulerRecorded(6)),
        ("rat", FailedRecord),
        ("rsk", SkipInZone),
        ("rsk.suffix", PausedSkip with { Suffix = "m4f1" }),
        ("le", new ListExecutions(BackupId, "2026", 100)),
        ("le.first", new ListExecutions(BackupId, null, 100)),
        ("el", new ExecutionsListed(new Page<RecordedExecution>([RetriedExecution], "next"))),
        ("el.last", new ExecutionsListed(new Page<RecordedExecution>([], null))),
        ("fe", new FindExecution(ManualRun)),
        ("ef", new ExecutionFound(RetriedExecution)),
        ("ef.none", new ExecutionFound(null)),
        ("fe.node", new FindExecution(ManualRun) { Summarized = true, Node = "n1" }),
        (
            "ef.condensed",
            new ExecutionFound(
                RetriedExecution with
                {
                    Summary = new(12, [new(Outcome.Failed, "exit code 1", "full", ["n1"]), new(null, "", "", ["n2"])]),
                }
            )
        ),
        ("rr", new ReadRange(BackupId, BeforeNoon, Noon)),
        ("rd", new RangeRead(new RecordedRange([RetriedExecution], [PausedSkip]))),
        ("rd.trimmed", new RangeRead(new RecordedRange([], [], BeforeNoon))),
        ("hf", new HistoryFailed("the disk is full")),
        ("hha", AskHistoryHealth.Instance),
        (
            "hhh",
            new HistoryHealth("the disk is full", DateTimeOffset.UnixEpoch.AddMilliseconds(1), 3, 40)
            {
                Refused = 2,
                LatestRefusal = "no room",
            }
        ),
        ("hhh.well", new HistoryHealth(null, null, 0, 0)),
        ("hf.much", new HistoryFailed("ask for a shorter time") { TooMuch = true }),
        ("cp", new JobCommand.Put(FullJob)),
        ("cd", new JobCommand.Delete(BackupId)),
        ("ch", new JobCommand.Pause(BackupId, "on holiday")),
        ("cr", new JobCommand.Resume(BackupId)),
        ("cr.skipping", new JobCommand.Resume(BackupId) { SkipsMissed = true }),
        ("cx", new JobCommand.Run(BackupId, "m4f1d09ab")),
        ("cx.forced", new JobCommand.Run(BackupId, "k00ff") { Force = true, Overrides = Overrides }),
        ("ck", new JobCommand.Kill(ManualRun, "killed by ada: it hangs")),
        ("rk", new JobReply.KillAccepted(ManualRun, ["node-1"])),
        ("rc", new JobReply.Accepted(JobChange.Updated, 4, ["node-1", "node-2"])),
        ("rx", new JobReply.RunAccepted(ManualRun)),
        ("rn", new JobReply.NotFound(BackupId)),
        ("rf", new JobReply.Refused("it is being deleted")),
        ("fj", new FindJob(BackupId)),
        ("jf", new JobFound(ActiveView)),
        ("jf.none", new JobFound(null)),
        ("fj.deleted", new FindJob(BackupId) { WithDeleted = true }),
        ("jf.deleted", new JobFound(null) { Deleted = TrashedJob }),
        ("lj.deleted", new ListJobs(null, 0) { Deleted = true }),
        ("jl.deleted", new JobsListed([], false) { Deleted = [TrashedJob] }),
        ("cp.restored", new JobCommand.Put(FullJob) { Paused = TrashedJob.Pause, Restores = TrashedJob }),
        ("fj.runs", new FindJob(BackupId) { WithRuns = true }),
        ("jf.runs", new JobFound(null) { Left = ActiveView.OpenExecutions, Closed = ActiveView.OpenExecutions }),
        ("lj", new ListJobs(BackupId, 100)),
        ("lj.first", new ListJobs(null, 100)),
        ("jl", new JobsListed([ActiveView, PausedView], true)),
        ("ao", new AskOpen(ScheduledRun)),
        ("of", new OpenFound(ActiveView.OpenExecutions[0])),
        (
            "of.forced",
            new OpenFound(
                ActiveView.OpenExecutions[0] with
                {
                    Request = new RunRequest(true, Overrides),
                    Reason = "killed",
                    Attempts =
                    [
                        ActiveView.OpenExecutions[0].Attempts[0] with
                        {
                            State = AttemptState.Waiting,
                            Reason = "overlap",
                        },
                    ],
                }
            )
        ),
        ("of.none", new OpenFound(null)),
        ("of.closed", new OpenFound(null) { Closed = ActiveView.OpenExecutions[0] }),
        ("sh", new ShowScheduler()),
        ("sn.down", new SchedulerShown("node-1", "127.0.0.1:4053", 3, BeforeNoon, 8, PartitionsDown: 2)),
        ("sn", new SchedulerShown("node-1", "127.0.0.1:4053", 3, BeforeNoon, 8)),
        ("an", new AskNodes()),
        ("ns", new NodesShown([UpNode, JoiningNode])),
        ("vjp", new Page<JobView>([ActiveView], "backup")),
        ("vj", PausedView),
        ("vj.fault", ActiveView with { QuarantineReason = "it cannot be decided" }),
        ("vj.tally", ActiveView with { Counters = new Counters(1, 1, Noon, Noon.AddSeconds(1)) }),
        ("vx", TimedOutExecution),
        ("vx.forced", TimedOutExecution with { Request = new RunRequest(true, Overrides) }),
        ("vx.open", TimedOutExecution with { Outcome = null, Reason = "", Attempts = [] }),
        ("va", new AccountingEntry(Noon, DueTimeOutcome.Succeeded, "", "node-1", ScheduledRun)),
        ("va.none", new AccountingEntry(Noon, DueTimeOutcome.Skipped, "paused", null, null)),
        ("va.suffix", new AccountingEntry(Noon, DueTimeOutcome.Skipped, "overlap", null, null) { Suffix = "m4f1" }),
        ("vn", UpNode),
        ("vc.down", new ClusterView("node-1", "127.0.0.1:4053", 3, BeforeNoon, 8, [UpNode]) { PartitionsDown = 2 }),
        ("vc", new ClusterView("node-1", "127.0.0.1:4053", 3, BeforeNoon, 8, [UpNode, JoiningNode])),
    ];
}
