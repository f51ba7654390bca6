using System.Collections.Immutable;
using Dcron.Core.Links;
using Dcron.Core.Nodes;
using Dcron.Core.Trust;

namespace Dcron.Core.Tests.Trust;

public sealed class TrustRulesSpec
{
    private static readonly DateTimeOffset Now = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly TrustedNode A = new("a", "key a", NodeRoles.All, "a:4053", "a:8080");
    private static readonly TrustedNode B = new("b", "key b", NodeRoles.All, "b:4053", "b:8080");
    private static readonly TrustedNode C = new("c", "key c", ["executor"], "c:4053", "");
    private static readonly TrustedNode NewNode = C with { Name = "new", Key = "key new" };
    private static readonly CertificateAuthority NextCa = CertificateAuthority.Create("Next", Now);
    private static readonly string NextCaName = CertificateChains.GetSubjectName(NextCa.Certificate);

    private TrustState state = new(
        new ClusterTrust("c1", 1, "old", [A, B, C]),
        [new Invitation("id", "hash", ["executor"], Now.AddHours(1))],
        []
    );
    private TrustContext context = new(Now, ["a"], IsStoreShareable: true);

    [Fact]
    public void An_invitation_admits_only_one_node_and_allows_it_to_retry_until_expiry()
    {
        Assert.Matches("Unknown invitation", Execute(new TrustCommand.Admit("id", "guessed", NewNode, Replace: false)));
        Assert.Matches("not scheduler", Admit(NewNode with { Roles = NodeRoles.All }));
        Assert.Null(Admit(NewNode));
        Assert.Null(Admit(NewNode));
        Assert.Matches("already joined as new", Admit(NewNode with { Name = "second" }));
        Assert.Matches("was already used by node new", Admit(NewNode with { Name = "second", Key = "another" }));
        context = context with { Now = Now.AddHours(1) };
        Assert.Matches("expired at", Admit(NewNode));
        Assert.Equal([A, B, C, NewNode], state.Cluster.GetUnrevokedNodes());
    }

    [Fact]
    public void Replacing_a_node_needs_the_replace_option_a_departed_node_and_an_invitation_for_its_roles()
    {
        Assert.Matches("a current member", Admit(NewNode with { Name = "a" }, replace: true));
        Assert.Matches("its scheduler role", Admit(NewNode with { Name = "b" }, replace: true));
        Assert.Matches("--replace", Admit(NewNode with { Name = "c" }));
        Assert.Null(Admit(NewNode with { Name = "c" }, replace: true));
        Assert.Equal(
            (NewNode.Key, Now),
            (state.Cluster.FindByName("c")!.Key, state.Cluster.FindByKey(C.Key)!.RevokedAt!.Value)
        );
    }

    [Fact]
    public void Neither_an_invitation_nor_a_node_report_readmits_a_revoked_key()
    {
        Execute(new TrustCommand.Revoke("c"));
        Report(C, "old", "old");

        Assert.Matches("the revoked node", Admit(C));
        Assert.Null(state.Cluster.FindByName("c"));
        Assert.False(state.Cluster.IsRotatingAuthority());
    }

    [Fact]
    public void A_node_report_cannot_claim_a_name_registered_to_another_key()
    {
        Report(B with { Key = "another" }, "old", "old");

        Assert.Equal([A, B, C], state.Cluster.GetUnrevokedNodes());
    }

    [Fact]
    public void A_CA_rotation_advances_only_when_every_node_has_caught_up()
    {
        Execute(new TrustCommand.Rotate());
        Propose(state.Cluster.Version);
        foreach (var node in new[] { A, B })
            Report(node, "old", NextCaName);
        Assert.Equal(("old", "c"), (state.Cluster.GetSigningCertificate(), state.GetNodesBlockingRotation().Single()));

        Report(C, "old", NextCaName);
        foreach (var node in new[] { A, C })
            Report(node, NextCaName, NextCaName);
        Assert.Equal(
            ("old", true, "b"),
            (state.Cluster.Authority, state.Cluster.Next!.Signs, state.GetNodesBlockingRotation().Single())
        );

        // The revoked node knows both CA keys, so another rotation must follow.
        Execute(new TrustCommand.Revoke("b"));
        Assert.Equal((Pem.Export([NextCa.Certificate]), true), (state.Cluster.Authority, state.Cluster.WantsAuthority));
        Assert.Matches("only node", Execute(new TrustCommand.Revoke("a")));
    }

