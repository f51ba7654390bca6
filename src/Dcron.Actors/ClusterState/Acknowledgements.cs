using System.Collections.Immutable;

namespace Dcron.Actors.ClusterState;

/// <summary>Tracks which partitions have yet to record the latest version of a cluster-wide rule, when to resend it, and which requests wait for all of them.</summary>
internal sealed class Acknowledgements(int partitions)
{
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromSeconds(2);

    private readonly Dictionary<int, DateTimeOffset> tellAt = [];
    private readonly List<Waiting> waiting = [];
    private long version;

    /// <summary>The time of the next resend, or null if all partitions have recorded the latest version.</summary>
    public DateTimeOffset? Next => tellAt.Count == 0 ? null : tellAt.Values.Min();

    /// <summary>Requests an acknowledgement of this version from every partition, even those that recorded it, because their revocations may still be unconfirmed.</summary>
    public void Ask(long latest)
    {
        version = latest;
        for (var i = 0; i < partitions; i++) AskAgain(i);
    }

    /// <summary>Requests an acknowledgement from a restarted partition, which has lost earlier requests.</summary>
    public void AskAgain(int partition) => tellAt[partition] = DateTimeOffset.MinValue;

    /// <summary>Returns the partitions to send to now, either for the first time or after a timeout.</summary>
    public IReadOnlyList<int> TakeDue(DateTimeOffset now)
    {
        List<int> due = [.. tellAt.Where(t => now.Reaches(t.Value, RepeatAfter)).Select(t => t.Key).Order()];
        foreach (var partition in due) tellAt[partition] = now + RepeatAfter;
        return due;
    }

    /// <summary>Calls back with the unreachable nodes once all partitions have recorded the latest version, possibly immediately.</summary>
    public void WhenAll(Action<ImmutableArray<string>> answer)
    {
        if (tellAt.Count == 0) answer([]);
        else waiting.Add(new Waiting(version, [.. tellAt.Keys], answer));
    }

    /// <summary>Records a partition's acknowledgement of a version.</summary>
    /// <param name="unreached">Nodes that did not confirm the resulting orders in time.</param>
    public void Note(int partition, long recorded, IReadOnlyList<string> unreached)
    {
        if (recorded >= version) tellAt.Remove(partition);
        var over = waiting.Where(w => w.Note(partition, recorded, unreached)).ToList();
        waiting.RemoveAll(over.Contains);
        // Run the callbacks last, because one may start the next change.
        foreach (var one in over) one.Answer();
    }

    private sealed class Waiting(long version, HashSet<int> missing, Action<ImmutableArray<string>> answer)
    {
        private readonly SortedSet<string> all = new(StringComparer.Ordinal);

        public void Answer() => answer([.. all]);

        /// <summary>Returns true if this was the last missing acknowledgement.</summary>
        public bool Note(int partition, long recorded, IReadOnlyList<string> unreached)
        {
            if (recorded < version || !missing.Remove(partition)) return false;
            all.UnionWith(unreached);
            return missing.Count == 0;
        }
    }
}
