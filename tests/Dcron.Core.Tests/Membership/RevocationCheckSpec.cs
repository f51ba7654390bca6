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
        .WithChange(new ListChange("left", ListChangeKind.Left, "b", "", At, [Node("b")]));

    [Fact]
    public void A_node_does_not_form_a_cluster_if_its_certificate_is_revoked_after_the_first_check()
    {
        Assert.IsType<MembershipStep.ReadRevocations>(DecideAt(0));
        coordinator.RecordRevocations(RevokedNodes.None, TimeSpan.Zero);

        Assert.IsType<MembershipStep.ReadRevocations>(DecideAt(1));
        coordinator.RecordRevocations(RevokedNodes.None with { IncludesSelf = true }, TimeSpan.FromSeconds(1));

        Assert.Equal(new MembershipStep.StopProcess("its certificate is revoked"), DecideAt(2));
    }

    [Fact]
    public void A_node_does_not_form_a_cluster_until_it_has_read_the_revocation_list()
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
        return coordinator.DecideNextSteps(now, At + now).SingleOrDefault();
    }
}
