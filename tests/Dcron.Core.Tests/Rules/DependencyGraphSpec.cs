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

        Assert.Equal(Ids("b", "c"), graph.Dependents[JobId.Of("a")]);
        Save("c");
        Assert.Equal(Ids("b"), graph.Dependents[JobId.Of("a")]);
        Assert.DoesNotContain(JobId.Of("b"), graph.Dependents.Keys);
    }

    [Fact]
    public void Finds_the_cycle_that_a_save_would_create()
    {
        Save("b", "a");
        Save("c", "x", "b");

        Assert.Equal(Ids("a", "b", "c", "a"), graph.FindCycle(JobId.Of("a"), Ids("y", "c"))!.Value);
        Assert.Equal(Ids("a", "a"), graph.FindCycle(JobId.Of("a"), Ids("a"))!.Value);
        Assert.Null(graph.FindCycle(JobId.Of("a"), Ids("x", "y")));
    }

    [Fact]
    public void Includes_reserved_dependencies_that_are_not_yet_saved()
    {
        var reservation = graph.Reserve(JobId.Of("b"), Ids("a"));

        Assert.NotNull(graph.FindCycle(JobId.Of("a"), Ids("b")));
        Assert.Equal(Ids("b"), graph.Dependents[JobId.Of("a")]);
        graph.Commit(JobId.Of("b"), reservation, []);
        Assert.Null(graph.FindCycle(JobId.Of("a"), Ids("b")));
    }

    [Fact]
    public void Keeps_old_and_new_upstream_jobs_until_the_save_completes()
    {
        Save("b", "a");
        var first = graph.Reserve(JobId.Of("b"), Ids("x"));
        var second = graph.Reserve(JobId.Of("b"), Ids("y"));

        Assert.Equal(Ids("a", "x", "y"), graph.Dependents.Keys.Order());
        Assert.Equal(Ids("a", "x", "y"), Assert.Single(graph.Parents).Value.Order());
        graph.Commit(JobId.Of("b"), first, Ids("x"));
        Assert.Equal(Ids("x", "y"), graph.Dependents.Keys.Order());
        graph.Commit(JobId.Of("b"), second, Ids("y"));
        Assert.Equal(Ids("y"), graph.Dependents.Keys.Order());
    }

    [Fact]
    public void Replaces_the_dependencies_of_one_partitions_jobs_only()
    {
        Save("b1", "a");
        Save("b2", "a");
        Save("c", "a");

        graph.CommitPartition(job => job.Value.StartsWith('b'), [KeyValuePair.Create(JobId.Of("b2"), Ids("x"))]);

        Assert.Equal(Ids("c"), graph.Dependents[JobId.Of("a")]);
        Assert.Equal(Ids("b2"), graph.Dependents[JobId.Of("x")]);
    }

    private void Save(string job, params string[] parents) => graph.Commit(JobId.Of(job), 0, Ids(parents));

    private static ImmutableArray<JobId> Ids(params string[] names) => [.. names.Select(JobId.Of)];
}
