using Dcron.Core.Membership;
using static Dcron.Core.Tests.Membership.MembershipStory;

namespace Dcron.Core.Tests.Membership;

public sealed class OldLeaseWaitSpec
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;
    private static readonly ListedNode A = Node("a"),
        B = Node("b");

    private readonly OldLeaseWait wait = new(TimeSpan.FromSeconds(3));

    [Fact]
    public void Ends_one_lease_period_after_the_term_began_without_a_table()
    {
        wait.Update(null, [], Start);
        wait.Update(null, [A.Process], Start.AddSeconds(2));

        Assert.Equal(Start.AddSeconds(3), wait.EndsAt);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Begins_only_when_every_listed_node_has_been_seen_or_has_left_the_table(bool isSeen)
    {
        wait.Update(TableWith(A, B), [A.Process], Start);
        Assert.Null(wait.EndsAt);

        wait.Update(isSeen ? TableWith(A, B) : TableWith(A), isSeen ? [B.Process] : [], Start.AddSeconds(10));

        Assert.Equal(Start.AddSeconds(13), wait.EndsAt);
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(3, true)]
    public void An_unseen_node_interrupts_the_wait_unless_it_has_ended(int listedAfter, bool hasEnded)
    {
        wait.Update(TableWith(A), [A.Process], Start);

        wait.Update(TableWith(A, B), [], Start.AddSeconds(listedAfter));

        Assert.Equal(hasEnded ? Start.AddSeconds(3) : null, wait.EndsAt);
    }
}
