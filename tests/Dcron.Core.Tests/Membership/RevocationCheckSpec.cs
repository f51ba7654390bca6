using Dcron.Core.Membership;
using static Dcron.Core.Tests.Membership.ListStory;

namespace Dcron.Core.Tests.Membership;

public sealed class RevocationCheckSpec
{
    private static readonly DateTimeOffset At = new(2026, 11, 25, 12, 0, 0, TimeSpan.Zero);

    private readonly MembershipCoordinator keeper = new(Node("a"), Name, [], () => "id") { ChecksRevocations = true };
    private readonly MemberList abandoned = ListOf(Node("b")).With(new ListChange("left", ListChangeKind.Left, "b", "", At, [Node("b")]));

    [Fact]
    public void A_revocation_after_the_first_read_still_prevents_founding()
    {
        Assert.IsType<MembershipStep.ReadRevocations>(Step(0));
        keeper.NoteRevocations(RevokedNodes.None, TimeSpan.Zero);

        Assert.IsType<MembershipStep.ReadRevocations>(Step(1));
        keeper.NoteRevocations(RevokedNodes.None with { IncludesSelf = true }, TimeSpan.FromSeconds(1));

        Assert.Equal(new MembershipStep.End("its certificate is revoked"), Step(2));
    }

    [Fact]
    public void Nothing_is_founded_until_a_read_succeeds()
    {
        for (var second = 0; second < 60; second += 2)
        {
            Assert.IsType<MembershipStep.ReadRevocations>(Step(second));
            Assert.Null(Step(second + 0.5));
            keeper.NoteRevocations(null, TimeSpan.FromSeconds(second + 0.5));
        }

        foreach (var second in new[] { 60, 61 })
        {
            Assert.IsType<MembershipStep.ReadRevocations>(Step(second));
            keeper.NoteRevocations(RevokedNodes.None, TimeSpan.FromSeconds(second));
        }

        Assert.IsType<MembershipStep.Write>(Step(62));
    }

    private MembershipStep? Step(double seconds)
    {
        var now = TimeSpan.FromSeconds(seconds);
        keeper.Note(new MembershipObservation(abandoned, [], now, TimeSpan.Zero, StoreIsNew: false));
        return keeper.Decide(now, At + now).SingleOrDefault();
    }
}
