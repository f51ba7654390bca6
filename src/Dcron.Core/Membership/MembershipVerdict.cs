namespace Dcron.Core.Membership;

/// <summary>What a scheduler node says of an executor.</summary>
/// <param name="HasList">The cluster keeps a list; else the word of most scheduler nodes counts.</param>
/// <param name="Spares">It has not taken the executor out, nor is about to.</param>
/// <param name="LookAge">How long ago it asked for what it read in the store, by which itself and the executor belong; null: it cannot say so.</param>
public readonly record struct MembershipVerdict(bool HasList, bool Spares, TimeSpan? LookAge)
{
    public static readonly MembershipVerdict NoList = new(false, false, null);
}
