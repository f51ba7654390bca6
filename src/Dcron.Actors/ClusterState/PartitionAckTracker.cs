using Dcron.Actors.Primitives;

namespace Dcron.Actors.ClusterState;

/// <summary>Tracks which partitions have yet to record the latest version of a cluster-wide rule, when to resend it,
/// and which requests wait for all of them.</summary>
internal sealed class PartitionAckTracker(int partitionCount)
{
    private static readonly TimeSpan MaxResendBackoff = TimeSpan.FromSeconds(30);

    private readonly Dictionary<int, ResendBackoff> backoffByPartition = [];
    private readonly List<Waiter> waiters = [];
    private long latestVersion;

    /// <summary>The time of the next resend, or null if all partitions have recorded the latest version.</summary>
    public DateTimeOffset? NextResendAt =>
        backoffByPartition.Count == 0 ? null : backoffByPartition.Values.Min(backoff => backoff.NextResendAt);

    /// <summary>Requests an acknowledgement from every partition, even one that already recorded this version, because
    /// nodes may not have confirmed its revocations of armed attempts yet.</summary>
    public void RequestFromAllPartitions(long latest)
    {
        latestVersion = latest;
        for (var i = 0; i < partitionCount; i++)
            RequestFromPartition(i);
    }

    /// <summary>Requests an acknowledgement from a restarted partition, which has lost earlier requests.</summary>
    public void RequestFromPartition(int partition) =>
        backoffByPartition[partition] = new(MaxResendBackoff, Random.Shared);

    /// <summary>Returns the partitions to send to now, either for the first time or after a timeout.</summary>
    public IReadOnlyList<int> TakePartitionsDueForSend(DateTimeOffset now)
    {
        List<int> due = [.. backoffByPartition.Where(t => t.Value.IsDue(now)).Select(t => t.Key).Order()];
        foreach (var partition in due)
            backoffByPartition[partition].RecordSend(now);
        return due;
    }

    /// <summary>Calls back with the unreachable nodes once all partitions have recorded the latest version, possibly
    /// immediately.</summary>
    public void WhenAllAcknowledged(Action<ImmutableArray<string>> answer)
    {
        if (backoffByPartition.Count == 0)
            answer([]);
        else
            waiters.Add(new Waiter(latestVersion, [.. backoffByPartition.Keys], answer));
    }

    /// <summary>Records a partition's acknowledgement of a version.</summary>
    /// <param name="unreached">Nodes that did not confirm the resulting orders in time.</param>
    public void Acknowledge(int partition, long recorded, IReadOnlyList<string> unreached)
    {
        if (recorded >= latestVersion)
            backoffByPartition.Remove(partition);
        var over = waiters.Where(w => w.Acknowledge(partition, recorded, unreached)).ToList();
        waiters.RemoveAll(over.Contains);
        // Run the callbacks last, because one may start the next change.
        foreach (var one in over)
            one.Complete();
    }

    private sealed class Waiter(
        long awaitedVersion,
        HashSet<int> pendingPartitions,
        Action<ImmutableArray<string>> onAllAcknowledged
    )
    {
        private readonly SortedSet<string> unconfirmedNodes = new(StringComparer.Ordinal);

        public void Complete() => onAllAcknowledged([.. unconfirmedNodes]);

        /// <summary>Returns true if this was the last missing acknowledgement.</summary>
        public bool Acknowledge(int partition, long recorded, IReadOnlyList<string> unreached)
        {
            if (recorded < awaitedVersion || !pendingPartitions.Remove(partition))
                return false;
            unconfirmedNodes.UnionWith(unreached);
            return pendingPartitions.Count == 0;
        }
    }
}
