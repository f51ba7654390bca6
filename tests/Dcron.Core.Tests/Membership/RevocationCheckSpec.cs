using Dcron.Core.Membership;
using static Dcron.Core.Tests.Membership.MembershipStory;

namespace Dcron.Core.Tests.Membership;

public sealed class RevocationCheckSpec
{
    private static readonly DateTimeOffset At = new(2026, 11, 25, 12, 0, 0, TimeSpan.Zero);

    private readonly MembershipCoordinator coordinator = new(Node("a"), Name, [], () => "id")
    {
        ChecksRevocations = true,
    };
    private readonly MemberList abandoned = TableWith(Node("b"))
        .With(new ListChange("left", ListChangeKind.Left, "b", "", At, [Node("b")]));

    [Fact]
    public void A_revocation_after_the_first_read_still_prevents_founding()
    {
        Assert.IsType<MembershipStep.ReadRevocations>(DecideAt(0));
        coordinator.RecordRevocations(RevokedNodes.None, TimeSpan.Zero);

        Assert.IsType<MembershipStep.ReadRevocations>(DecideAt(1));
        coordinator.RecordRevocations(RevokedNodes.None with { IncludesSelf = true }, TimeSpan.FromSeconds(1));

        Assert.Equal(new MembershipStep.StopProcess("its certificate is revoked"), DecideAt(2));
    }

    [Fact]
    public void Nothing_is_founded_until_a_read_succeeds()
    {
        for (var second = 0; second < 60; second += 2)
        {
            Assert.IsType<MembershipStep.ReadRevocations>(DecideAt(second));
            Assert.Null(DecideAt(second + 0.5));
            coordinator.RecordRevocations(null, TimeSpan.FromSeconds(second + 0.5));
        }

        foreach (var second in new[] { 60, 61 })
        {
            Assert.IsType<MembershipStep.ReadRevocations>(DecideAt(second));
            coordinator.RecordRevocations(RevokedNodes.None, TimeSpan.FromSeconds(second));
        }

        Assert.IsType<MembershipStep.Write>(DecideAt(62));
    }

    private MembershipStep? DecideAt(double seconds)
    {
        var now = TimeSpan.FromSeconds(seconds);
        coordinator.RecordObservation(new MembershipObservation(abandoned, [], now, TimeSpan.Zero, StoreIsNew: false));
        return coordinator.Decide(now, At + now).SingleOrDefault();
    }
}
