namespace Dcron.Core.Membership;

/// <summary>Decides from one round of answers whether a member without the scheduler role still belongs to the
/// cluster.</summary>
public static class EvictionRule
{
    /// <param name="schedulers">The scheduler nodes in this node's own cluster state.</param>
    /// <param name="answers">The scheduler nodes' answers in this round.</param>
    /// <param name="isQuarantined">A scheduler node has quarantined this node, and none has confirmed it since.</param>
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
        // Akka ignores gossip from unknown members, so only an already known node can introduce the new scheduler
        // nodes.
        return live.Exists(s => s.IsReachable) ? EvictionVerdict.Undecided : EvictionVerdict.Stranded;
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

    /// <summary>Only scheduler nodes that this node can never discover list it as a member. They cannot become Up while
    /// it stays.</summary>
    Stranded,
}
