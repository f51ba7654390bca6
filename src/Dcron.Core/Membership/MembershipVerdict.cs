namespace Dcron.Core.Membership;

/// <summary>A scheduler node's answer to an executor's lease request.</summary>
/// <param name="HasMembershipTable">Whether the cluster uses a membership table. Without one, a majority of the scheduler nodes
/// decides.</param>
/// <param name="IsExecutorMember">The scheduler node has not downed the executor and is not about to.</param>
/// <param name="ObservationAge">Age of the store read that confirms the membership of both nodes, or null if the
/// scheduler node cannot confirm it.</param>
public readonly record struct MembershipVerdict(
    bool HasMembershipTable,
    bool IsExecutorMember,
    TimeSpan? ObservationAge
)
{
    public static readonly MembershipVerdict NoMembershipTable = new(false, false, null);
}
