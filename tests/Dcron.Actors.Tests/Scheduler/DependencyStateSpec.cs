using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>
/// The dependency graph, as the partitions report it and as the journal stores it for the next scheduler.
/// </summary>
public sealed class DependencyStateSpec
{
    private static readonly JobId Parent = JobId.Of("parent");
    private static readonly JobId Child = JobId.Of("child");

    private readonly NotedParents journaled = new();
    private readonly DependencyState dependencies;

    public DependencyStateSpec() => dependencies = new DependencyState(journaled);

    [Fact]
    public void A_new_cluster_publishes_the_graph_once_all_partitions_have_reported()
    {
        dependencies.BeginTerm();
        Assert.False(dependencies.HandlePartitionUp(Up(0, Child, Parent), 2));
        Assert.Equal((false, null, null), (dependencies.IsComplete, dependencies.All, dependencies.TakeChanges()));

        Assert.True(dependencies.HandlePartitionUp(Up(1), 2));
        journaled.KeepOnly(dependencies.Parents);

        Assert.Equal([Child], dependencies.TakeChanges()!.Dependents[Parent]);
        Assert.Null(dependencies.TakeChanges());
        Assert.False(dependencies.HandlePartitionUp(Up(1), 2));
    }

    [Fact]
    public void The_journaled_graph_is_available_immediately_after_a_failover()
    {
        journaled.Recover([new ParentsNoted(Child, [Parent])]);
        dependencies.BeginTerm();

        Assert.Equal([Child], dependencies.All!.Dependents[Parent]);
        Assert.False(dependencies.IsComplete);
        Assert.Null(dependencies.TakeChanges());
    }

    [Fact]
    public void Reports_which_parents_gained_or_lost_a_dependent_job()
    {
        CompleteRecovery();
        var reservation = dependencies.Reserve(Child, [Parent]);
        Assert.Equal([Parent], dependencies.TakeChanges()!.Changed!);

        dependencies.HandleParentsSaved(new ParentsSaved(Child, reservation, []));

        var news = dependencies.TakeChanges()!;
        Assert.Equal([Parent], news.Changed!);
        Assert.Empty(news.Dependents);
    }

    [Fact]
    public void Rejects_a_cycle_through_a_job_that_is_being_saved()
    {
        CompleteRecovery();
        dependencies.Reserve(Child, [Parent]);

        Assert.Contains("parent -> child -> parent", dependencies.Validate(Parent, [Child])!.Reason);
        Assert.Null(dependencies.Validate(Parent, [JobId.Of("other")]));
    }

    [Fact]
    public void The_journal_holds_a_superset_of_the_saved_parents_until_it_is_pruned()
    {
        journaled.Recover([]);
        journaled.Add(new ParentsNoted(Child, [Parent, JobId.Of("former")]));
        Assert.True(journaled.Has(Child, [Parent]));
        Assert.False(journaled.Has(Parent, [Child]));

        journaled.KeepOnly([KeyValuePair.Create(Child, ImmutableArray.Create(Parent))]);

        Assert.Equal([Parent], Assert.Single(journaled.All!.Value).Parents);
    }

    [Fact]
    public void The_journal_has_no_graph_until_a_complete_one_is_stored()
    {
        journaled.Add(new ParentsNoted(Child, [Parent]));

        Assert.Null(journaled.All);
        Assert.False(journaled.Has(Child, [Parent]));
    }

    [Fact]
    public void A_snapshot_is_due_after_many_dependency_changes()
    {
        journaled.Recover([]);
        for (var i = 0; i < 1000; i++)
            journaled.Add(new ParentsNoted(JobId.Of($"j{i}"), [Parent]));
        Assert.True(journaled.IsSaveDue);

        journaled.KeepOnly([]);

        Assert.False(journaled.IsSaveDue);
    }

    private void CompleteRecovery()
    {
        journaled.Recover([]);
        dependencies.BeginTerm();
        dependencies.HandlePartitionUp(Up(0), 1);
    }

    private static PartitionUp Up(int partition) => new(partition);

    private static PartitionUp Up(int partition, JobId job, params ImmutableArray<JobId> parents) =>
        new(partition) { Parents = ImmutableDictionary<JobId, ImmutableArray<JobId>>.Empty.Add(job, parents) };
}
