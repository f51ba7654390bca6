using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>The dependency graph, as the partitions report it and as the journal stores it for the next
/// scheduler.</summary>
public sealed class DependencyStateSpec
{
    private static readonly JobId Parent = JobId.Parse("parent");
    private static readonly JobId Child = JobId.Parse("child");

    private readonly PersistedDependencies journaled = new();
    private readonly DependencyState dependencies;

    public DependencyStateSpec() => dependencies = new DependencyState(journaled);

    [Fact]
    public void A_new_cluster_publishes_the_graph_once_all_partitions_have_reported()
    {
        dependencies.BeginTerm();
        Assert.False(dependencies.HandlePartitionUp(Up(0, Child, Parent), 2));
        Assert.Equal(
            (false, null, null),
            (dependencies.HaveAllPartitionsReported, dependencies.AllDependents, dependencies.TakeUnpublishedChanges())
        );

        Assert.True(dependencies.HandlePartitionUp(Up(1), 2));
        journaled.RemoveObsoleteEdges(dependencies.ParentsByJob);

        Assert.Equal([Child], dependencies.TakeUnpublishedChanges()!.DependentsByParent[Parent]);
        Assert.Null(dependencies.TakeUnpublishedChanges());
        Assert.False(dependencies.HandlePartitionUp(Up(1), 2));
    }

    [Fact]
    public void The_journaled_graph_is_available_immediately_after_a_failover()
    {
        journaled.Recover([new ParentsNoted(Child, [Parent])]);
        dependencies.BeginTerm();

        Assert.Equal([Child], dependencies.AllDependents!.DependentsByParent[Parent]);
        Assert.False(dependencies.HaveAllPartitionsReported);
        Assert.Null(dependencies.TakeUnpublishedChanges());
    }

    [Fact]
    public void Reports_which_parents_gained_or_lost_a_dependent_job()
    {
        CompleteRecovery();
        var reservation = dependencies.ReserveDependencies(Child, [Parent]);
        Assert.Equal([Parent], dependencies.TakeUnpublishedChanges()!.ChangedParents!);

        dependencies.HandleParentsSaved(new ParentsSaved(Child, reservation, []));

        var news = dependencies.TakeUnpublishedChanges()!;
        Assert.Equal([Parent], news.ChangedParents!);
        Assert.Empty(news.DependentsByParent);
    }

    [Fact]
    public void Rejects_a_cycle_through_a_job_that_is_being_saved()
    {
        CompleteRecovery();
        dependencies.ReserveDependencies(Child, [Parent]);

        Assert.Contains("parent -> child -> parent", dependencies.RefuseIfCyclic(Parent, [Child])!.Reason);
        Assert.Null(dependencies.RefuseIfCyclic(Parent, [JobId.Parse("other")]));
    }

    [Fact]
    public void The_journal_keeps_the_former_parents_of_a_job_until_it_is_pruned()
    {
        journaled.Recover([]);
        journaled.Add(new ParentsNoted(Child, [Parent, JobId.Parse("former")]));
        Assert.True(journaled.ContainsAllParents(Child, [Parent]));
        Assert.False(journaled.ContainsAllParents(Parent, [Child]));

        journaled.RemoveObsoleteEdges([KeyValuePair.Create(Child, ImmutableArray.Create(Parent))]);

        Assert.Equal([Parent], Assert.Single(journaled.Snapshot!.Value).Parents);
    }

    [Fact]
    public void The_journal_has_no_graph_until_a_complete_one_is_stored()
    {
        journaled.Add(new ParentsNoted(Child, [Parent]));

        Assert.Null(journaled.Snapshot);
        Assert.False(journaled.ContainsAllParents(Child, [Parent]));
    }

    [Fact]
    public void A_snapshot_is_due_after_many_dependency_changes()
    {
        journaled.Recover([]);
        for (var i = 0; i < 1000; i++)
            journaled.Add(new ParentsNoted(JobId.Parse($"j{i}"), [Parent]));
        Assert.True(journaled.IsSnapshotDue);

        journaled.RemoveObsoleteEdges([]);

        Assert.False(journaled.IsSnapshotDue);
    }

    private void CompleteRecovery()
    {
        journaled.Recover([]);
        dependencies.BeginTerm();
        dependencies.HandlePartitionUp(Up(0), 1);
    }

    private static PartitionUp Up(int partition) => new(partition);

    private static PartitionUp Up(int partition, JobId job, params ImmutableArray<JobId> parents) =>
        new(partition) { ParentsByJob = ImmutableDictionary<JobId, ImmutableArray<JobId>>.Empty.Add(job, parents) };
}
