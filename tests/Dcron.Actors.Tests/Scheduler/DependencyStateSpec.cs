using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>The dependency graph, as the partitions report it and as the journal stores it for the next scheduler.</summary>
public sealed class DependencyStateSpec
{
    private static readonly JobId Parent = JobId.Of("parent");
    private static readonly JobId Child = JobId.Of("child");

    private readonly NotedParents noted = new();
    private readonly DependencyState follows;

    public DependencyStateSpec() => follows = new DependencyState(noted);

    [Fact]
    public void A_new_cluster_publishes_the_graph_once_all_partitions_have_reported()
    {
        follows.TakeOver();
        Assert.False(follows.Take(Up(0, Child, Parent), 2));
        Assert.Equal((false, null, null), (follows.IsComplete, follows.All, follows.TakeNews()));

        Assert.True(follows.Take(Up(1), 2));
        noted.KeepOnly(follows.Parents);

        Assert.Equal([Child], follows.TakeNews()!.Followers[Parent]);
        Assert.Null(follows.TakeNews());
        Assert.False(follows.Take(Up(1), 2));
    }

    [Fact]
    public void The_journaled_graph_is_available_immediately_after_a_failover()
    {
        noted.Recover([new ParentsNoted(Child, [Parent])]);
        follows.TakeOver();

        Assert.Equal([Child], follows.All!.Followers[Parent]);
        Assert.False(follows.IsComplete);
        Assert.Null(follows.TakeNews());
    }

    [Fact]
    public void Reports_which_parents_gained_or_lost_a_dependent_job()
    {
        Complete();
        var reservation = follows.Reserve(Child, [Parent]);
        Assert.Equal([Parent], follows.TakeNews()!.Changed!);

        follows.Take(new ParentsSaved(Child, reservation, []));

        var news = follows.TakeNews()!;
        Assert.Equal([Parent], news.Changed!);
        Assert.Empty(news.Followers);
    }

    [Fact]
    public void Rejects_a_cycle_through_a_job_that_is_being_saved()
    {
        Complete();
        follows.Reserve(Child, [Parent]);

        Assert.Contains("parent -> child -> parent", follows.Refuse(Parent, [Child])!.Reason);
        Assert.Null(follows.Refuse(Parent, [JobId.Of("other")]));
    }

    [Fact]
    public void The_journal_holds_a_superset_of_the_saved_parents_until_it_is_pruned()
    {
        noted.Recover([]);
        noted.Note(new ParentsNoted(Child, [Parent, JobId.Of("former")]));
        Assert.True(noted.Has(Child, [Parent]));
        Assert.False(noted.Has(Parent, [Child]));

        noted.KeepOnly([KeyValuePair.Create(Child, ImmutableArray.Create(Parent))]);

        Assert.Equal([Parent], Assert.Single(noted.All!.Value).Parents);
    }

    [Fact]
    public void The_journal_has_no_graph_until_a_complete_one_is_stored()
    {
        noted.Note(new ParentsNoted(Child, [Parent]));

        Assert.Null(noted.All);
        Assert.False(noted.Has(Child, [Parent]));
    }

    [Fact]
    public void A_snapshot_is_due_after_many_dependency_changes()
    {
        noted.Recover([]);
        for (var i = 0; i < 1000; i++) noted.Note(new ParentsNoted(JobId.Of($"j{i}"), [Parent]));
        Assert.True(noted.IsSaveDue);

        noted.KeepOnly([]);

        Assert.False(noted.IsSaveDue);
    }

    private void Complete()
    {
        noted.Recover([]);
        follows.TakeOver();
        follows.Take(Up(0), 1);
    }

    private static PartitionUp Up(int partition) => new(partition);

    private static PartitionUp Up(int partition, JobId job, params ImmutableArray<JobId> parents) =>
        new(partition) { Parents = ImmutableDictionary<JobId, ImmutableArray<JobId>>.Empty.Add(job, parents) };
}
