using System.Collections.Immutable;
using Dcron.Core.Nodes;
using Dcron.Core.Trust;

namespace Dcron.Core.Tests.Trust;

public sealed class TrustRulesSpec
{
    private static readonly DateTimeOffset Now = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly TrustedNode A = new("a", "key a", NodeRoles.All, "a:4053", "a:8080");
    private static readonly TrustedNode B = new("b", "key b", NodeRoles.All, "b:4053", "b:8080");
    private static readonly TrustedNode C = new("c", "key c", ["executor"], "c:4053", "");
    private static readonly TrustedNode New = C with { Name = "new", Key = "key new" };
    private static readonly CertificateAuthority Next = CertificateAuthority.Create("Next", Now);
    private static readonly string NextName = Chains.NameOf(Next.Certificate);

    private TrustState book = new(new ClusterTrust("c1", 1, "old", [A, B, C]), [new Invitation("id", "hash", ["executor"], Now.AddHours(1))], []);
    private TrustContext context = new(Now, ["a"], SharesStore: true);

    [Fact]
    public void An_invitation_admits_one_key_idempotently_until_it_expires()
    {
        Assert.Matches("Unknown invitation", Ask(new TrustCommand.Admit("id", "guessed", New, Replace: false)));
        Assert.Matches("not scheduler", Admit(New with { Roles = NodeRoles.All }));
        Assert.Null(Admit(New));
        Assert.Null(Admit(New));
        Assert.Matches("already joined as new", Admit(New with { Name = "second" }));
        Assert.Matches("was already used by node new", Admit(New with { Name = "second", Key = "another" }));
        context = context with { Now = Now.AddHours(1) };
        Assert.Matches("expired at", Admit(New));
        Assert.Equal([A, B, C, New], book.Cluster.Admitted());
    }

    [Fact]
    public void Replacing_a_node_needs_the_flag_a_non_member_and_invited_roles()
    {
        Assert.Matches("a current member", Admit(New with { Name = "a" }, replace: true));
        Assert.Matches("its scheduler role", Admit(New with { Name = "b" }, replace: true));
        Assert.Matches("--replace", Admit(New with { Name = "c" }));
        Assert.Null(Admit(New with { Name = "c" }, replace: true));
        Assert.Equal((New.Key, Now), (book.Cluster.Named("c")!.Key, book.Cluster.WithKey(C.Key)!.RevokedAt!.Value));
    }

    [Fact]
    public void Neither_an_invitation_nor_a_report_restores_a_revoked_key()
    {
        Ask(new TrustCommand.Revoke("c"));
        Report(C, "old", "old");

        Assert.Matches("the revoked node", Admit(C));
        Assert.Null(book.Cluster.Named("c"));
        Assert.False(book.Cluster.IsRolling());
    }

    [Fact]
    public void A_report_cannot_claim_the_name_of_another_key()
    {
        Report(B with { Key = "another" }, "old", "old");

        Assert.Equal([A, B, C], book.Cluster.Admitted());
    }

    [Fact]
    public void A_CA_rotation_advances_only_when_every_node_has_caught_up()
    {
        Ask(new TrustCommand.Rotate());
        Propose(book.Cluster.Version);
        foreach (var node in new[] { A, B }) Report(node, "old", NextName);
        Assert.Equal(("old", "c"), (book.Cluster.Signing(), book.Awaited().Single()));

        Report(C, "old", NextName);
        foreach (var node in new[] { A, C }) Report(node, NextName, NextName);
        Assert.Equal(("old", true, "b"), (book.Cluster.Authority, book.Cluster.Next!.Signs, book.Awaited().Single()));

        // The revoked node knows both CA keys, so another rotation must follow.
        Ask(new TrustCommand.Revoke("b"));
        Assert.Equal((Pem.Of([Next.Certificate]), true), (book.Cluster.Authority, book.Cluster.WantsAuthority));
        Assert.Matches("only node", Ask(new TrustCommand.Revoke("a")));
    }

    [Fact]
    public void Ignores_a_proposed_CA_sealed_for_a_since_revoked_node()
    {
        Ask(new TrustCommand.Rotate());
        var before = book.Cluster.Version;
        Ask(new TrustCommand.Revoke("b"));
        Propose(before);

        Assert.Null(book.Cluster.Next);
    }

    [Theory]
    [InlineData("c", 1)]
    [InlineData("b", 0)]
    [InlineData(null, 0)]
    public void Revoking_a_scheduler_node_or_rotating_the_CA_deletes_unused_invitations(string? revoked, int left)
    {
        Assert.Matches("at most 30 days", Ask(new TrustCommand.Invite("long", "hash", [], TimeSpan.MaxValue)));
        Ask(revoked is null ? new TrustCommand.Rotate() : new TrustCommand.Revoke(revoked));

        Assert.Equal(left, book.Invitations.Length);
    }

    [Fact]
    public void Replacing_a_scheduler_node_triggers_a_CA_rotation()
    {
        Ask(new TrustCommand.Invite("all", "hash", [], TimeSpan.FromHours(1)));

        Assert.Null(Ask(new TrustCommand.Admit("all", "hash", B with { Key = "another" }, Replace: true)));
        Assert.Equal((true, "all"), (book.Cluster.WantsAuthority, book.Invitations.Single().Id));
    }

    private string? Admit(TrustedNode node, bool replace = false) => Ask(new TrustCommand.Admit("id", "hash", node, replace));

    private void Propose(long version) =>
        Ask(new TrustCommand.Propose(new NextAuthority(Pem.Of([Next.Certificate]), ImmutableSortedDictionary<string, string>.Empty, Signs: false), version));

    private void Report(TrustedNode node, string issuer, string trusts) => book = TrustRules.Note(book, node, new(node.Key, "01", issuer, Now, trusts), Now);

    private string? Ask(TrustCommand command)
    {
        var (next, refusal) = TrustRules.Decide(book, command, context);
        if (refusal is not null) Assert.Same(book, next);
        book = next;
        return refusal;
    }
}
