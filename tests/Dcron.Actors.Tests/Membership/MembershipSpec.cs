using System.Collections.Concurrent;
using System.Globalization;
using CsCheck;
using Dcron.Actors.Tests.Simulation;

namespace Dcron.Actors.Tests.Membership;

/// <summary>The membership table's guarantees under node, network and store faults: no armed attempt starts in two
/// places, one side of a partition survives, no revoked node founds or joins a cluster, and one scheduler node that
/// reaches the store is enough.</summary>
// Runs alone like SchedulingSpec, because it uses all processors.
[Collection(nameof(SchedulingSpec))]
public sealed class MembershipSpec
{
    private static readonly Gen<Fault[]> Scenarios = Gen.Select(
        Gen.Int[0, 150],
        Gen.Int[0, 12],
        Gen.Int[0, 63],
        Gen.Int[5, 250],
        (wait, kind, where, time) => new Fault(wait, kind, where, time)
    ).Array[1, 12];

    [Fact]
    public void Upholds_its_guarantees_in_seeded_fault_scenarios()
    {
        var broken = new ConcurrentBag<(Fault[] Scenario, GuaranteeViolationException Promise)>();
        Parallel.For(1, TestDepth.Scale(50) + 1, number =>
        {
            var scenario = Scenarios.Generate(new PCG((uint)number, (ulong)number), null, out _);
            try
            {
                Run(scenario, faultsResetGap: false);
            }
            catch (GuaranteeViolationException e)
            {
                broken.Add((scenario, e));
            }
        });

        if (broken.IsEmpty)
            return;
        var (shortest, promise) = broken.MinBy(b => b.Scenario.Length);
        var others = broken.Select(b => $"{Describe(b.Scenario)}: {b.Promise.Message.Split('\n')[0]}");
        Assert.Fail(
            $"{broken.Count} scenarios break a promise:\n{string.Join('\n', others)}\nThe shortest is {Describe(shortest)}:\n{promise.Message}"
        );
    }

    [Fact]
    public void An_executor_whose_only_known_scheduler_is_revoked_joins_the_new_cluster() =>
        Run(
            [
                new(71, 7, 49, 63),
                new(46, 5, 38, 138),
                new(134, 1, 20, 167),
                new(51, 8, 61, 103),
                new(64, 12, 5, 24),
                new(145, 9, 18, 230),
                new(61, 8, 13, 175),
                new(41, 11, 3, 149),
                new(110, 0, 49, 69),
                new(49, 8, 52, 148),
                new(8, 2, 40, 134),
            ],
            faultsResetGap: true
        );

    [Fact]
    public void A_member_that_returns_just_before_another_node_founds_a_cluster_takes_over() =>
        Run(
            [
                new(110, 5, 26, 198),
                new(126, 12, 41, 173),
                new(80, 9, 22, 19),
                new(68, 2, 26, 23),
                new(40, 9, 21, 186),
                new(4, 0, 1, 22),
                new(80, 0, 16, 173),
            ],
            faultsResetGap: true
        );

    [Fact]
    public void Founds_a_cluster_if_only_nodes_that_joined_during_a_store_outage_are_left() =>
        Run(
            [
                new(87, 8, 19, 245),
                new(150, 2, 54, 33),
                new(20, 9, 37, 221),
                new(73, 2, 53, 50),
                new(51, 11, 28, 178),
                new(124, 3, 20, 126),
                new(0, 9, 42, 43),
                new(24, 4, 10, 17),
            ],
            faultsResetGap: true
        );

    [Fact]
    public void An_executor_that_lost_its_welcome_may_hold_a_lease_of_a_former_scheduler() =>
        Run(
            [
                new(64, 7, 43, 187),
                new(83, 10, 21, 248),
                new(55, 11, 61, 97),
                new(125, 8, 10, 212),
                new(121, 6, 51, 156),
                new(94, 9, 58, 100),
                new(70, 10, 1, 69),
                new(136, 8, 49, 32),
                new(123, 8, 30, 122),
                new(9, 2, 43, 23),
                new(25, 4, 27, 63),
            ],
            faultsResetGap: true
        );

