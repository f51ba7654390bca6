using Dcron.Actors.ClusterState;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler;

/// <summary>Persists one record per node, as a child of the scheduler. Releases up to 0.4.0 never open this stream, so
/// it needs no storage format. Its first review covers all nodes, which corrects outdated records.</summary>
/// <param name="getTrust">Returns null if the cluster has no certificates.</param>
internal sealed class NodeRecordActor(SchedulerTerm term, Func<ClusterTrust?> getTrust)
    : ClusterStateActor(Name, term.Number, term.Clock, schedulerFactsSource: term.Scheduler)
{
    private const string Name = "nodes";
    private const int MinChangesPerSnapshot = 100;

    // The status must fit into one message.
    private const int MaxStatusBytes = 2_000_000;

    private readonly Cluster cluster = Cluster.Get(Context.System);
    private ImmutableDictionary<string, NodeRecord> records = ImmutableDictionary<string, NodeRecord>.Empty;
    private ImmutableHashSet<string> offlineNames = [];
    private ConnectedNodes? connected;
    private int changesSinceSnapshot;
    private bool hasPublished;

    public static SchedulerFeature CreateFeature(Func<ClusterTrust?> getTrust) =>
        new(
            Name,
            term => Props.Create(() => new NodeRecordActor(term, getTrust)).WithBackoffSupervisor(),
            message => message is RetireNode or ImportNodes or NodeReady
        );

    protected override void PostStop()
    {
        cluster.Unsubscribe(Self);
        base.PostStop();
    }

    protected override bool TryApplyStoredEntry(object entry)
    {
        if (entry is not NodeRecordEntry change)
            return false;
        records = change.ApplyTo(records);
        offlineNames = offlineNames.Except(change.Dropped);
        foreach (var node in change.Records)
            offlineNames = node.IsOffline ? offlineNames.Add(node.Name) : offlineNames.Remove(node.Name);
        changesSinceSnapshot += change.Count;
        return true;
    }

    protected override void OnTermEntered() => cluster.Subscribe(Self, typeof(ClusterEvent.IMemberEvent));

    protected override void OnFactsChanged(SchedulerFacts before)
    {
        if (!hasPublished || before.Executors != Facts.Executors)
            Review(ConnectedNodes.ListChangedNames(before.Executors, Facts.Executors));
    }

    protected override bool TryHandleMessage(object message)
    {
        switch (message)
        {
            case ClusterEvent.CurrentClusterState m:
                connected = new(m.Members);
                Review([]);
                break;
            case ClusterEvent.IMemberEvent m:
                connected?.Apply(m);
                Review([ClusterMembers.NameOf(m.Member)]);
                break;
            // Time and revocations change only the records of offline nodes.
            case Wake:
                Review(offlineNames);
                break;
            case var _ when !hasPublished:
                Stash.Stash();
                break;
            case NodeReady m:
                UpdateTags(m.Node);
                break;
            case RetireNode m:
                Retire(m, Sender);
                break;
            case ImportNodes m:
                Import(m);
                break;
            default:
                return false;
        }
        return true;
    }

    private void Review(IEnumerable<string> affected)
    {
        if (connected is not { } nodes || Facts.DepartedExecutors is null)
            return;
        var names = (hasPublished ? affected : records.Keys.Concat(nodes.ListNames(Facts.Executors))).ToHashSet();
        var known = names.Where(records.ContainsKey).ToDictionary(name => name, name => records[name]);
        var seen = new NodeObservation(
            nodes.FindAll(names, Facts.Executors),
            process => nodes.WhyGone(process, Facts),
            name => getTrust()?.IsRevoked(name) == true,
            term.StartedAt,
            Clock.Now()
        );
        var entry = NodeRecordRules.Review(known, seen);
        Save(entry with { Records = [.. entry.Records.Select(WithKeyIfConnected)] });
    }

    private NodeRecord WithKeyIfConnected(NodeRecord node) =>
        node.State == NodeState.Connected ? node with { Key = getTrust()?.FindOwnKey(node.Name) ?? "" } : node;

    // Gossip and the registry have only the tags that a process started with.
    private void UpdateTags(NodeInfo node)
    {
        if (
            records.TryGetValue(node.Name, out var known)
            && known.Process == node.Incarnation
            && (known.Tags.Count != node.Tags.Count || !known.Tags.All(node.Tags.Contains))
        )
            Save(new([known with { Tags = node.Tags }], []));
    }

    private void Retire(RetireNode asked, IActorRef asker)
    {
        var now = Clock.Now();
        var key = asked.IsLeaving ? null : getTrust()?.FindOwnKey(asked.Node);
        // A machine that joined but never started has a key and no record.
        var known = records.GetValueOrDefault(asked.Node)
            ?? (key is null ? null : NodeRecord.CreateAbsent(asked.Node, now, ""));
        var next = known is null ? null : NodeRecordRules.Retire(known, asked.Why, asked.IsLeaving, now, key ?? "");
        Save(new(next == known ? [] : [next!], []), () => asker.Tell(new RetireAnswer(next)));
    }

    private void Import(ImportNodes asked)
    {
        var unknown =
            from node in asked.Nodes
            where !records.ContainsKey(node.Name)
            select NodeRecord.CreateAbsent(node.Name, node.Since, asked.Why);
        Save(new([.. unknown], []));
    }

    private void Save(NodeRecordEntry entry, Action? then = null)
    {
        if (entry.Count == 0)
            Complete();
        else
            Persist(entry, _ =>
            {
                TryApplyStoredEntry(entry);
                foreach (var node in entry.Records.Where(node => node.State == NodeState.Retired))
                    Log.Info("Node {0} is retired: {1}.", node.Name, node.Reason);
                SaveSnapshotIfDue();
                Complete();
            });

        void Complete()
        {
            if (entry.Count > 0 || !hasPublished)
                Publish(hasPublished ? entry.Records : [.. records.Values]);
            if (!offlineNames.IsEmpty)
                Timer.WakeAtNextTick();
            then?.Invoke();
        }
    }

    // The interval grows with the snapshot, so that a change costs the same in a cluster of any size.
    private void SaveSnapshotIfDue()
    {
        if (changesSinceSnapshot < MinChangesPerSnapshot + 2 * records.Count)
            return;
        changesSinceSnapshot = 0;
        SaveStateSnapshot(new NodeRecordEntry([.. records.Values], []));
    }

    private void Publish(ImmutableArray<NodeRecord> changed)
    {
        var (all, names) = (records, offlineNames);
        var offline = new Lazy<ImmutableArray<NodeRecord>>(() => ListOffline(names.Select(name => all[name])));
        term.Scheduler.Tell(new NodeRecordsChanged(all, changed));
        term.Scheduler.Tell(new StatusPart(Name, status => status with { OfflineNodes = offline.Value }));
        if (!hasPublished)
            Stash.UnstashAll();
        hasPublished = true;
    }

    private static ImmutableArray<NodeRecord> ListOffline(IEnumerable<NodeRecord> offline)
    {
        var room = MaxStatusBytes;
        return
        [
            .. offline
                .OrderByDescending(node => node.Since)
                .TakeWhile(node =>
                    (room -= 200 + node.Key.Length + node.Reason.Length + LinkedNode.EstimateTagsSize(node.Tags)) > 0
                )
                .OrderBy(node => node.Name, StringComparer.Ordinal),
        ];
    }
}
