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
    private static RosterChange Standing => new(At, "node-1", NodeStanding.Draining, ImmutableSortedDictionary<string, string>.Empty.Add("dc", "eu"));

    private static Roster Roster => new([RosterChange.TakenOver(At), Standing], At);

    private static RunRequest Asked => new(true, new RunOverrides(ImmutableSortedDictionary<string, string>.Empty.Add("LEVEL", "debug"), ["--full"]));

    private static RunRequest Named => RunRequest.None with { By = "ada" };

    private static EarlierDefinition Before => new(8, Noon, [.. """{"name":"backup"}"""u8]);

    private static ImmutableArray<(string Name, object Value)> Whys =>
    [
        ("pe.roster", new PartitionEvents([new JobEvent.Deleted(Backup, At)]) { Roster = [Standing] }),
        ("ps.roster", new PartitionSnapshot([], [], []) { Roster = Roster }),
        ("ps.roster.whole", new PartitionSnapshot([], [], []) { Roster = Roster with { KnownSince = DateTimeOffset.MinValue } }),
        ("ps.term", new PartitionSnapshot([], [], []) { Term = 14 }),
        ("pe.ends", new PartitionEvents([]) { OwesEnds = true, EndsTold = [Manual] }),
        ("ps.ends", new PartitionSnapshot([], [], []) { OwedEnds = [new OwedEnd(Manual, Outcome.Failed, At)] }),
        ("ks", new ClusterStateSnapshot(14, new CalendarEntry(4, [Holidays], []))),
        ("ks.pauses", new ClusterStateSnapshot(14, new PauseRules(2, [PoolPaused]))),
        ("cx.by", new JobCommand.Run(Backup, "k00ff") { By = "ada" }),
        ("pe.by", new PartitionEvents([new JobEvent.ExecutionPlanned(Backup, At, Manual, Trigger.Manual, [Planned]) { By = "ada" }])),
        ("js.by", Busy with { Open = [new OpenExecution(Manual, Trigger.Manual, 1, []) { By = "ada" }] }),
        ("of.by", new OpenFound(View.Open[0] with { Request = Named })),
        ("vx.by", Shown with { Request = Named }),
        ("rat.by", Record with { Request = Named }),
        ("js.planned", Busy with { Open = [Busy.Open[0] with { Attempts = [new OpenAttempt(First, Process, Noon, AttemptPhase.Armed, null) { PlannedAt = At }] }] }),
        ("ob.planned", new OrderBatch(3, Process, 15,
        [
            new Order.Arm(new ArmedAttempt(First, Noon, Trigger.Manual, 4, Arguments.Work, null, TimeSpan.Zero, HistoryPolicy.Default) { PlannedAt = At, Request = Asked }),
        ])),
        ("ob.late", new OrderBatch(3, Process, 15, [new Order.Arm(new ArmedAttempt(First, Noon, Trigger.Schedule, 4, Arguments.Work, null, TimeSpan.Zero, HistoryPolicy.Default) { StartBy = Noon.AddMinutes(1) })])),
        ("ob.turn", new OrderBatch(3, Process, 16, [new Order.Arm(new ArmedAttempt(First, Noon, Trigger.Schedule, 4, Arguments.Work, null, TimeSpan.Zero, HistoryPolicy.Default) { TurnAt = Noon.AddMinutes(1) })])),
        ("rat.toStart", Record with { ToStartAt = At }),
        ("va.toStart", new AccountingEntry(Noon, "Succeeded", "", "node-1", Scheduled) { ToStartAt = At }),
        ("rat.planned", Record with { PlannedAt = At, Request = Asked }),
        ("rat.forced", Record with { Request = new RunRequest(true, RunOverrides.None) }),
        ("fj.roster", new FindJob(Backup) { WithRoster = true }),
        ("jf.roster", new JobFound(View) { Roster = Roster }),
        ("of.planned", new OpenFound(View.Open[0] with { Attempts = [new AttemptView(First, AttemptState.Armed, Noon, null, null) { PlannedAt = At }] })),
        ("va.candidates", new AccountingEntry(Noon, "Succeeded", "", "node-1", Scheduled)
        {
            StartedAt = Noon.AddMilliseconds(2),
            DecidedAt = At,
            Candidates = new Candidates(["node-1"], 12, [new NoCandidate("node-2", "it did not answer")], 3),
        }),
        ("vn.disagreement", Node with { Disagreement = "its dcron.limits.cluster is 10, but 20 on node-2" }),
        ("js.earlier", Busy with { EarlierDefinitions = [Before, Before with { Revision = 1, Document = [.. "{}"u8] }] }),
        ("ae", new AskEarlier(Backup)),
        ("aef", new EarlierFound(true, [Before])),
        ("aef.none", new EarlierFound(false, [])),
        ("vn.version", Node with { Version = "0.1.0" }),
        ("ub", new UpdateBatch(
        [
            new Update.JobChanged(At, Backup, 4, JobChange.Created),
            new Update.AttemptStarted(At, First),
            new Update.AttemptFinished(At, Second, Outcome.Succeeded),
            new Update.DueTimesSkipped(At, Backup, Noon, "paused"),
            new Update.NodeUp(At, "node-1", "127.0.0.1:4053"),
            new Update.NodeGone(At, "node-2", "127.0.0.1:4054"),
            new Update.TermBegan(At, 3, "node-1"),
        ])),
    ];
}
