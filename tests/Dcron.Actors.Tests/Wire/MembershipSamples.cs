using Dcron.Actors.Protocol;
using Dcron.Core.Executor;
using Dcron.Core.Health;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

internal static class MembershipSamples
{
    private static ListedNode LiveMember => new(NodeProcess, "node-1", "127.0.0.1:4053");
    private static ListedNode CrashedMember => new(new Incarnation(7), "node-2", "127.0.0.1:4054");

    private static MemberList MembershipTable =>
        new(
            "c1",
            "payroll",
            12,
            [LiveMember],
            [
                new ListChange("a", ListChangeKind.Founded, "node-1", "the store is new", BeforeNoon, [LiveMember])
                {
                    Number = 1,
                    Free = true,
                },
                new ListChange("b", ListChangeKind.TakenOut, "node-1", "it has crashed", Noon, [CrashedMember])
                {
                    Number = 12,
                },
            ]
        );

    public static (string, object)[] CreateAll() =>
        [
            ("nz", new DownNodes(["node-2", "node-3"], "its power is gone")),
            ("mq", new AskMembership(NodeProcess)),
            ("ms", new MembershipSaid(IsMember: true)),
            (
                "pu.read",
                new Pulse(3, NodeProcess, 1234)
                {
                    MembershipStatus = new MembershipVerdict(
                        HasMembershipTable: true,
                        IsExecutorMember: true,
                        TimeSpan.FromMilliseconds(350)
                    ),
                }
            ),
            (
                "pu.spared",
                new Pulse(3, NodeProcess, 1234)
                {
                    MembershipStatus = new MembershipVerdict(
                        HasMembershipTable: true,
                        IsExecutorMember: true,
                        ObservationAge: null
                    ),
                }
            ),
            ("sn.list", new SchedulerShown("node-1", "127.0.0.1:4053", 3, BeforeNoon, 8) { Members = MembershipTable }),
            ("vc.list", new ClusterView("node-1", "127.0.0.1:4053", 3, BeforeNoon, 8, []) { List = MembershipTable }),
        ];
}
