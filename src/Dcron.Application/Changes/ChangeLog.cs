using System.Collections.Immutable;

namespace Dcron.Application.Changes;

/// <summary>The latest changes that were made through this node, for as long as it runs. They hold whole definitions, so there are limits.</summary>
public sealed class ChangeLog
{
    public const int MaxChanges = 200;
    public const int MaxSteps = 200_000;

    private ImmutableArray<MadeChange> changes = [];

    /// <summary>The latest first.</summary>
    public ImmutableArray<MadeChange> All => changes;

    /// <summary>The latest is kept whatever its size. Room is made at the expense of the caller who uses most, so nobody displaces another's undo.</summary>
    public void Add(MadeChange change) => ImmutableInterlocked.Update(ref changes, earlier =>
    {
        var kept = earlier.ToList();
        while (kept.Count >= MaxChanges) DropOldestOfLargest(kept, _ => 1);
        while (kept.Sum(one => one.Doing.Count) > MaxSteps) DropOldestOfLargest(kept, one => one.Doing.Count);
        return [change, .. kept];
    });

    // Tokens have the subject of the caller who created them, so more tokens give no larger share.
    private static void DropOldestOfLargest(List<MadeChange> kept, Func<MadeChange, int> size)
    {
        var largest = kept.GroupBy(one => one.Caller.Subject, StringComparer.Ordinal).OrderBy(own => own.Sum(size)).Last().Key;
        kept.RemoveAt(kept.FindLastIndex(one => one.Caller.Subject == largest));
    }
}
