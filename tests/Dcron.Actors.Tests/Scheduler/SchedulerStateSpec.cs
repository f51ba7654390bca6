using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class SchedulerStateSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private readonly SchedulerState state = new();

    [Fact]
    public void Recovers_the_same_state_from_a_snapshot_as_from_journal_entries()
    {
        Assert.True(state.Apply(new ClusterCreated(16, Noon)));
        Assert.True(state.Apply(new TermBegan(1, "n1", Noon)));
        Assert.True(state.Apply(new TermBegan(2, "n2", Noon.AddHours(1))));
        Assert.True(state.Apply(Drains.None.With(new Drain("n1", "", "", Noon))));
        state.JobParents.RemoveObsoleteEdges([]);
        Assert.True(state.Apply(new ParentsNoted(JobId.Parse("a"), [JobId.Parse("b")])));

        var next = new SchedulerState();
        next.Recover(state.Snapshot);

        Assert.Equal((16, 2, "n2"), (next.PartitionCount, next.Term, next.RecentTerms[^1].Node));
        Assert.Equal(state.RecentTerms, next.RecentTerms);
        Assert.NotNull(next.Drains.Find("n1"));
        Assert.True(next.JobParents.ContainsAllParents(JobId.Parse("a"), [JobId.Parse("b")]));
    }

    [Fact]
    public void Keeps_only_the_last_twenty_terms()
    {
        for (var term = 1; term <= 30; term++)
            state.Apply(new TermBegan(term, "n1", Noon.AddHours(term)));

        Assert.Equal(Enumerable.Range(11, 20).Select(t => (long)t), state.RecentTerms.Select(t => t.Term));
    }

    [Fact]
    public void Does_not_apply_a_partition_journal_entry() => Assert.False(state.Apply(new TermEntered(1)));
}
