using CsCheck;
using Dcron.Actors.Projection;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Projection.SampleJobViews;

namespace Dcron.Actors.Tests.Projection;

public sealed class JobReadModelSpec
{
    private static readonly JobReadModel SampleModel = CreateReadModel(
        Job("alpha", "pg_dump --all | gzip", "Nightly BACKUP", ("team", "pay"))
            .WithNextDueIn(30)
            .WithLastOutcome(Outcome.Failed, 5),
        Job("bravo", null, "", ("team", "web"))
            .WithNextDueIn(10)
            .WithLastOutcome(Outcome.Succeeded, 1)
            .WithAttemptOn("n1", AttemptState.Running),
        Job("charlie").WithNextDueIn(20).Paused().WithAttemptOn("n2", AttemptState.Running),
        Job("delta", "backup.sh").WithLastOutcome(Outcome.Succeeded, 9),
        Job("echo").WithNextDueIn(20).WithAttemptOn("n2", AttemptState.Armed)
    );

    [Theory]
    [InlineData("backup", "alpha delta")]
    [InlineData("BACKUP gzip", "alpha")]
    [InlineData("web", "bravo")]
    [InlineData("team=PAY", "alpha")]
    [InlineData("harl", "charlie")]
    [InlineData("  ", "alpha bravo charlie delta echo")]
    [InlineData("nothing has this", "")]
    public void Text_search_matches_jobs_that_contain_all_words(string text, string expected) =>
        Assert.Equal(expected, SelectNames(JobQuery.All with { SearchText = text }));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Search_text_follows_an_edit_whether_or_not_it_was_built_before(bool wasBuilt)
    {
        var before = JobRow.Create(Job("alpha", "backup.sh"));
        if (wasBuilt)
            Assert.Contains("backup.sh", before.SearchText, StringComparison.Ordinal);

        var edited = JobRow.Create(Job("alpha", "restore.sh") with { Revision = before.Job.Revision + 1 }, before);
        var text = edited.SearchText;

        Assert.Contains("restore.sh", text, StringComparison.Ordinal);
        Assert.Same(text, JobRow.Create(edited.Job.WithNextDueIn(30), edited).SearchText);
    }

    [Fact]
    public void Filters_by_label_state_outcome_and_node()
    {
        Assert.Equal("alpha", SelectNames(JobQuery.All with { Label = new JobLabel("team", "pay") }));
        Assert.Equal("charlie", SelectNames(JobQuery.All with { State = "paused" }));
        Assert.Equal("bravo", SelectNames(JobQuery.All with { State = "running" }));
        Assert.Equal("bravo delta", SelectNames(JobQuery.All with { LastOutcome = "succeeded" }));
        Assert.Equal("charlie echo", SelectNames(JobQuery.All with { Node = "n2" }));
        Assert.Equal("", SelectNames(JobQuery.All with { Node = "n2", State = "running" }));
        Assert.Equal("", SelectNames(JobQuery.All with { State = "asleep" }));
        Assert.Equal("", SelectNames(JobQuery.All with { LastOutcome = "splendid" }));
    }

    [Theory]
    [InlineData(JobSort.Name, false, "alpha bravo charlie delta echo")]
    [InlineData(JobSort.Name, true, "echo delta charlie bravo alpha")]
    [InlineData(JobSort.Next, false, "bravo charlie echo alpha delta")]
    [InlineData(JobSort.Next, true, "alpha charlie echo bravo delta")]
    [InlineData(JobSort.Last, true, "bravo alpha delta charlie echo")]
    [InlineData(JobSort.Last, false, "delta alpha bravo charlie echo")]
    [InlineData(JobSort.State, false, "bravo alpha echo charlie delta")]
    public void Sorts_by_key_then_name_with_missing_times_last(JobSort sort, bool descending, string expected) =>
        Assert.Equal(expected, SelectNames(JobQuery.All with { Sort = sort, Descending = descending }));

    [Fact]
    public void Running_jobs_include_paused_jobs_with_a_running_attempt() =>
        Assert.Equal("bravo charlie", Names(SampleModel.RunningJobs));

    [Fact]
    public void Finds_a_job_only_by_its_exact_name()
    {
        foreach (var job in SampleModel.Jobs)
            Assert.Same(job, SampleModel.Find(job.Definition.Name));
        foreach (var name in (string[])["a", "bravo-2", "zulu"])
            Assert.Null(SampleModel.Find(JobId.Parse(name)));
    }

    [Fact]
    public void Paging_by_offset_or_by_cursor_returns_the_whole_list() =>
        Gen.Select(Gen.Int[0, 30], Gen.Int[0, 3], Gen.Bool, Gen.Int[1, 7], Gen.Int[0, 3])
            .Seeded()
            .Sample(
                (count, sort, descending, limit, distinct) =>
                {
                    var readModel = CreateReadModel([
                        .. Enumerable
                            .Range(0, count)
                            .Select(i =>
                                distinct == 0
                                    ? Job($"j{i}")
                                    : Job($"j{i}")
                                        .WithNextDueIn(i % distinct)
                                        .WithLastOutcome(Outcome.Failed, i / distinct)
                            ),
                    ]);
                    var query = JobQuery.All with { Sort = (JobSort)sort, Descending = descending };
                    var whole = Names(readModel.SelectPage(query, 0, 100).Items);

                    var byOffset = new List<JobView>();
                    var byPlace = new List<JobView>();
                    for (var offset = 0; offset < count; offset += limit)
                        byOffset.AddRange(readModel.SelectPage(query, offset, limit).Items);
                    for (JobListCursor? place = null; place is not null || byPlace.Count == 0; )
                    {
                        var part = readModel.SelectPage(query, place, limit);
                        Assert.Equal(count, part.Total);
                        byPlace.AddRange(part.Items);
                        if ((place = part.NextCursor) is null)
                            break;
                    }

                    Assert.Equal(whole, Names(byOffset));
                    Assert.Equal(whole, Names(byPlace));
                }
            );

    [Theory]
    [InlineData(false, "charlie delta")]
    [InlineData(true, "alpha")]
    public void Paging_continues_after_the_cursors_job_is_deleted(bool descending, string expected)
    {
        var place = new JobListCursor(0, JobId.Parse("bravo"));
        var left = CreateReadModel(Job("alpha"), Job("charlie"), Job("delta"));
        Assert.Equal(expected, Names(left.SelectPage(JobQuery.All with { Descending = descending }, place, 10).Items));
    }

    private static JobReadModel CreateReadModel(params JobView[] jobs) =>
        JobReadModel.Create(jobs.Reverse(), 1, complete: true, staleSince: null);

    private static string SelectNames(JobQuery query)
    {
        var selection = SampleModel.SelectPage(query, 0, 100);
        Assert.Equal(selection.Total, selection.Items.Count);
        return Names(selection.Items);
    }
}
