using Dcron.Core.Membership;

namespace Dcron.Core.Tests.Membership;

public sealed class EvictionRuleSpec
{
    // Scheduler nodes are reachable unless marked otherwise. An answer of "+" confirms the membership, and "-" denies
    // it.
    [Theory]
    [InlineData("s1", "+s1", false, EvictionVerdict.Member)]
    [InlineData("s1:unreachable", "+s1", false, EvictionVerdict.Member)] // other nodes cannot reach s1
    [InlineData("s1 s2", "+s1 -s2", false, EvictionVerdict.Member)] // gossip has not reached s2 yet
    [InlineData("s1:down s2", "+s2 +s3", false, EvictionVerdict.Member)]
    [InlineData("s1", "", false, EvictionVerdict.Undecided)]
    [InlineData("s1:unreachable", "", false, EvictionVerdict.Undecided)] // partitioned, or no scheduler node is running
    [InlineData("s1", "+s2", false, EvictionVerdict.Undecided)] // s2 has just joined, and s1 is briefly silent
    [InlineData("s1:unreachable s2", "+s3 -s4", false, EvictionVerdict.Undecided)]
    [InlineData("s1", "-s1", false, EvictionVerdict.Removed)]
    [InlineData("s1:unreachable", "-s2", false, EvictionVerdict.Removed)]
    [InlineData("s1", "", true, EvictionVerdict.Removed)]
    [InlineData("s1:unreachable", "+s2 +s3", false, EvictionVerdict.NoKnownSchedulerReachable)]
    [InlineData("s1:unreachable", "+s2 -s3", false, EvictionVerdict.NoKnownSchedulerReachable)]
    [InlineData("s1:unreachable s2:down", "+s2", false, EvictionVerdict.NoKnownSchedulerReachable)] // a new process has the address of s2
    [InlineData("", "+s2", false, EvictionVerdict.NoKnownSchedulerReachable)]
    public void Decides_whether_the_node_is_still_a_member_from_the_answers_of_scheduler_nodes(
        string known,
        string answered,
        bool isQuarantined,
        EvictionVerdict verdict
    )
    {
        var schedulers = Words(known)
            .Select(w => new KnownScheduler(w[..2], IsDown: w[2..] == ":down", IsReachable: w[2..] != ":unreachable"));
        var answers = Words(answered).Select(w => new MembershipAnswer(w[1..], IsMember: w[0] == '+'));

        Assert.Equal(verdict, EvictionRule.Decide([.. schedulers], [.. answers], isQuarantined));
    }

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
