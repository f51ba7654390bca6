using System.Collections.Immutable;

namespace Dcron.Node.Changes;

/// <summary>The latest changes that were made through this node, for as long as it runs. They hold whole definitions, so there are limits.</summary>
internal sealed class ChangeLog
{
    public const int MaxChanges = 200;
    public const int MaxSteps = 200_000;

    private ImmutableArray<MadeChange> changes = [];

    /// <summary>The latest first.</summary>
    public ImmutableArray<MadeChange> All => changes;

    /// <summary>The latest is kept whatever its size.</summary>
    public void Add(MadeChange change) => ImmutableInterlocked.Update(ref changes, earlier =>
    {
        var steps = 0;
        return [change, .. earlier.Take(MaxChanges - 1).TakeWhile(one => (steps += one.Doing.Count) <= MaxSteps)];
    });
}
