using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Membership;

// A minimal model of gossip and closed-port detection.
internal sealed partial class SimulatedWorld
{
    private void ExchangeGossip()
    {
        var running = processes.Where(p => p is { IsRunning: true, IsMember: true }).ToList();
        foreach (var a in running)
        {
            foreach (var b in running)
            {
                if (a == b || !CanReceiveFrom(a.Host, b.Host) || !a.View.ContainsKey(b.Self.Process))
                    continue;
                if (!b.View.ContainsKey(a.Self.Process))
                    continue;
                a.RecordHeartbeat(b);
                if (!CanReceiveFrom(b.Host, a.Host))
                    continue;
                foreach (var (member, standing) in b.Members)
                {
                    if (a.Members.GetValueOrDefault(member) >= standing)
                        continue;
                    a.SetStatus(member, standing);
                    a.StartMonitoring(new Incarnation(member));
                }
            }
        }

        foreach (var node in running)
        {
            if (node.View.GetValueOrDefault(node.Self.Process) == SimulatedStatus.Down)
            {
                Terminate(node, "gossip says that it is down");
                continue;
            }

            // Status changes need convergence: every member that is not down must be reachable.
            if (node.GetUnreachableMembers().Any())
                continue;
            foreach (var (member, standing) in node.Members.ToList())
            {
                if (standing == SimulatedStatus.Down)
                    node.SetStatus(member, SimulatedStatus.Removed);
                if (
                    standing == SimulatedStatus.Joining
                    && node.View.Where(m => m.Value == SimulatedStatus.Up)
                        .All(m => byProcess[m.Key].Members.ContainsKey(member))
                )
                    node.SetStatus(member, SimulatedStatus.Up);
            }
        }
    }

    private bool CanReceiveFrom(int host, int other) =>
        host == other
        || (!brokenLinks.Contains((other, host)) && !revoked.ContainsKey(host) && !revoked.ContainsKey(other));

    private void DetectClosedPort(SimulatedNode dead)
    {
        ScheduleAfter(TimeSpan.FromMilliseconds(300), () =>
        {
            var finders = processes
                .Where(p =>
                    p.IsRunning
                    && p != dead
                    && p.IsMember
                    && p.View.ContainsKey(dead.Self.Process)
                    && CanReceiveFrom(p.Host, dead.Host)
                )
                .ToList();
            foreach (var node in finders.Where(p => p.HasSchedulerRole))
            {
                var voters = finders
                    .Where(f =>
                        CanReceiveFrom(node.Host, f.Host)
                        && node.View.GetValueOrDefault(f.Self.Process) == SimulatedStatus.Up
                    )
                    .ToList();
                var schedulers = node.View.Keys.Count(IsSchedulerNode);
                var isCertain =
                    2 * voters.Count(v => v.HasSchedulerRole) > schedulers || 2 * voters.Count > node.View.Count;
                if (!dead.HasSchedulerRole && isCertain && !dead.IsAlive)
                    node.SetStatus(dead.Self.Process.Value, SimulatedStatus.Down);
                if (dead.HasSchedulerRole)
                {
                    node.Coordinator!.RecordRefusal(dead.Self.Process, isCertain, Now);
                    node.PollStoreNow();
                }
            }

            // Later connection attempts are refused too.
            if (!dead.IsAlive && finders.Count > 0)
                ScheduleAfter(Second, () => DetectClosedPort(dead));
        });
    }
}
