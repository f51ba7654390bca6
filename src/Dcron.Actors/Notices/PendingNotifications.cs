using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Notices;

/// <summary>
/// Ends of executions that somebody outside of the cluster is to hear of and has not yet. Follows from the journal as the jobs do: an entry says whether its
/// ends are owed, and which earlier ones have been told. So the next scheduler goes on where the last one was.
/// </summary>
internal sealed class PendingNotifications
{
    /// <summary>Beyond these the oldest are given up: whoever is to hear of them has been away for long.</summary>
    public const int Max = 10_000;

    // The notifier may have been started again, and then knows nothing of what it had.
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromMinutes(1);

    private readonly OrderedDictionary<ExecutionId, OwedEnd> owed = [];
    private readonly List<OwedEnd> unsent = [];

    /// <summary>Oldest first.</summary>
    public ImmutableArray<OwedEnd> All => [.. owed.Values];

    /// <summary>When those that nobody has confirmed are told again; null: all are confirmed.</summary>
    public DateTimeOffset? RepeatAt { get; private set; }

    public void Recover(ImmutableArray<OwedEnd> ends)
    {
        foreach (var end in ends) Add(end);
    }

    /// <summary>The entry is in the journal.</summary>
    public void Apply(PartitionEvents entry)
    {
        if (entry.OwesEnds)
            foreach (var e in entry.Events.OfType<JobEvent.ExecutionEnded>()) Add(new OwedEnd(e.Execution, e.Outcome, e.At));
        foreach (var id in entry.EndsTold) owed.Remove(id);
        if (owed.Count == 0) RepeatAt = null;
    }

    /// <summary>What is to be told now.</summary>
    public ImmutableArray<OwedEnd> Due(DateTimeOffset now)
    {
        if (owed.Count == 0) return [];
        ImmutableArray<OwedEnd> due = RepeatAt is { } at && now.Reaches(at, RepeatAfter) ? All : [.. unsent.Where(end => owed.ContainsKey(end.Id))];
        if (!due.IsEmpty) RepeatAt = now + RepeatAfter;
        unsent.Clear();
        return due;
    }

    private void Add(OwedEnd end)
    {
        if (!owed.TryAdd(end.Id, end)) return;
        unsent.Add(end);
        if (owed.Count > Max) owed.RemoveAt(0);
    }
}
