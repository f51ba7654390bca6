using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Health;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

internal static class LimitSamples
{
    public static PauseRule PoolPause => new(new JobLabel("pool", "db"), "the database moves", "ada", BeforeNoon, Noon);

    private static PauseRule ClusterPause => new(null, "", "", BeforeNoon, null);

    public static (string, object)[] CreateAll() =>
        [
            (
                "pe.paused",
                new PartitionEvents([
                    new JobEvent.Paused(BackupId, BeforeNoon, "disk")
                    {
                        By = "ada",
                        Until = Noon,
                        Rule = "all",
                    },
                ])
            ),
            (
                "js.paused",
                BusyJobState with
                {
                    Pause = new Pause(BeforeNoon, "disk")
                    {
                        By = "ada",
                        Until = Noon,
                        Rule = "all",
                    },
                }
            ),
            ("ps.paused", new PartitionSnapshot([], [], []) { PauseRules = new PauseRules(2, [PoolPause]) }),
            ("jd.priority", PlainJob with { Priority = -7 }),
            ("qla", new AskQueue(100)),
            (
                "qls",
                new QueueShown(
                    [new LimitView("pool=db", 4, 4, 1)],
                    [new QueuedView(1, ScheduledRun, -7, Noon, "it waits")]
                )
            ),
            ("js.rate", NewJobState with { Rate = new JobRate(BeforeNoon, 17) }),
            ("js.node", NewJobState with { LastNode = "node-1" }),
            (
                "jd.placed",
                PlainJob with
                {
                    Target = Target.AnyOneNode with
                    {
                        Place = PlacementPolicy.LeastRunning,
                        Wait = TimeSpan.FromMinutes(10),
                    },
                }
            ),
            (
                "pr.capacity",
                new PulseRequest("node-1", NodeProcess, 123_456_789, BeforeNoon, 1, 2, 3) { Capacity = 200 }
            ),
            (
                "pr.inherits",
                new PulseRequest("node-1", NodeProcess, 123_456_789, BeforeNoon, 1, 2, 3)
                {
                    Capacity = 200,
                    InheritsAllVariables = true,
                }
            ),
            (
                "pr.requests",
                new PulseRequest("node-1", NodeProcess, 123_456_789, BeforeNoon, 1, 2, 3)
                {
                    Capacity = 200,
                    MaxRequests = 2000,
                    RunningRequests = 1,
                }
            ),
            ("vn.requests", UpNode with { MaxRunning = 200, MaxRequests = 2000, RunningRequests = 1 }),
            ("vn.inherits", JoiningNode with { InheritsAllVariables = true }),
            (
                "pr.way",
                new PulseRequest("node-1", NodeProcess, 123_456_789, BeforeNoon, 1, 2, 3)
                {
                    RoundTrip = TimeSpan.FromMilliseconds(2),
                }
            ),
            ("jx", new JobReply.Changed(BackupId, new JobVersion(4, BeforeNoon))),
            ("jx.absent", new JobReply.Changed(BackupId, JobVersion.Absent)),
            ("cp.expected", new JobCommand.Put(PlainJob) { Expected = new JobVersion(4, BeforeNoon) }),
            ("cd.absent", new JobCommand.Delete(BackupId) { Expected = JobVersion.Absent }),
            ("vn.capacity", UpNode with { MaxRunning = 200 }),
            (
                "of.waits",
                new OpenFound(
                    ActiveView.OpenExecutions[0] with
                    {
                        Attempts =
                        [
                            new AttemptView(FirstAttempt, AttemptState.Unplaced, Noon, null, null)
                            {
                                Reason = "it waits for a node",
                            },
                        ],
                    }
                )
            ),
            ("ch.until", new JobCommand.Pause(BackupId, "disk") { By = "ada", Until = Noon }),
            ("plr", new PauseRules(3, [PoolPause, ClusterPause])),
            ("pls", new SetPause(new JobLabel("pool", ""), "the database moves", "ada", Noon)),
            ("pls.all", new SetPause(null, "", "", null)),
            ("pll", new LiftPause("all")),
            ("pla", new PauseAnswer(JobChange.Created, PoolPause, ["node-1"])),
            ("pla.none", new PauseAnswer(JobChange.None, null, [])),
            ("sn.paused", new SchedulerShown("node-1", "127.0.0.1:4053", 3, BeforeNoon, 8) { Pauses = [ClusterPause] }),
            (
                "vc.paused",
                new ClusterView("node-1", "127.0.0.1:4053", 3, BeforeNoon, 8, []) { Pauses = [ClusterPause, PoolPause] }
            ),
        ];
}
