using System.Collections.Immutable;
using Dcron.Core.Definitions;

namespace Dcron.Core.Tests.Definitions;

public sealed class LabelCacheSpec
{
    // A parallel test can evict one set, but not all of them.
    [Fact]
    public void Shares_equal_label_sets() =>
        Assert.Contains(Enumerable.Range(0, 10), team =>
            ReferenceEquals(LabelCache.Share(CreateLabels(team)), LabelCache.Share(CreateLabels(team)))
        );

    [Fact]
    public void Keeps_label_sets_apart_when_their_hashes_collide()
    {
        for (var team = 0; team < 2000; team++)
            Assert.Equal(CreateLabels(team), LabelCache.Share(CreateLabels(team)));
    }

    private static ImmutableSortedDictionary<string, string> CreateLabels(int team) =>
        ImmutableSortedDictionary<string, string>.Empty.Add("env", "prod").Add("team", $"team-{team}");
}
