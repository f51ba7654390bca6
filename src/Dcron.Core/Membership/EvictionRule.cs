namespace Dcron.Core.Membership;

/// <summary>Decides whether a member without the scheduler role still belongs to the cluster, based on the scheduler
/// nodes' answers to one poll.</summary>
public static class EvictionRule
{
    /// <param name="schedulers">The scheduler nodes in this node's own cluster state.</param>
    /// <param name="answers">The scheduler nodes' answers to this poll.</param>
    /// <param name="isQuarantined">Whether a scheduler node has quarantined this node, and no scheduler node has
    /// confirmed its membership since.</param>
    public static EvictionVerdict Decide(
        IReadOnlyList<KnownScheduler> schedulers,
        IReadOnlyList<MembershipAnswer> answers,
        bool isQuarantined
    )
    {
        var confirming = answers.Where(a => a.IsMember).Select(a => a.Address).ToHashSet();
        if (confirming.Count == 0)
            return answers.Count > 0 || isQuarantined ? EvictionVerdict.Removed : EvictionVerdict.Undecided;
        var live = schedulers.Where(s => !s.IsDown).ToList();
        if (live.Exists(s => confirming.Contains(s.Address)))
            return EvictionVerdict.Member;
        // Only scheduler nodes that this node does not know have confirmed it. Akka ignores gossip from unknown
        // members, so this node can learn of them only through a scheduler node that it already knows and can reach.
        return live.Exists(s => s.IsReachable) ? EvictionVerdict.Undecided : EvictionVerdict.NoKnownSchedulerReachable;
    }
}

/// <param name="Address">The address as host:port.</param>
public sealed record KnownScheduler(string Address, bool IsDown, bool IsReachable);

/// <param name="Address">The answering scheduler node, as host:port.</param>
public sealed record MembershipAnswer(string Address, bool IsMember);

public enum EvictionVerdict
{
    Undecided,
    Member,

    /// <summary>No scheduler node lists this node as a member.</summary>
    Removed,

    /// <summary>This node is listed as a member only by scheduler nodes that it can never discover. Those nodes cannot
    /// become Up while it remains a member.</summary>
    NoKnownSchedulerReachable,
}
