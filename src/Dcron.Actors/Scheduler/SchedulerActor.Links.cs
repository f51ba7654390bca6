using Akka.Actor;
using Dcron.Actors.Links;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Core.Links;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Scheduler;

// Linked executors: the keeper of their roll says of them what gossip says of members.
internal sealed partial class SchedulerActor
{
    private readonly Dictionary<Incarnation, IActorRef> linked = [];
    private readonly HashSet<Incarnation> linkedThatAnswered = [];

    /// <summary>Null: it has not been read yet, and nobody can be called gone.</summary>
    private volatile ExecutorRegistry? roll;

    private void StartRoll()
    {
        var (self, time, term, lease) = (Self, clock, state.Term, settings.Warrant);
        Func<MemberList?> latest = () => Volatile.Read(ref list);
        if (settings.TakesLinks) Context.ActorOf(Props.Create(() => new ExecutorRegistryActor(term, self, latest, lease, time)).Supervised(), "roll");
        else roll = ExecutorRegistry.Empty;
    }

    private NodesKnown Known(ExecutorRegistry read) => new(members.MayAct(clock.Now()).Union(read.Nodes.Keys)) { List = list };

    private NodesAwaited Awaited(ExecutorRegistry read) =>
        new([.. members.MayAct(DateTimeOffset.MaxValue), .. read.Admitted.Values.Select(node => node.Process)]);

    private void OnRoll(RegistryPersisted kept)
    {
        var ends = kept.Ends.ToDictionary(end => end.Process, end => end.StoppedBy);
        foreach (var barred in kept.Roll.Barred.Keys) Unlink(barred, gone: null);
        foreach (var (process, node) in (roll ?? ExecutorRegistry.Empty).Nodes)
        {
            if (kept.Roll.Nodes.ContainsKey(process)) continue;
            var stoppedBy = ends.GetValueOrDefault(process);
            var isFree = linkedThatAnswered.Remove(process) || stoppedBy is not null || !node.MayFollowOthers(list);
            Unlink(process, isFree ? new NodeGone(process, stoppedBy) : NodeGone.WithoutWord(process));
        }

        if (roll is null) TellPartitions(Awaited(kept.Roll));
        roll = kept.Roll;
        SetTimer();
    }

    private void OnRoute(LinkRouted routed)
    {
        if (!linked.TryGetValue(routed.Node.Process, out var link))
        {
            if (routed.Hub is null) return;
            var node = new NodeInfo(routed.Node.Name, routed.Node.Process, routed.Node.Tags);
            // Not by an expression, which costs more for each of thousands.
            linked[node.Incarnation] = link = Context.ActorOf(Props.Create<ExecutorLink>(state.Term, node, routed.Hub, partitions, clock));
        }

        link.Tell(routed);
    }

    private void Unlink(Incarnation process, NodeGone? gone)
    {
        if (linked.Remove(process, out var link)) link.Tell(new LinkEnded(gone));
        else if (gone is not null) TellPartitions(gone);
    }
}