    [Fact]
    public void Ignores_a_proposed_CA_whose_key_was_encrypted_for_a_node_that_is_now_revoked()
    {
        Execute(new TrustCommand.Rotate());
        var before = state.Cluster.Version;
        Execute(new TrustCommand.Revoke("b"));
        Propose(before);

        Assert.Null(state.Cluster.Next);
    }

    [Theory]
    [InlineData("c", 1)]
    [InlineData("b", 0)]
    [InlineData(null, 0)]
    public void Revoking_a_scheduler_node_or_rotating_the_CA_deletes_unused_invitations(string? revoked, int left)
    {
        Assert.Matches("at most 30 days", Execute(new TrustCommand.Invite("long", "hash", [], TimeSpan.MaxValue)));
        Execute(revoked is null ? new TrustCommand.Rotate() : new TrustCommand.Revoke(revoked));

        Assert.Equal(left, state.Invitations.Count);
    }

    [Fact]
    public void Replacing_a_scheduler_node_triggers_a_CA_rotation()
    {
        Execute(new TrustCommand.Invite("all", "hash", [], TimeSpan.FromHours(1)));

        Assert.Null(Execute(new TrustCommand.Admit("all", "hash", B with { Key = "another" }, Replace: true)));
        Assert.Equal((true, "all"), (state.Cluster.WantsAuthority, state.Invitations.Single().Id));
    }

    [Fact]
    public void An_invitation_with_several_uses_admits_that_many_new_executors()
    {
        var invite = new TrustCommand.Invite("id", "hash", ["executor"], TimeSpan.FromHours(1)) { MaxUses = 2 };
        Execute(new TrustCommand.RevokeInvitation("id"));
        Assert.Matches("Unknown invitation", Admit(NewNode));
        Assert.Matches("only nodes with the executor role", Execute(invite with { Roles = [] }));
        Execute(invite);

        Assert.Matches("not api", Admit(NewNode with { Roles = ["executor", "api"] }));
        Assert.Matches("replaces no node", Admit(NewNode with { Name = "c" }, replace: true));
        Assert.Null(Admit(NewNode));
        Assert.Null(Admit(NewNode));
        Assert.Null(Admit(NewNode with { Name = "second", Key = "2" }));
        Assert.Matches("admitted its 2 nodes", Admit(NewNode with { Name = "third", Key = "3" }));
        Assert.Null(Admit(NewNode));
    }

    [Fact]
    public void A_retired_node_blocks_no_rotation_unless_it_returns()
    {
        Report(C, "old", "old");
        Execute(new TrustCommand.Rotate());
        Propose(state.Cluster.Version);
        Report(A, "old", NextCaName);
        Report(B, "old", NextCaName);

        SetStateOfC(NodeState.Absent);
        Assert.False(state.Cluster.Next!.Signs);
        SetStateOfC(NodeState.Retired);
        Assert.True(state.Cluster.Next!.Signs);
        SetStateOfC(NodeState.Connected);
        Assert.Contains("c", state.GetNodesBlockingRotation());
    }

    [Fact]
    public void A_new_machine_may_take_the_name_of_a_retired_executor()
    {
        Report(C, "old", "old");
        SetStateOfC(NodeState.Retired);

        Assert.Null(Admit(NewNode with { Name = "c" }));
        SetStateOfC(NodeState.Retired);

        Assert.NotNull(state.Cluster.FindByKey(C.Key)!.RevokedAt);
        Assert.Null(state.Cluster.FindByName("c")!.RetiredAt);
        Assert.False(state.Cluster.IsRevoked("c"));
    }