    [Fact]
    public void A_scheduler_begins_a_new_term_if_the_node_that_superseded_it_is_gone() =>
        Run(
            [
                new(71, 0, 12, 143),
                new(75, 10, 61, 116),
                new(12, 4, 62, 157),
                new(61, 4, 47, 115),
                new(123, 11, 13, 161),
                new(50, 9, 15, 160),
                new(135, 10, 42, 121),
                new(90, 0, 47, 57),
            ],
            faultsResetGap: true
        );

    /// <summary>Generates new scenarios on every run, for the number of seconds in CsCheck_Time.</summary>
    [Fact(Explicit = true)]
    public void Keeps_the_guarantees_with_new_seeds() =>
        Scenarios.Seeded().Sample(scenario => Run(scenario, faultsResetGap: true), iter: 300, print: Describe);

    private static string Describe(Fault[] scenario) => string.Join(' ', scenario.Select(f => f.ToString()));

    /// <param name="faultsResetGap">If true, each fault restarts the 15 s that the cluster may be without an active
    /// scheduler. Detecting a failure takes time, and some scenarios fail every successor just before it takes
    /// over. The return of the only member does too, because it stops a node that was about to found a cluster.</param>
    private static void Run(Fault[] scenario, bool faultsResetGap)
    {
        var world = new SimulatedWorld(
            schedulers: 1 + scenario.Length % 5,
            executors: scenario.Length % 3,
            seed: scenario[0].Time,
            hasCertificates: true,
            scenario[0].Wait % 4 == 0 ? FailureTimeouts.Short : FailureTimeouts.Default
        );
        world.Singleton.ReturnOfOnlyMemberResetsGap = faultsResetGap;
        world.Advance(TimeSpan.FromSeconds(20));
        foreach (var fault in scenario)
        {
            InjectFault(world, fault);
            if (faultsResetGap)
                world.Singleton.ResetSchedulingGap();
            world.Advance(TimeSpan.FromMilliseconds(100 * fault.Wait));
        }

        world.Heal();
        world.Advance(TimeSpan.FromSeconds(60));
        world.CheckHealed();
    }

    private static void InjectFault(SimulatedWorld world, Fault fault)
    {
        var host = fault.Where % world.HostCount;
        var time = TimeSpan.FromMilliseconds(100 * fault.Time);
        var part = Enumerable.Range(0, world.HostCount).Where(h => (fault.Where >> h & 1) == 1).ToList();
        switch (fault.Kind)
        {
            case 0 or 1:
                world.Kill(host, isMachine: false, time / 10);
                break;
            case 2 when fault.Time % 2 == 0:
                world.Revocations.RevokeOffline(host, time);
                break;
            case 2:
                world.Kill(host, isMachine: true, time);
                break;
            case 3 or 4:
                foreach (var one in part)
                    world.Kill(one, isMachine: false, time / 5);
                break;
            case 5:
                world.Freeze(host, time);
                break;
            case 6:
                foreach (var one in part)
                    world.Freeze(one, time);
                break;
            case 7 or 8:
                world.Partition(part, isOneWay: false, withStore: true, time);
                break;
            case 9:
                world.Partition(part, isOneWay: false, withStore: false, time);
                break;
            case 10:
                world.Partition(part, isOneWay: true, withStore: true, time);
                break;
            case 11:
                world.StartStoreOutage(time);
                break;
            default:
                if (fault.Time % 2 == 0)
                    world.DelayStoreResponses(host, TimeSpan.FromSeconds(2), time);
                else
                    world.RefuseConnections(host);
                break;
        }
    }

    private readonly record struct Fault(int Wait, int Kind, int Where, int Time)
    {
        public override string ToString() =>
            string.Create(CultureInfo.InvariantCulture, $"({Wait}, {Kind}, {Where}, {Time})");
    }
}
