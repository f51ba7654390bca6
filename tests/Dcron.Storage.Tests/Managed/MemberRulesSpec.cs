using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Managed;

namespace Dcron.Storage.Tests.Managed;

/// <summary>Member notation: upper case is a voter and lower case a learner. The suffix '-' means unreachable, '!'
/// revoked and '?' never started.</summary>
public sealed class MemberRulesSpec
{
    [Theory]
    [InlineData("A b", "")]
    [InlineData("A B c", "promote c")]
    [InlineData("A B c-", "")]
    [InlineData("A B C d", "")]
    [InlineData("A B C- d", "")]
    [InlineData("A B C-! d", "remove c")]
    [InlineData("A b?!", "remove b")]
    [InlineData("A! b", "promote b")]
    [InlineData("A! b-", "")]
    [InlineData("A! b!", "remove b")]
    [InlineData("A!", "")]
    public void Keeps_the_voter_count_odd_and_removes_only_revoked_members(string members, string expected) =>
        Assert.Equal(expected, FormatStep(MemberRules.GetNextMaintenanceStep(ParseMembers(members))));

    [Theory]
    [InlineData("A", "n", "AddSelf")]
    [InlineData("A n?", "n", "Start")]
    [InlineData("A n?", "elsewhere", "remove n")]
    [InlineData("A b", "n", "promote b")]
    [InlineData("A b-", "n", "'dcron node revoke b'")]
    [InlineData("A b?", "n", "'dcron node revoke b'")]
    [InlineData("A B C-", "n", "'dcron node revoke c'")]
    [InlineData("A B N-", "n", "remove n")]
    [InlineData("A n-", "n", "remove n")]
    [InlineData("A B N", "elsewhere", "another member named n is running")]
    [InlineData("A B C-", "c", "dcron.store.etcd.peer-port")]
    public void A_node_without_data_joins_as_a_learner(string members, string at, string expected) =>
        Assert.Contains(
            expected,
            FormatStep(MemberRules.GetNextJoinStep(ParseMembers(members), "n", at)),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("A B C", "may")]
    [InlineData("A B", "may")]
    [InlineData("A B- C", "may")]
    [InlineData("A b C D-", "may")]
    [InlineData("a B", "may")]
    [InlineData("a- B", "Start another scheduler node first")]
    [InlineData("A B C-", "Start or revoke c first")]
    [InlineData("A B C- d", "Start or revoke c first")]
    public void A_voter_can_be_revoked_only_if_a_quorum_remains(string members, string expected) =>
        Assert.Contains(
            expected,
            MemberRules.FindRevocationBlocker(ParseMembers(members), "b") ?? "may",
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("A n", "elsewhere", "remove n")]
    [InlineData("A n-", "elsewhere", "remove n")]
    [InlineData("A n", "n", "")]
    [InlineData("A B N", "elsewhere", "")]
    [InlineData("A b", "elsewhere", "")]
    public void Only_a_learner_is_removed_when_its_address_changes(string members, string at, string expected) =>
        Assert.Equal(expected, FormatStep(MemberRules.GetNextRelocationStep(ParseMembers(members), "n", at)));

    [Fact]
    public void Members_defragment_one_at_a_time()
    {
        int[] members = [0, 1, 2];
        var turns = Enumerable
            .Range(0, 30)
            .Select(minute =>
                members
                    .Where(m => EtcdMaintenance.IsDefragmentationWindow(m, 3, Records.Noon.AddMinutes(minute)))
                    .ToList()
            )
            .ToList();

        Assert.All(turns, turn => Assert.InRange(turn.Count, 0, 1));
        Assert.Equal(members, turns.SelectMany(t => t).Distinct().Order());
    }

    private static StoreMember[] ParseMembers(string members) =>
        [
            .. from word in members.Split(' ')
            let name = word[..1].ToLowerInvariant()
            select new StoreMember(word[0], name, name, word.Contains('?') ? null : name, char.IsUpper(word[0]))
            {
                IsHealthy = !word.Contains('-') && !word.Contains('?'),
                IsRevoked = word.Contains('!'),
            },
        ];

    private static string FormatStep(MemberStep? step) =>
        step switch
        {
            MemberStep.Promote(var member) => $"promote {member.Name}",
            MemberStep.Remove(var member, _) => $"remove {member.Name}",
            _ => $"{step}",
        };
}