    [Theory]
    [InlineData("revoked", "old", 90, false)]
    [InlineData("revoked", "old", 92, true)]
    [InlineData("retired", "old", 92, true)]
    [InlineData("absent", "old", 999, false)]
    [InlineData("revoked", "", 999, false)]
    public void Drops_a_key_only_when_none_of_its_certificates_can_be_valid(
        string fate,
        string authority,
        int days,
        bool isDropped
    )
    {
        state = TrustRules.DropExpired(
            state with
            {
                Cluster = state.Cluster with { Authority = authority },
            },
            TimeSpan.FromDays(90),
            Now
        );
        Report(C, "old", "old");
        if (fate == "revoked")
            Execute(new TrustCommand.Revoke("c"));
        SetStateOfC(fate == "absent" ? NodeState.Absent : NodeState.Retired);

        // The lifetime was lowered in the meantime.
        var next = TrustRules.DropExpired(state, TimeSpan.FromDays(1), Now.AddDays(days));
        state = TrustChange.Between(state, next)!.ApplyTo(state);

        Assert.Equal((isDropped, isDropped), (state.Cluster.FindByKey(C.Key) is null, state.Certificates.Count == 0));
        Assert.Empty(state.Invitations);
    }

    [Fact]
    public void A_linked_executor_hears_of_no_other_executor()
    {
        Admit(NewNode);
        var before = new TrustExcerpts(state.Cluster);
        Report(C with { Name = "d", Key = "key d" }, "old", "old");
        Execute(new TrustCommand.Revoke("c"));
        var after = new TrustExcerpts(state.Cluster);

        Assert.Equal(before.GetVersion("new"), after.GetVersion("new"));
        Assert.Equal([A, B, NewNode], after.ForNode("new").Nodes);
        Assert.InRange(after.GetVersion("c"), before.Version + 1, after.Version - 1);
        Execute(new TrustCommand.Revoke("b"));
        Assert.True(new TrustExcerpts(state.Cluster).GetVersion("new") > after.Version);
    }

    [Theory]
    [InlineData("key c", false)]
    [InlineData("the key of an earlier machine", true)]
    public void A_machine_that_never_started_blocks_a_rotation_until_it_is_retired(string retiredKey, bool blocks)
    {
        Execute(new TrustCommand.Rotate());
        Propose(state.Cluster.Version);
        var record = NodeRecordRules.Retire(NodeRecord.CreateAbsent("c", Now, ""), "", false, Now, retiredKey);

        state = TrustRules.ApplyNodeRecords(state, [record], Now);

        Assert.Equal(blocks, state.GetNodesBlockingRotation().Contains("c"));
    }

    [Theory]
    [InlineData(0, 2, 365, false)] // The clock jumped during the term.
    [InlineData(365, 0.5, 365, false)] // It may have been wrong from the start.
    [InlineData(365, 2, 0, false)] // It was corrected.
    [InlineData(365, 2, 365, true)]
    [InlineData(0, 2400, 100, true)]
    public void A_clock_that_is_ahead_drops_no_revocation(int startDay, double uptimeHours, int day, bool isDropped)
    {
        Execute(new TrustCommand.Revoke("c"));
        var past = TrustRules.GetCertainlyPastTime(
            Now.AddDays(startDay),
            TimeSpan.FromHours(uptimeHours),
            Now.AddDays(day)
        );

        state = TrustRules.DropExpired(state, TimeSpan.FromDays(90), past);

        Assert.Equal(isDropped, state.Cluster.FindByKey(C.Key) is null);
    }

    private void SetStateOfC(NodeState next)
    {
        var record = new NodeRecord("c", default, "", C.Roles, NodeRoles.DecodeTags([])) { State = next };
        state = TrustRules.ApplyNodeRecords(state, [record], Now);
    }

    private string? Admit(TrustedNode node, bool replace = false) =>
        Execute(new TrustCommand.Admit("id", "hash", node, replace));

    private void Propose(long version) =>
        Execute(
            new TrustCommand.Propose(
                new NextAuthority(
                    Pem.Export([NextCa.Certificate]),
                    ImmutableSortedDictionary<string, string>.Empty,
                    Signs: false
                ),
                version
            )
        );

    private void Report(TrustedNode node, string issuer, string trusts) =>
        state = TrustRules.RecordNodeReport(state, node, new(node.Key, "01", issuer, Now, trusts), Now);

    private string? Execute(TrustCommand command)
    {
        var (next, refusal) = TrustRules.ApplyCommand(state, command, context);
        if (refusal is not null)
            Assert.Same(state, next);
        state = TrustChange.Between(state, next)?.ApplyTo(state) ?? next;
        return refusal;
    }
}
