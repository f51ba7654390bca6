using Dcron.Core.Membership;

namespace Dcron.Actors.Tests.Membership;

/// <summary>Precisely timed faults that random scenarios rarely find. There are scheduler nodes a (active), b and c,
/// and one executor. The simulation checks its invariants at each step, and finally that all nodes form one
/// cluster.</summary>
public abstract class TimedFaultsSpec : IDisposable
{
    private static readonly TimeSpan LongFault = TimeSpan.FromSeconds(25);

    private readonly SimulatedWorld world;
    private readonly SimulatedNode a;
    private readonly SimulatedNode b;
    private readonly SimulatedNode c;
    private readonly SimulatedNode executor;

    private TimedFaultsSpec(bool hasCertificates)
    {
        world = new(schedulers: 3, executors: 1, seed: 1, hasCertificates);
        Advance(15);
        a = world.FindNodeOn(0)!;
        b = world.FindNodeOn(1)!;
        c = world.FindNodeOn(2)!;
        executor = world.FindNodeOn(3)!;
        Assert.Same(a, world.Scheduler);
    }

    public void Dispose()
    {
        world.Heal();
        Advance(45);
        world.CheckHealed();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public void A_scheduler_majority_without_the_store_grants_no_lease()
    {
        Partition(withStore: false, b, c, executor);

        world.AdvanceUntil(() => world.Singleton.IsWorkReassigned(executor));

        Assert.Same(a, world.Scheduler);
        Assert.True(b.IsAlive && c.IsAlive && executor.IsAlive);
        Assert.False(executor.HasLease);
    }

    [Fact]
    public void A_scheduler_downed_while_frozen_begins_no_term()
    {
        world.Freeze(a.Host, LongFault);
        Advance(20);
        var activeTerm = b.Term;
        // Simulate a restart of a's scheduler, whose journal has failed during the freeze.
        a.Term = null;

        world.AdvanceUntil(() => !a.IsAlive);
        Advance(2);

        Assert.Same(activeTerm, world.Scheduler!.Term);
    }

    [Fact]
    public void A_node_restarting_behind_a_partition_does_not_disturb_the_cluster()
    {
        world.Partition([c.Host], isOneWay: false, withStore: true, 2 * LongFault);

        foreach (var seconds in (int[])[5, 5, 5, 5, 20])
        {
            world.Kill(c.Host, isMachine: false, SimulatedWorld.Second);
            Advance(seconds);
        }

        Assert.Single(GetChanges(ListChangeKind.Founded));
        Assert.Same(a, world.Scheduler);
    }

    [Fact]
    public void A_node_stays_downed_after_the_partition_heals_even_if_the_store_response_was_lost()
    {
        world.LosesWriteResponses = true;
        Partition(withStore: false, c);
        AdvanceUntilDowned(c);

        world.Heal();
        Advance(5);

        Assert.False(c.IsAlive);
        Assert.Single(GetChanges(ListChangeKind.TakenOut));
    }

    [Fact]
    public void Two_schedulers_unaware_that_they_were_downed_grant_no_lease()
    {
        world.Partition([c.Host], isOneWay: false, withStore: false, TimeSpan.FromSeconds(7));
        Advance(7);
        Partition(withStore: false, b, c, executor);

        AdvanceUntilDowned(b);
        world.AdvanceUntil(() => world.Singleton.IsWorkReassigned(executor));

        Assert.Equal([a.Self], world.Store.List!.Members);
        Assert.True(b.IsAlive && c.IsAlive);
    }

    [Fact]
    public void A_newly_joined_node_continues_alone_when_the_others_lose_the_store()
    {
        world.Kill(c.Host, isMachine: false, SimulatedWorld.Second);
        world.AdvanceUntil(() =>
            world.FindNodeOn(c.Host) is { IsMember: true } next && world.Store.List!.Contains(next.Self.Process)
        );
        var newcomer = world.FindNodeOn(c.Host);

        Partition(withStore: false, a, b, executor);
        Advance(20);

        Assert.Same(newcomer, world.Scheduler);
    }

    [Fact]
    public void A_node_frozen_while_founding_a_cluster_joins_the_cluster_that_another_node_founds()
    {
        foreach (var node in new[] { a, b, c })
            world.Kill(node.Host, isMachine: false, SimulatedWorld.Second);
        world.AdvanceUntil(() => GetChanges(ListChangeKind.Founded).Count == 2);
        var founder = LastWriter;

        world.Freeze(founder.Host, LongFault);
        Advance(30);

        Assert.Equal(3, GetChanges(ListChangeKind.Founded).Count);
        Assert.Contains(world.Scheduler!.Self.Process, founder.View.Keys);
    }

    [Fact]
    public void Connection_refusals_do_not_down_nodes_with_a_live_heartbeat()
    {
        foreach (var other in new[] { a, b })
            c.Coordinator!.RecordConnectionRefusal(other.Self.Process, isCertain: false, world.Now);
        c.PollStoreNow();

        Advance(10);

        Assert.Empty(GetChanges(ListChangeKind.TakenOut));
    }

    [Fact]
    public void A_new_scheduler_waits_a_full_lease_period_before_reassigning_work()
    {
        Partition(withStore: true, c, executor);
        AdvanceUntilDowned(executor);

        world.Kill(a.Host, isMachine: false, SimulatedWorld.Second);
        world.AdvanceUntil(() => world.Singleton.IsWorkReassigned(executor));

        Assert.InRange(world.Now - b.Term!.Since, SimulatedWorld.Lease, LongFault);
    }

    [Fact]
    public void Another_node_applies_a_membership_change_after_its_writer_and_the_store_fail()
    {
        Partition(withStore: true, c);
        AdvanceUntilDowned(c);
        var (writer, other) = LastWriter == a ? (a, b) : (b, a);

        world.StartStoreOutage(TimeSpan.FromSeconds(10));
        world.Kill(writer.Host, isMachine: false, LongFault);
        Advance(20);

        Assert.False(c.IsAlive);
        Assert.Same(other, world.Scheduler);
    }

    [Fact]
    public void A_second_node_failure_does_not_double_the_failover_time()
    {
        world.Kill(a.Host, isMachine: true, LongFault);
        Advance(4.5);

        // Node a is downed before b is found unreachable, so b gets the full wait for its heartbeat.
        world.Freeze(b.Host, LongFault);
        Advance(8);

        Assert.Same(c, world.Scheduler);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void The_larger_side_survives_when_both_sides_reach_the_store(int alone)
    {
        var one = world.FindNodeOn(alone)!;

        Partition(withStore: true, one);
        Advance(20);

        Assert.Equal([one], new[] { a, b, c, executor }.Where(node => !node.IsAlive));
    }

    private SimulatedNode LastWriter => world.FindNodeOn(world.GetHost(world.Store.Written[^1].By))!;

    private void Advance(double seconds) => world.Advance(TimeSpan.FromSeconds(seconds));

    private void Partition(bool withStore, params SimulatedNode[] part) =>
        world.Partition([.. part.Select(n => n.Host)], isOneWay: false, withStore, LongFault);

    private void AdvanceUntilDowned(SimulatedNode node) =>
        world.AdvanceUntil(() => world.Store.List!.FindDowningChange(node.Self.Process) is not null);

    private List<ListChange> GetChanges(ListChangeKind kind) =>
        [.. world.Store.Written.Select(w => w.List.Changes[^1]).Where(change => change.Kind == kind)];

    public sealed class WithoutCertificates() : TimedFaultsSpec(hasCertificates: false);

    /// <summary>These nodes read the revocations before they found or join a cluster.</summary>
    public sealed class WithCertificates() : TimedFaultsSpec(hasCertificates: true);
}
