namespace Dcron.Actors.Tests.Membership;

/// <summary>Two scheduler nodes are in the membership table and unknown to each other, so both begin terms. The second
/// also renews the lease of an executor that the first has never seen.</summary>
public sealed class GossipSplitSpec
{
    private const int First = 2;
    private const int Second = 3;
    private const int Executor = 4;

    private static readonly TimeSpan FaultDuration = TimeSpan.FromSeconds(30);

    public enum Fault
    {
        None,
        Crash,
        MachineFailure,
        Freeze,
        SlowStore,
        NoStore,
    }

    public static MatrixTheoryData<Fault, int> Faults => new(Enum.GetValues<Fault>(), [First, Second]);

    [Theory]
    [MemberData(nameof(Faults))]
    public void Moves_no_work_that_the_other_side_may_still_start(Fault fault, int host)
    {
        for (var seed = 0; seed < TestDepth.Scale(20); seed++)
        {
            var world = CreateSplitCluster(seed);
            world.Advance(world.Random.Next(80) * SimulatedWorld.Tick);

            Inject(world, fault, host);
            world.Singleton.ResetSchedulingGap();
            world.Advance(2 * FaultDuration);

            world.CheckHealed();
        }
    }

    private static SimulatedWorld CreateSplitCluster(int seed)
    {
        var world = new SimulatedWorld(schedulers: 4, executors: 1, seed);
        world.Advance(TimeSpan.FromSeconds(20));
        int[] newcomers = [First, Second, Executor];
        foreach (var host in newcomers)
            world.Kill(host, isMachine: false, backAfter: TimeSpan.FromSeconds(10));
        world.Advance(TimeSpan.FromSeconds(9.9));

        // The nodes join through different members, which fail before they can gossip the joins.
        world.Partition([0, First], isOneWay: false, withStore: true, FaultDuration);
        world.AdvanceUntil(() => newcomers.All(host => HasJoined(world, host)));
        SimulatedNode[] failed = [world.FindNodeOn(0)!, world.FindNodeOn(1)!];
        foreach (var node in failed)
            world.Kill(node.Host, isMachine: true, backAfter: TimeSpan.FromHours(1));
        world.Heal();

        // Akka downs a member without the table when another process asks to join from its address.
        foreach (var host in newcomers)
        foreach (var node in failed)
            world.FindNodeOn(host)!.SetStatus(node.Self.Process.Value, SimulatedStatus.Down);
        world.AdvanceUntil(() => world.LiveNodes.Count(node => node.Term is not null) == 2);
        return world;
    }

    private static bool HasJoined(SimulatedWorld world, int host) =>
        world.FindNodeOn(host) is { IsMember: true } node
        && (!node.HasSchedulerRole || world.Store.List!.Contains(node.Self.Process));

    private static void Inject(SimulatedWorld world, Fault fault, int host)
    {
        if (fault is Fault.Crash or Fault.MachineFailure)
            world.Kill(host, isMachine: fault == Fault.MachineFailure, FaultDuration);
        else if (fault == Fault.Freeze)
            world.Freeze(host, FaultDuration);
        else if (fault == Fault.SlowStore)
            world.DelayStoreResponses(host, TimeSpan.FromSeconds(2), FaultDuration);
        else if (fault == Fault.NoStore)
            world.Partition(
                host == Second ? [host, Executor] : [host],
                isOneWay: false,
                withStore: false,
                FaultDuration
            );
    }
}
