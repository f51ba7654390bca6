using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;

namespace Dcron.Api.Tests.Dkron;

public sealed class DkronParentsSpec : DkronSpec
{
    [Fact]
    public async Task A_parent_cannot_be_deleted_until_its_children_are_moved_or_deleted()
    {
        await CreateAsync(MinimalJob);
        await CreateAsync(MinimalJob.Replace("backup", "other", StringComparison.Ordinal));
        var child = MinimalJob.Replace(
            "\"name\":\"backup\",\"schedule\":\"0 0 3 * * *\"",
            "\"name\":\"child\",\"schedule\":\"\",\"parent_job\":\"backup\"",
            StringComparison.Ordinal
        );
        await CreateAsync(child);

        Assert.Equal(
            """["child"]""",
            (await GetAsync("/v1/jobs/backup")).Json.GetProperty("dependent_jobs").GetRawText()
        );
        Assert.Equal(
            (404, ""),
            (
                (await SendAsync(HttpMethod.Delete, "/v1/jobs/backup")).Status,
                (await SendAsync(HttpMethod.Delete, "/v1/jobs/backup")).Text
            )
        );

        await CreateAsync(child.Replace("\"backup\"", "\"other\"", StringComparison.Ordinal));
        Assert.Equal("null", (await GetAsync("/v1/jobs/backup")).Json.GetProperty("dependent_jobs").GetRawText());
        Assert.Equal(
            """["child"]""",
            (await GetAsync("/v1/jobs/other")).Json.GetProperty("dependent_jobs").GetRawText()
        );

        Assert.Equal(200, (await SendAsync(HttpMethod.Delete, "/v1/jobs/child")).Status);
        Assert.Equal(200, (await SendAsync(HttpMethod.Delete, "/v1/jobs/other")).Status);
    }

    [Fact]
    public async Task Deleting_a_child_preserves_a_concurrent_edit_of_its_parent()
    {
        await CreateAsync(
            MinimalJob.Replace("{\"name\"", "{\"dependent_jobs\":[\"child\"],\"name\"", StringComparison.Ordinal)
        );
        await CreateAsync(
            """{"name":"child","parent_job":"backup","executor":"shell","executor_config":{"command":"x"}}"""
        );
        EditDescriptionConcurrently("backup", "by somebody else");
        await SendAsync(HttpMethod.Delete, "/v1/jobs/child");

        Assert.Equal(("null", "by somebody else"), (await GetDependentsAsync(), DescriptionOf("backup")));
    }

    [Fact]
    public async Task Starts_a_child_after_its_parent_and_shows_it_without_a_next_time()
    {
        await CreateAsync(MinimalJob);
        var answer = await PostAsync(
            "/v1/jobs",
            """{"name":"child","schedule":"0 0 4 * * *","parent_job":"backup","executor":"shell","executor_config":{"command":"x"}}"""
        );

        Assert.Equal("0001-01-01T00:00:00Z", answer.Json.GetProperty("next").GetString());
        Assert.Equal("0 0 4 * * *", answer.Json.GetProperty("schedule").GetString());
        Assert.False(answer.Headers.Contains("X-Dcron-Note"));
        Assert.Equal("backup", (await GetAsync("/v1/jobs/child")).Json.GetProperty("parent_job").GetString());
        var after = Assert.IsType<AfterSchedule>(
            (await Client.FindJobAsync(JobId.Parse("child"), default))!.Definition.Schedule
        );
        Assert.Equal("after backup", after.Text);
    }

    [Fact]
    public async Task Preserves_dependencies_that_Dkron_cannot_express()
    {
        await CreateAsync(MinimalJob);
        var after = new AfterSchedule([JobId.Parse("backup"), JobId.Parse("other")], AfterOn.Done, AfterJoin.Any);
        await CreateAsync(MinimalJob.Replace("\"backup\"", "\"child\"", StringComparison.Ordinal));
        var child = (await Client.FindJobAsync(JobId.Parse("child"), default))!;
        Client.SetJob(child with { Definition = child.Definition with { Schedule = after } });

        var shown = (await GetAsync("/v1/jobs/child")).Json;
        Assert.Equal(
            ("", "after backup, other (done, any)"),
            (shown.GetProperty("parent_job").GetString(), shown.GetProperty("schedule").GetString())
        );
        await CreateAsync(shown.GetRawText());

        Assert.Equal(after, (await Client.FindJobAsync(JobId.Parse("child"), default))!.Definition.Schedule);
    }

    [Fact]
    public async Task Returns_400_for_a_dependency_cycle()
    {
        Client.Reply = new JobReply.Refused("after: 'a' would run after itself: a -> b -> a");

        var answer = await PostAsync("/v1/jobs", MinimalJob);

        Assert.Equal(400, answer.Status);
        Assert.Contains("a -> b -> a", answer.Text, StringComparison.Ordinal);
    }

    // Each note is a response header, and clients limit the number of headers.
    [Fact]
    public async Task Summarizes_the_notes_for_a_long_list_of_children()
    {
        var children = string.Join(',', Enumerable.Range(1, 500).Select(i => $"\"child-{i}\""));
        var answer = await PostAsync(
            "/v1/jobs",
            MinimalJob.Replace("{\"name\"", $"{{\"dependent_jobs\":[{children}],\"name\"", StringComparison.Ordinal)
        );

        Assert.InRange(answer.Headers.GetValues("X-Dcron-Note").Count(), 1, 20);
        Assert.Contains(
            "and so do 495 more",
            string.Join(' ', answer.Headers.GetValues("X-Dcron-Note")),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Preserves_the_order_of_dependent_jobs_and_warns_that_they_need_the_parent_job_field()
    {
        var answer = await PostAsync(
            "/v1/jobs",
            MinimalJob.Replace("{\"name\"", "{\"dependent_jobs\":[\"x\",\"b\"],\"name\"", StringComparison.Ordinal)
        );
        Assert.Contains(
            "dependent_jobs: x runs after this job once it names it",
            string.Join(' ', answer.Headers.GetValues("X-Dcron-Note")),
            StringComparison.Ordinal
        );

        foreach (var name in new[] { "a", "b", "x" })
            await CreateAsync(
                $$$"""{"name":"{{{name}}}","parent_job":"backup","executor":"shell","executor_config":{"command":"x"}}"""
            );
        Assert.Equal("""["x","b","a"]""", await GetDependentsAsync());

        await SendAsync(HttpMethod.Delete, "/v1/jobs/x");
        await CreateAsync("""{"name":"b","schedule":"@daily","executor":"shell","executor_config":{"command":"x"}}""");
        Assert.Equal("""["a"]""", await GetDependentsAsync());
    }

    private async Task<string> GetDependentsAsync() =>
        (await GetAsync("/v1/jobs/backup")).Json.GetProperty("dependent_jobs").GetRawText();
}
