using System.Text;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class DeletedJobsSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private static readonly TimeSpan Retention = TimeSpan.FromDays(12);

    private readonly DeletedJobs deleted = new(Retention);

    [Fact]
    public void Keeps_the_latest_deletion_of_each_name_sorted_by_name()
    {
        foreach (var (name, at) in new[] { ("b", 0), ("a", 1), ("b", 2) })
            deleted.Add(Job(name, at));

        var (jobs, more) = deleted.ListAfter(null, 10, Noon);

        Assert.Equal([("a", 1), ("b", 2)], jobs.Select(j => (j.Name.Value, (int)(j.DeletedAt - Noon).TotalMinutes)));
        Assert.False(more);
        Assert.Equal([JobId.Parse("b")], deleted.ListAfter(JobId.Parse("a"), 10, Noon).Jobs.Select(j => j.Name));
        Assert.Equal((1, true), (deleted.ListAfter(null, 1, Noon).Jobs.Length, deleted.ListAfter(null, 1, Noon).More));
    }

    [Fact]
    public void Drops_deleted_jobs_after_the_retention_period()
    {
        deleted.Add(Job("a", 0));
        var later = Noon + Retention;

        Assert.Equal(later, deleted.Find(JobId.Parse("a"), Noon)?.PurgeAt);
        Assert.NotNull(deleted.Find(JobId.Parse("a"), later));
        Assert.Null(deleted.Find(JobId.Parse("a"), later.AddSeconds(1)));
        Assert.Empty(deleted.Snapshot(later.AddSeconds(1)));
    }

    [Fact]
    public void A_disabled_trash_restores_nothing_but_knows_recent_deletion_times()
    {
        var (disabled, name, later) = (new DeletedJobs(TimeSpan.Zero), JobId.Parse("a"), Noon.AddMinutes(2));
        disabled.Add(Job("a", 0));
        disabled.Add(Job("b", 1));

        Assert.Null(disabled.Find(name, later));
        Assert.Empty(disabled.ListAfter(null, 10, later).Jobs);
        Assert.Equal(Noon, disabled.FindDeletionTime(name));
        Assert.Equal(2, disabled.Snapshot(later).Length);
        Assert.Empty(disabled.Snapshot(Noon.AddMinutes(5)));
    }

    [Fact]
    public void Evicts_the_oldest_jobs_above_the_size_limit()
    {
        const int size = DeletedJobs.MaxTotalBytes / 10;
        for (var i = 0; i < 100; i++)
            deleted.Add(Job($"j{i:00}", i, size));

        var kept = deleted.Snapshot(Noon);

        Assert.Equal(["j91", "j92", "j93", "j94", "j95", "j96", "j97", "j98", "j99"], kept.Select(j => j.Name.Value));
    }

    [Fact]
    public void A_team_that_fills_the_trash_evicts_only_its_own_jobs()
    {
        deleted.Add(Job("payroll", 0, team: "b"));
        for (var i = 1; i < 100; i++)
            deleted.Add(Job($"j{i}", i, DeletedJobs.MaxTotalBytes / 10));

        Assert.Equal(
            [true, false, true],
            new[] { "payroll", "j1", "j99" }.Select(name => deleted.Find(JobId.Parse(name), Noon) is not null)
        );
    }

    [Fact]
    public void Keeps_a_teams_deleted_job_when_other_teams_repeatedly_delete_jobs_of_the_same_name()
    {
        deleted.Add(Job("shared", 0, team: "b"));
        for (var i = 1; i <= 30; i++)
            deleted.Add(Job("shared", i, team: $"a{i}"));
        var recovered = new DeletedJobs(Retention);

        foreach (var job in deleted.Snapshot(Noon))
            recovered.Add(job);

        var found = recovered.Find(JobId.Parse("shared"), Noon)!;
        Assert.Equal((Noon.AddMinutes(30), Noon), (found.DeletedAt, found.Predecessors[^1].DeletedAt));
        Assert.InRange(found.Predecessors.Length, 1, 8);
        Assert.DoesNotContain(
            recovered
                .Find(JobId.Parse("shared"), Noon + Retention + TimeSpan.FromSeconds(1))!
                .FlattenWithPredecessors(),
            job => job.DeletedAt == Noon
        );
    }

    private static DeletedJob Job(string name, int minute, int size = 100, string team = "a")
    {
        var document = Encoding.UTF8.GetBytes($$"""{"labels": {"team": "{{team}}"} }""".PadRight(size));
        return new(JobId.Parse(name), Noon.AddMinutes(minute), null, [new EarlierDefinition(1, Noon, [.. document])]);
    }
}
