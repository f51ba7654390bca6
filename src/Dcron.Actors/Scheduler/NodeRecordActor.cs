using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler;

/// <summary>Persists one record per node, as a child of the scheduler. Releases up to 0.4.0 never open this stream, so
/// it needs no storage format. Each review starts from the connected nodes, which corrects outdated records.</summary>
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
        changesSinceSnapshot += change.Count;
        return true;
    }

    protected override void OnTermEntered() => cluster.Subscribe(Self, typeof(ClusterEvent.IMemberEvent));

    protected override void OnFactsChanged(SchedulerFacts before)
    {
        if (!hasPublished || before.Executors != Facts.Executors)
            Review();
    }

    protected override bool TryHandleMessage(object message)
    {
        switch (message)
        {
            case ClusterEvent.CurrentClusterState m:
                connected = new(m.Members);
                Review();
                break;
            case ClusterEvent.IMemberEvent m:
                connected?.Apply(m);
                Review();
                break;
            case Wake:
                Review();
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

    private void Review()
    {
        if (connected is not { } nodes || Facts.DepartedExecutors is null)
            return;
        var revoked = new Lazy<Func<string, bool>?>(() => getTrust()?.CreateRevocationLookup());
        var seen = new NodeObservation(
            nodes.ListByName(Facts.Executors),
            process => nodes.WhyGone(process, Facts),
            name => revoked.Value?.Invoke(name) == true,
            term.StartedAt,
            Clock.Now()
        );
        Save(NodeRecordRules.Review(records, seen), () =>
        {
            // Time and revocations change only the records of offline nodes.
            if (records.Count > seen.Connected.Count)
                Timer.WakeAtNextTick();
        });
    }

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
        var known = records.GetValueOrDefault(asked.Node);
        var next = known is null ? null : NodeRecordRules.Retire(known, asked.Why, asked.IsLeaving, Clock.Now());
        Save(new(next == known ? [] : [next!], []), () => asker.Tell(new RetireAnswer(next)));
    }

    private void Import(ImportNodes asked)
    {
        var unknown =
            from node in asked.Nodes
            where !records.ContainsKey(node.Name)
            select new NodeRecord(node.Name, default, "", [], ImmutableSortedDictionary<string, string>.Empty)
            {
                State = NodeState.Absent,
                Since = node.Since,
                Reason = "it has not connected since the upgrade",
            };
        Save(new([.. unknown], []), Timer.WakeAtNextTick);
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
        var all = records;
        var offline = new Lazy<ImmutableArray<NodeRecord>>(() => ListOffline(all.Values));
        term.Scheduler.Tell(new NodeRecordsChanged(all, changed));
        term.Scheduler.Tell(new StatusPart(Name, status => status with { OfflineNodes = offline.Value }));
        if (!hasPublished)
            Stash.UnstashAll();
        hasPublished = true;
    }

    private static ImmutableArray<NodeRecord> ListOffline(IEnumerable<NodeRecord> all)
    {
        var room = MaxStatusBytes;
        return
        [
            .. all.Where(node => node.IsOffline)
                .OrderByDescending(node => node.Since)
                .TakeWhile(node => (room -= 200 + node.Reason.Length + LinkedNode.EstimateTagsSize(node.Tags)) > 0)
                .OrderBy(node => node.Name, StringComparer.Ordinal),
        ];
    }
}
