using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Membership;

// A minimal model of gossip and closed-port detection.
internal sealed partial class SimulatedWorld
{
    private void Gossip()
    {
        var running = processes.Where(p => p is { IsRunning: true, IsMember: true }).ToList();
        foreach (var a in running)
        {
            foreach (var b in running)
            {
                if (a == b || !Hears(a.Host, b.Host) || !a.View.ContainsKey(b.Self.Process)) continue;
                if (!b.View.ContainsKey(a.Self.Process)) continue;
                a.Hear(b);
                if (!Hears(b.Host, a.Host)) continue;
                foreach (var (member, standing) in b.Members)
                {
                    if (a.Members.GetValueOrDefault(member) >= standing) continue;
                    a.Set(member, standing);
                    a.Meet(new Incarnation(member));
                }
            }
        }

        foreach (var node in running)
        {
            if (node.View.GetValueOrDefault(node.Self.Process) == Standing.Down)
            {
                End(node, "gossip says that it is down");
                continue;
            }

            // Status changes need convergence: every member that is not down must be reachable.
            if (node.Unheard().Any()) continue;
            foreach (var (member, standing) in node.Members.ToList())
            {
                if (standing == Standing.Down) node.Set(member, Standing.Removed);
                if (standing == Standing.Joining && node.View.Where(m => m.Value == Standing.Up).All(m => byProcess[m.Key].Members.ContainsKey(member)))
                    node.Set(member, Standing.Up);
            }
        }
    }

    private bool Hears(int host, int other) => host == other || (!cut.Contains((other, host)) && !revoked.ContainsKey(host) && !revoked.ContainsKey(other));

    private void FindRefused(SimulatedNode dead)
    {
        After(TimeSpan.FromMilliseconds(300), () =>
        {
            var finders = processes
                .Where(p => p.IsRunning && p != dead && p.IsMember && p.View.ContainsKey(dead.Self.Process) && Hears(p.Host, dead.Host)).ToList();
            foreach (var node in finders.Where(p => p.Schedules))
            {
                var voters = finders.Where(f => Hears(node.Host, f.Host) && node.View.GetValueOrDefault(f.Self.Process) == Standing.Up).ToList();
                var schedulers = node.View.Keys.Count(SchedulesOf);
                var isCertain = 2 * voters.Count(v => v.Schedules) > schedulers || 2 * voters.Count > node.View.Count;
                if (!dead.Schedules && isCertain && !dead.IsAlive) node.Set(dead.Self.Process.Value, Standing.Down);
                if (dead.Schedules)
                {
                    node.Keeper!.NoteRefusal(dead.Self.Process, isCertain, Now);
                    node.LookAgain();
                }
            }

            // Later connection attempts are refused too.
            if (!dead.IsAlive && finders.Count > 0) After(Second, () => FindRefused(dead));
        });
    }
}
