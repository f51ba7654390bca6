using System.Collections.Immutable;

namespace Dcron.Actors.ClusterState;

/// <summary>
/// How far the partitions are with a rule that holds for the whole cluster: which of them have yet to record its latest version, when to
/// tell it to them again, and who waits until all of them have.
/// </summary>
internal sealed class Acknowledgements(int partitions)
{
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromSeconds(2);

    private readonly Dictionary<int, DateTimeOffset> tellAt = [];
    private readonly List<Waiting> waiting = [];
    private long version;

    /// <summary>When one of them is to be told again; null: all have recorded the latest version.</summary>
    public DateTimeOffset? Next => tellAt.Count == 0 ? null : tellAt.Values.Min();

    /// <summary>All are to record this version, and to say so again where they have: what they took back for it may not be answered yet.</summary>
    public void Ask(long latest)
    {
        version = latest;
        for (var i = 0; i < partitions; i++) AskAgain(i);
    }

    /// <summary>It has come up anew, and knows nothing of what it was told before.</summary>
    public void AskAgain(int partition) => tellAt[partition] = DateTimeOffset.MinValue;

    /// <summary>Those to be told now: for the first time, or because they have not answered for a while.</summary>
    public IReadOnlyList<int> TakeDue(DateTimeOffset now)
    {
        List<int> due = [.. tellAt.Where(t => now.Reaches(t.Value, RepeatAfter)).Select(t => t.Key).Order()];
        foreach (var partition in due) tellAt[partition] = now + RepeatAfter;
        return due;
    }

    /// <summary>Once all have recorded the latest version, which may be now, gives the nodes that could not be reached meanwhile.</summary>
    public void WhenAll(Action<ImmutableArray<string>> answer)
    {
        if (tellAt.Count == 0) answer([]);
        else waiting.Add(new Waiting(version, [.. tellAt.Keys], answer));
    }

    /// <summary>A partition has recorded that version.</summary>
    /// <param name="unreached">Nodes that did not confirm in time what they were told for it.</param>
    public void Note(int partition, long recorded, IReadOnlyList<string> unreached)
    {
        if (recorded >= version) tellAt.Remove(partition);
        var over = waiting.Where(w => w.Note(partition, recorded, unreached)).ToList();
        waiting.RemoveAll(over.Contains);
        // Last: an answer may lead to the next change.
        foreach (var one in over) one.Answer();
    }

    private sealed class Waiting(long version, HashSet<int> missing, Action<ImmutableArray<string>> answer)
    {
        private readonly SortedSet<string> all = new(StringComparer.Ordinal);

        public void Answer() => answer([.. all]);

        /// <summary>True: that was the last.</summary>
        public bool Note(int partition, long recorded, IReadOnlyList<string> unreached)
        {
            if (recorded < version || !missing.Remove(partition)) return false;
            all.UnionWith(unreached);
            return missing.Count == 0;
        }
    }
}
