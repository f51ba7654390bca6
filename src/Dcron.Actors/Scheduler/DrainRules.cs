using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler;

/// <summary>Pure rules for draining and undraining nodes.</summary>
internal static class DrainRules
{
    /// <param name="NewDrains">The state to persist before answering. Null if nothing changes.</param>
    public readonly record struct Decision(DrainAnswer Answer, Drains? NewDrains);

    public static Decision Decide(Drains known, DrainNode asked, DateTimeOffset now)
    {
        var present = known.Find(asked.Node);
        var drain = new Drain(asked.Node, asked.Reason, asked.By, asked.At ?? present?.At ?? now);
        if (drain == present)
            return new Decision(new DrainAnswer(JobChange.None, drain), null);
        return new Decision(
            new DrainAnswer(present is null ? JobChange.Created : JobChange.Updated, drain),
            known.With(drain)
        );
    }

    public static Decision Decide(Drains known, UndrainNode asked) =>
        known.Find(asked.Node) is { } drain
            ? new Decision(new DrainAnswer(JobChange.Deleted, drain), known.Without(asked.Node))
            : new Decision(new DrainAnswer(JobChange.None, null), null);

    /// <summary>Ends the drains of decommissioned nodes, so that no new machine inherits one.</summary>
    /// <returns>Null if nothing changes.</returns>
    public static Drains? EndForDecommissioned(Drains known, ImmutableArray<NodeRecord> changed)
    {
        var gone = changed.Where(node => node.IsDecommissioned).Select(node => node.Name).ToHashSet();
        var kept = gone.Count == 0 ? known.Nodes : known.Nodes.RemoveAll(drain => gone.Contains(drain.Node));
        return kept.Length == known.Nodes.Length ? null : known with { Nodes = kept };
    }
}
