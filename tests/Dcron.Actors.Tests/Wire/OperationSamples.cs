using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Core.Health;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Stores;
using static Dcron.Actors.Tests.Wire.SampleValues;
using Drain = Dcron.Core.Nodes.Drain;

namespace Dcron.Actors.Tests.Wire;

internal static class OperationSamples
{
    public static Drain NodeDrain => new("node-1", "new disk", "ada", BeforeNoon);

    private static JournalView PartitionJournalView => new("partition-0", 812, 700, TimeSpan.FromMilliseconds(3));

    public static (string, object)[] CreateAll() =>
        [
            ("nl", new Drains(3, [NodeDrain])),
            ("nd", new DrainNode("node-1", "new disk", "ada")),
            ("sta", new AcceptStore()),
            ("str", new StoreAccepted("rolled back")),
            (
                "stw",
                new StoreWitness("s", 2, 3, DateTimeOffset.UnixEpoch.AddDays(1))
                {
                    At = DateTimeOffset.UnixEpoch.AddDays(2),
                    Positions = [new("partition-1", 7)],
                    Changes = [new("partition-1", 6, "pause payroll")],
                }
            ),
            (
                "tb.store",
                new TermBegan(3, "n1", DateTimeOffset.UnixEpoch)
                {
                    Store = new("s", "c1", 2)
                    {
                        Incident = new(StoreIncident.RolledBack, DateTimeOffset.UnixEpoch.AddDays(2))
                        {
                            From = DateTimeOffset.UnixEpoch.AddDays(1),
                            Through = DateTimeOffset.UnixEpoch.AddDays(3),
                            IsRepeated = true,
                            Jobs = ["payroll"],
                            LostChanges = ["pause payroll"],
                        },
                    },
                }
            ),
            ("nu", new UndrainNode("node-1")),
            ("na", new DrainAnswer(JobChange.Created, NodeDrain)),
            ("na.none", new DrainAnswer(JobChange.None, null)),
            ("nq", new AskAttempts(1000)),
            ("nq.job", new AskAttempts(0) { Job = JobId.Parse("backup") }),
            ("nw.reason", new NodeAttempts([], 1, 2, 3) { WaitReason = "full" }),
            (
                "nw",
                new NodeAttempts(
                    [
                        new AttemptView(FirstAttempt, AttemptState.Running, Noon, BeforeNoon, null),
                        new AttemptView(SecondAttempt, AttemptState.Armed, Noon, null, null),
                    ],
                    1,
                    2,
                    3
                )
            ),
            (
                "ss.terms",
                new SchedulerSnapshot(8, 3, "node-1", BeforeNoon)
                {
                    Terms = [new TermBegan(2, "node-2", BeforeNoon), new TermBegan(3, "node-1", Noon)],
                    Drains = new Drains(3, [NodeDrain]),
                }
            ),
            ("vn.drained", UpNode with { Drain = NodeDrain }),
            ("nx", new LeaveCluster(Rejoin: true, "asked by ada")),
            ("ny", new Departing()),
            (
                "sn.terms",
                new SchedulerShown("node-1", "127.0.0.1:4053", 3, BeforeNoon, 8)
                {
                    Terms = [new TermBegan(3, "node-1", BeforeNoon)],
                    Journals = [PartitionJournalView],
                }
            ),
            (
                "vc.terms",
                new ClusterView("node-1", "127.0.0.1:4053", 3, BeforeNoon, 8, [])
                {
                    Terms = [new TermView(3, "node-1", BeforeNoon)],
                    Journals = [PartitionJournalView, PartitionJournalView with { LastWrite = null }],
                }
            ),
            ("oq", new AskOutput(FirstAttempt, 70_000, Wait: true)),
            (
                "oa",
                new OutputRead(Here: true, Ended: true, 131_081, new OutputPart(131_072, "çedilla\n", 131_081, 512))
            ),
            ("oa.nothing", OutputRead.AttemptNotOnNode),
        ];
}
