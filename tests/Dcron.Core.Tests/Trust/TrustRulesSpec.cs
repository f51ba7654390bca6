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
    public void An_invitation_lets_one_key_in_as_often_as_it_asks_until_it_expires()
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
    public void A_name_is_taken_over_only_on_request_from_no_member_and_within_the_invitation()
    {
        Assert.Matches("a current member", Admit(New with { Name = "a" }, replace: true));
        Assert.Matches("its scheduler role", Admit(New with { Name = "b" }, replace: true));
        Assert.Matches("--replace", Admit(New with { Name = "c" }));
        Assert.Null(Admit(New with { Name = "c" }, replace: true));
        Assert.Equal((New.Key, Now), (book.Cluster.Named("c")!.Key, book.Cluster.WithKey(C.Key)!.RevokedAt!.Value));
    }

    [Fact]
    public void A_revoked_key_comes_back_neither_by_an_invitation_nor_by_a_report()
    {
        Ask(new TrustCommand.Revoke("c"));
        Report(C, "old", "old");

        Assert.Matches("the revoked node", Admit(C));
        Assert.Null(book.Cluster.Named("c"));
        Assert.False(book.Cluster.IsRolling());
    }

    [Fact]
    public void A_report_takes_no_name_from_another_key()
    {
        Report(B with { Key = "another" }, "old", "old");

        Assert.Equal([A, B, C], book.Cluster.Admitted());
    }

    [Fact]
    public void A_new_authority_takes_each_step_when_every_node_has_taken_the_last()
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
    public void No_authority_is_taken_that_was_sealed_for_a_node_revoked_since()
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
    public void Unused_invitations_go_with_a_node_that_could_make_them_and_with_the_authority(string? revoked, int left)
    {
        Assert.Matches("at most 30 days", Ask(new TrustCommand.Invite("long", "hash", [], TimeSpan.MaxValue)));
        Ask(revoked is null ? new TrustCommand.Rotate() : new TrustCommand.Revoke(revoked));

        Assert.Equal(left, book.Invitations.Length);
    }

    [Fact]
    public void A_scheduler_node_that_is_replaced_takes_the_authority_along()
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
