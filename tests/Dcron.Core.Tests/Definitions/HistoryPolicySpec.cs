using Dcron.Core.Definitions;

namespace Dcron.Core.Tests.Definitions;

public sealed class HistoryPolicySpec
{
    // A parallel test can evict one policy, but not all of them.
    [Fact]
    public void Shares_equal_policies() =>
        Assert.Contains(Enumerable.Range(0, 10), keep => ReferenceEquals(Share(keep), Share(keep)));

    [Fact]
    public void Keeps_policies_apart_when_their_hashes_collide() =>
        Assert.All(Enumerable.Range(0, 200), keep => Assert.Equal(keep, Share(keep).Keep));

    private static HistoryPolicy Share(int keep) => new HistoryPolicy(keep, null).Share();
}
