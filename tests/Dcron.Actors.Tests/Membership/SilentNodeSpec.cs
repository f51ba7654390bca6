using Dcron.Core.Membership;

namespace Dcron.Actors.Tests.Membership;

/// <summary>When the simulated cluster downs an active scheduler that has gone silent. Each store call takes 0.2 s, and
/// each seed gives the nodes' polls other phases.</summary>
public sealed class SilentNodeSpec
{
    private static readonly TimeSpan LongFault = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan ShortFreeze = TimeSpan.FromSeconds(5);

    [Theory]
    [InlineData(2, 3, null, 5.4, 7)]
    [InlineData(3, 3, null, 5.4, 7)]
    [InlineData(5, 3, null, 5.4, 7)]
    [InlineData(3, 3, 5, 8.4, 10)] // a configured stable-after disables early downing, even if it equals the default
    [InlineData(3, 3, 6, 9.4, 11)]
    [InlineData(3, 4, null, 9.5, 11)] // a longer acceptable-heartbeat-pause disables it too
    [InlineData(3, 1, 1, 2.9, 4)] // the option for a faster failover
    public void Downs_a_frozen_or_lost_machine_in_bounded_time(
        int schedulers,
        int pause,
        int? stableAfter,
        double earliest,
        double latest
    )
    {
        foreach (var world in CreateWorlds(schedulers, FailureTimeouts.FromSeconds(pause, stableAfter)))
        {
            var active = world.Scheduler!;
            var failedAt = world.Now;
            if (world.Random.Next(2) == 0)
                world.Freeze(active.Host, LongFault);
            else
                world.Kill(active.Host, isMachine: true, LongFault);

            world.AdvanceUntil(() => world.Scheduler is { } next && next != active);

            var (table, _, downedAt) = world.Store.Written[^1];
            Assert.Equal([active.Self], table.Changes[^1].Nodes);
            Assert.Equal(ListChange.LostContactReason, table.Changes[^1].Why);
            Assert.InRange((downedAt - failedAt).TotalSeconds, earliest, latest);
        }
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Downs_no_node_after_a_freeze_of_five_seconds(int schedulers)
    {
        foreach (var world in CreateWorlds(schedulers, FailureTimeouts.Default))
        {
            // Gossip recovers late, so that only the heartbeat in the store can save the node.
            world.Partition([world.Scheduler!.Host], isOneWay: false, withStore: true, TimeSpan.FromSeconds(8));
            world.Freeze(world.Scheduler.Host, ShortFreeze);

            AssertNoNodeIsDowned(world);
        }
    }

    [Fact]
    public void Downs_no_node_after_overlapping_freezes_of_up_to_five_seconds()
    {
        foreach (var world in CreateWorlds(3, FailureTimeouts.Default))
        {
            foreach (var node in world.LiveNodes.ToList())
            {
                world.Freeze(node.Host, ShortFreeze - world.Random.Next(10) * SimulatedWorld.Tick);
                world.Advance(world.Random.Next(10) * SimulatedWorld.Tick);
            }

            AssertNoNodeIsDowned(world);
        }
    }

    [Fact]
    public void Does_not_count_a_store_outage_towards_the_silence_of_a_node()
    {
        foreach (var world in CreateWorlds(3, FailureTimeouts.Default))
        {
            world.StartStoreOutage(2 * SimulatedWorld.Second);
            world.Advance(2 * SimulatedWorld.Second);
            world.Freeze(world.Scheduler!.Host, ShortFreeze);

            AssertNoNodeIsDowned(world);
        }
    }

    [Theory]
    [InlineData(2, 0)]
    [InlineData(3, 0)]
    [InlineData(3, 3)] // a member without the scheduler role, in every second world
    public void Proves_that_the_lease_of_a_frozen_node_ended_within_four_seconds(int schedulers, int host)
    {
        foreach (var world in CreateWorlds(schedulers, FailureTimeouts.Default))
        {
            var frozen = world.FindNodeOn(host) ?? world.Scheduler!;
            var frozenAt = world.Now;
            world.Freeze(frozen.Host, LongFault);

            world.AdvanceUntil(() => world.Singleton.FindProvenLeaseEnd(frozen) is not null);

            Assert.InRange((world.Singleton.FindProvenLeaseEnd(frozen)!.Value - frozenAt).TotalSeconds, 2, 4);
        }
    }

    [Fact]
    public void Proves_the_lease_end_of_a_node_that_confirmed_its_own_lease_until_it_was_downed()
    {
        foreach (var world in CreateWorlds(3, FailureTimeouts.Default))
        {
            var isolated = world.FindNodeOn(2)!;
            var isolatedAt = world.Now;
            world.Partition([isolated.Host], isOneWay: false, withStore: true, LongFault);

            world.AdvanceUntil(() => world.Singleton.FindProvenLeaseEnd(isolated) is not null);

            Assert.True(isolated.LastLeaseAt > isolatedAt + 2 * SimulatedWorld.Lease);
        }
    }

    [Fact]
    public void Proves_no_lease_end_while_a_survivor_runs_an_older_release()
    {
        var world = CreateWorlds(3, FailureTimeouts.Default).First();
        var frozen = world.Scheduler!;
        world.LiveNodes.First(node => node != frozen).WritesLeaseTraces = false;
        world.Freeze(frozen.Host, LongFault);

        world.AdvanceUntil(() => world.Singleton.IsWorkReassigned(frozen));

        Assert.Null(world.Singleton.FindProvenLeaseEnd(frozen));
    }

    private static void AssertNoNodeIsDowned(SimulatedWorld world)
    {
        world.Advance(TimeSpan.FromSeconds(11));
        Assert.DoesNotContain(world.Store.List!.Changes, change => change.Kind == ListChangeKind.TakenOut);
        world.CheckHealed();
    }

    private static IEnumerable<SimulatedWorld> CreateWorlds(int schedulers, FailureTimeouts timeouts)
    {
        for (var seed = 1; seed <= TestDepth.Scale(10); seed++)
        {
            var world = new SimulatedWorld(schedulers, executors: seed % 2, seed, timeouts: timeouts);
            world.Advance(TimeSpan.FromSeconds(15));
            foreach (var node in world.LiveNodes.ToList())
            {
                node.PollStoreNow();
                world.Advance(world.Random.Next(1, 11) * SimulatedWorld.Tick);
            }

            yield return world;
        }
    }
}
