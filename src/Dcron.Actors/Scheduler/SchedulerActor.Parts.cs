using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.Access;
using Dcron.Actors.Alerts;
using Dcron.Actors.Backups;
using Dcron.Actors.Health;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler.Calendars;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Trust;
using Dcron.Core.Backups;
using Dcron.Core.Health;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Scheduler;

// The actors that make up a scheduler. What has a journal is started again for as long as it takes when that refuses it.
internal sealed partial class SchedulerActor
{
    /// <summary>They travel in one message with all else that the scheduler shows.</summary>
    private const int MaxStallsShown = 100;

    private readonly List<IActorRef> partitions = [];
    private readonly HashSet<int> partitionsUp = [];
    private IActorRef calendars = ActorRefs.Nobody;
    private IActorRef pauses = ActorRefs.Nobody;
    private IActorRef trust = ActorRefs.Nobody;
    private IActorRef? alerts;
    private ImmutableArray<Stall> stalls = [];

    private IActorRef Tokens => field ??= StartTokens();

    private void StartParts()
    {
        var (self, system, time, term) = (Self, Context.System, clock, state.Term);
        for (var i = 0; i < state.Partitions; i++) partitions.Add(StartPartition(i));
        calendars = Context.ActorOf(Props.Create(() => new CalendarActor(term, partitions, time)).Supervised(), "calendars");
        Func<SetPause?> firstPause = () => initialPause;
        pauses = Context.ActorOf(Props.Create(() => new PauseActor(term, self, partitions, firstPause, time)).Supervised(), "pauses");
        StartRoll();
        Func<IEnumerable<string>> linkedNames = () => roll?.Admitted.Keys ?? [];
        if (settings.Trust is { } own) trust = Context.ActorOf(Props.Create(() => new TrustActor(term, own, linkedNames, time)).Supervised(), "trust");
        if (settings.Alerts is { } alerting) alerts = StartAlerts(alerting);
        Func<IReadOnlyList<ICanTell>> watchdogs = () => new ClusterPeers(system).Watchdogs();
        Context.ActorOf(Props.Create(() => new SchedulerBeats(term, settings.NodeName, self, partitions, watchdogs, time)), "beats");
        IPeers peers = new ClusterPeers(system);
        Context.ActorOf(Props.Create(() => new StallMonitor(settings, partitions, peers, time)), "stalls");
    }

    private void OnStalls(StallsEvaluated evaluated)
    {
        stalls = [.. evaluated.Report.Stalls.Take(MaxStallsShown)];
        alerts?.Tell(evaluated);
    }

    private IActorRef StartAlerts(Alerting alerting)
    {
        var (time, term, since, sights) = (clock, state.Term, Since, new PartitionAlertFacts(partitions, settings.ClientTimeout));
        return Context.ActorOf(Props.Create(() => new AlertActor(term, since, sights, alerting, time)).Supervised(), "alerts");
    }

    private IActorRef StartTokens()
    {
        var (self, system, time, term) = (Self, Context.System, clock, state.Term);
        Func<IReadOnlyList<ApiNode>> apiNodes = () => ApiNode.AllOf(system);
        return Context.ActorOf(Props.Create(() => new TokenActor(term, self, apiNodes, time)).Supervised(), "tokens");
    }

    private IActorRef StartPartition(int index)
    {
        var history = Context.System.ActorSelection($"/user/{ClusterPeers.HistoryName}");
        var (self, term, ofTerm) = (Self, state.Term, PartitionSettings);
        var props = Props.Create(() => new PartitionActor(index, term, ofTerm, self, history, mediator, clock));
        var partition = Context.ActorOf(props.Supervised(), $"partition-{index}");
        // Before it hears of any node.
        partition.Tell(state.Drains);
        return partition;
    }

    private void Read(ReadBackup asked)
    {
        switch (asked.Part)
        {
            case BackupPart.Drains: Sender.Tell(new BackupPage { Drains = state.Drains.Nodes }); break;
            case BackupPart.Pauses: pauses.Forward(asked); break;
            case BackupPart.Troubles when alerts is null: Sender.Tell(new BackupPage()); break;
            case BackupPart.Troubles: alerts.Forward(asked); break;
            default: partitions.ElementAtOrDefault(asked.Partition)?.Tell(new PartitionQuery(asked.PageOf, Sender)); break;
        }
    }

    private IActorRef LinkTo(Member member)
    {
        if (members.LinkOf(member) is { } known) return known;
        var node = new NodeInfo(ClusterMembers.NameOf(member), ClusterMembers.ProcessOf(member), NodeRoles.TagsOf(member.Roles));
        var executor = Context.System.ActorSelection(new RootActorPath(member.Address) / "user" / ClusterPeers.ExecutorName);
        var term = state.Term;
        var link = Context.ActorOf(Props.Create(() => new ExecutorLink(term, node, executor, partitions, clock)), $"link-{node.Incarnation}");
        members.Add(member, link);
        return link;
    }
}
