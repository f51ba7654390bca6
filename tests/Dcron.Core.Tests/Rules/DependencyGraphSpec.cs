using System.Collections.Immutable;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Core.Tests.Rules;

public sealed class DependencyGraphSpec
{
    private readonly DependencyGraph graph = new();

    [Fact]
    public void Tracks_the_dependents_of_each_job()
    {
        Save("c", "a", "b");
        Save("b", "a");

        Assert.Equal(Ids("b", "c"), graph.DependentsByJob[JobId.Parse("a")]);
        Save("c");
        Assert.Equal(Ids("b"), graph.DependentsByJob[JobId.Parse("a")]);
        Assert.DoesNotContain(JobId.Parse("b"), graph.DependentsByJob.Keys);
    }

    [Fact]
    public void Finds_the_cycle_that_a_save_would_create()
    {
        Save("b", "a");
        Save("c", "x", "b");

        Assert.Equal(Ids("a", "b", "c", "a"), graph.FindCycle(JobId.Parse("a"), Ids("y", "c"))!.Value);
        Assert.Equal(Ids("a", "a"), graph.FindCycle(JobId.Parse("a"), Ids("a"))!.Value);
        Assert.Null(graph.FindCycle(JobId.Parse("a"), Ids("x", "y")));
    }

    [Fact]
    public void The_graph_includes_dependencies_whose_save_is_still_in_progress()
    {
        var reservation = graph.ReserveDependencies(JobId.Parse("b"), Ids("a"));

        Assert.NotNull(graph.FindCycle(JobId.Parse("a"), Ids("b")));
        Assert.Equal(Ids("b"), graph.DependentsByJob[JobId.Parse("a")]);
        graph.CommitDependencies(JobId.Parse("b"), reservation, []);
        Assert.Null(graph.FindCycle(JobId.Parse("a"), Ids("b")));
    }

    [Fact]
    public void Keeps_old_and_new_upstream_jobs_until_the_save_completes()
    {
        Save("b", "a");
        var first = graph.ReserveDependencies(JobId.Parse("b"), Ids("x"));
        var second = graph.ReserveDependencies(JobId.Parse("b"), Ids("y"));

        Assert.Equal(Ids("a", "x", "y"), graph.DependentsByJob.Keys.Order());
        Assert.Equal(Ids("a", "x", "y"), Assert.Single(graph.ParentsByJob).Value.Order());
        graph.CommitDependencies(JobId.Parse("b"), first, Ids("x"));
        Assert.Equal(Ids("x", "y"), graph.DependentsByJob.Keys.Order());
        graph.CommitDependencies(JobId.Parse("b"), second, Ids("y"));
        Assert.Equal(Ids("y"), graph.DependentsByJob.Keys.Order());
    }

    [Fact]
    public void Replaces_the_dependencies_of_one_partitions_jobs_only()
    {
        Save("b1", "a");
        Save("b2", "a");
        Save("c", "a");

        graph.ReplacePartitionDependencies(
            job => job.Value.StartsWith('b'),
            [KeyValuePair.Create(JobId.Parse("b2"), Ids("x"))]
        );

        Assert.Equal(Ids("c"), graph.DependentsByJob[JobId.Parse("a")]);
        Assert.Equal(Ids("b2"), graph.DependentsByJob[JobId.Parse("x")]);
    }

    private void Save(string job, params string[] parents) =>
        graph.CommitDependencies(JobId.Parse(job), 0, Ids(parents));

    private static ImmutableArray<JobId> Ids(params string[] names) => [.. names.Select(JobId.Parse)];
}
