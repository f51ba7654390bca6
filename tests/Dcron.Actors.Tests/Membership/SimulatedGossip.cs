using System.Collections.Immutable;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Membership;

/// <summary>A minimal model of Akka's gossip and joins, and of closed-port detection.</summary>
internal sealed class SimulatedGossip(SimulatedWorld world)
{
    public void ExchangeGossip()
    {
        var running = world.Nodes.Where(p => p is { IsRunning: true, IsMember: true }).ToList();
        foreach (var a in running)
        {
            foreach (var b in running)
            {
                if (a == b || !world.CanReceiveFrom(a.Host, b.Host) || !a.View.ContainsKey(b.Self.Process))
                    continue;
                if (!b.View.ContainsKey(a.Self.Process))
                    continue;
                a.RecordHeartbeat(b);
                if (!world.CanReceiveFrom(b.Host, a.Host))
                    continue;
                foreach (var (member, status) in b.Members)
                {
                    if (a.Members.GetValueOrDefault(member) >= status)
                        continue;
                    a.SetStatus(member, status);
                    a.StartMonitoring(new Incarnation(member));
                }
            }
        }

        foreach (var node in running)
        {
            if (node.View.GetValueOrDefault(node.Self.Process) == SimulatedStatus.Down)
            {
                world.Terminate(node, "gossip says that it is down");
                continue;
            }

            // Status changes need convergence: every member that is not down must be reachable.
            if (node.GetUnreachableMembers().Any())
                continue;
            foreach (var (member, status) in node.Members.ToList())
            {
                if (status == SimulatedStatus.Down)
                    node.SetStatus(member, SimulatedStatus.Removed);
                if (
                    status == SimulatedStatus.Joining
                    && node.View.Where(m => m.Value == SimulatedStatus.Up)
                        .All(m => world.GetNode(m.Key).Members.ContainsKey(member))
                )
                    node.SetStatus(member, SimulatedStatus.Up);
            }
        }
    }

    public void DetectClosedPort(SimulatedNode dead)
    {
        world.ScheduleAfter(TimeSpan.FromMilliseconds(300), () =>
        {
            var finders = world
                .Nodes.Where(p =>
                    p.IsRunning
                    && p != dead
                    && p.IsMember
                    && p.View.ContainsKey(dead.Self.Process)
                    && world.CanReceiveFrom(p.Host, dead.Host)
                )
                .ToList();
            foreach (var node in finders.Where(p => p.HasSchedulerRole))
            {
                var voters = finders
                    .Where(f =>
                        world.CanReceiveFrom(node.Host, f.Host)
                        && node.View.GetValueOrDefault(f.Self.Process) == SimulatedStatus.Up
                    )
                    .ToList();
                var schedulers = node.View.Keys.Count(world.IsSchedulerNode);
                var isCertain =
                    2 * voters.Count(v => v.HasSchedulerRole) > schedulers || 2 * voters.Count > node.View.Count;
                if (!dead.HasSchedulerRole && isCertain && !dead.IsAlive)
                    node.SetStatus(dead.Self.Process.Value, SimulatedStatus.Down);
                if (dead.HasSchedulerRole)
                {
                    node.Coordinator!.RecordConnectionRefusal(dead.Self.Process, isCertain, world.Now);
                    node.PollStoreNow();
                }
            }

            // Repeat the detection a second later, because further connection attempts to the dead node are refused
            // too.
            if (!dead.IsAlive && finders.Count > 0)
                world.ScheduleAfter(SimulatedWorld.Second, () => DetectClosedPort(dead));
        });
    }

    public IEnumerable<(Incarnation By, Incarnation Of)> GetUnreachabilityReports(SimulatedNode node) =>
        from member in node.View.Keys
        let other = world.GetNode(member)
        where other == node || (other.IsRunning && world.CanReceiveFrom(node.Host, other.Host) && other.IsMember)
        from unheard in other.GetUnreachableMembers()
        select (member, unheard);

    /// <summary>One poll of an executor's eviction detector, whose seeds are all scheduler hosts.</summary>
    public bool IsEvicted(SimulatedNode node)
    {
        var unreachable = node.GetUnreachableMembers().ToHashSet();
        var known =
            from member in node.View
            where world.IsSchedulerNode(member.Key)
            select new KnownScheduler(
                world.GetListedNode(member.Key).Address,
                member.Value == SimulatedStatus.Down,
                !unreachable.Contains(member.Key)
            );
        var answers =
            from other in world.Nodes
            where
                other is { IsRunning: true, IsMember: true }
                && other.Coordinator?.Table?.Contains(other.Self.Process) == true
                && world.CanReceiveFrom(node.Host, other.Host)
                && world.CanReceiveFrom(other.Host, node.Host)
            select new MembershipAnswer(other.Self.Address, other.View.ContainsKey(node.Self.Process));
        return EvictionRule.Decide([.. known], [.. answers], isQuarantined: false)
            is EvictionVerdict.Removed
                or EvictionVerdict.NoKnownSchedulerReachable;
    }

    public void JoinViaAnyScheduler(SimulatedNode node) =>
        Join(
            node,
            [
                .. world
                    .Nodes.Where(p => p is { IsAlive: true, HasSchedulerRole: true, IsMember: true })
                    .Select(p => p.Self.Address),
            ]
        );

    public void Join(SimulatedNode node, ImmutableArray<string> addresses)
    {
        var host = world.Nodes.FirstOrDefault(p =>
            p.IsRunning
            && p != node
            && addresses.Contains(p.Self.Address)
            && p.View.GetValueOrDefault(p.Self.Process) == SimulatedStatus.Up
            && world.CanReceiveFrom(p.Host, node.Host)
            && world.CanReceiveFrom(node.Host, p.Host)
        );
        if (host is null)
            return;
        // The host's previous process must be removed first. A new process at its address proves that it is dead.
        var before = host.View.Keys.Where(m => world.GetHost(m) == node.Host && m != node.Self.Process).ToList();
        foreach (var old in before)
            host.SetStatus(old.Value, SimulatedStatus.Down);
        if (before.Count > 0)
            return;
        if (!node.HasSchedulerRole && host.Members.GetValueOrDefault(node.Self.Process.Value) >= SimulatedStatus.Down)
        {
            world.Terminate(node, "it was taken out before its welcome arrived");
            return;
        }

        if (!host.Members.ContainsKey(node.Self.Process.Value))
            host.SetStatus(node.Self.Process.Value, SimulatedStatus.Joining);
        host.StartMonitoring(node.Self.Process);
        // Other nodes may learn of the new member long before it receives its welcome.
        world.ScheduleAfter(TimeSpan.FromMilliseconds(world.Random.Next(10, 1500)), () =>
        {
            if (
                !host.IsRunning
                || !host.View.ContainsKey(node.Self.Process)
                || !world.CanReceiveFrom(node.Host, host.Host)
            )
                return;
            world.RunWhenResumed(node, () =>
            {
                if (node.IsMember)
                    return;
                foreach (var (member, status) in host.Members)
                    node.SetStatus(member, status);
                foreach (var member in host.View.Keys)
                    node.StartMonitoring(member);
            });
        });
    }
}
