using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Api.Tests;

public sealed class JobsApiSpec : ApiSpec
{
    private static readonly JobId Job = JobId.Parse("backup");

    [Fact]
    public async Task Creates_a_job_and_returns_its_location()
    {
        var answer = await Host.PutJobAsync("backup", Backup);

        Assert.Equal(201, answer.Status);
        Assert.Equal("application/json", answer.ContentType);
        Assert.Equal("/api/jobs/backup", answer.Headers.Location!.OriginalString);
        Assert.Equal("created", answer.Json.GetProperty("change").GetString());
        Assert.Equal(1, answer.Json.GetProperty("revision").GetInt64());
        Assert.False(answer.Json.TryGetProperty("unreached", out _));
        Assert.Equal("backup", Assert.IsType<JobCommand.Put>(Assert.Single(Client.Commands)).Definition.Name.Value);
    }

    [Fact]
    public async Task Reports_whether_a_put_changed_the_definition()
    {
        await Host.PutJobAsync("backup", Backup);

        var same = await Host.PutJobAsync("backup", Backup);
        var other = await Host.PutJobAsync("backup", Backup.Replace("0 3", "0 4"));

        Assert.Equal((200, "none"), (same.Status, same.Json.GetProperty("change").GetString()));
        Assert.Equal((200, "updated"), (other.Status, other.Json.GetProperty("change").GetString()));
        Assert.Null(other.Headers.Location);
        Assert.Equal(2, other.Json.GetProperty("revision").GetInt64());
    }

    [Fact]
    public async Task Put_pause_and_delete_responses_list_the_nodes_that_did_not_confirm_the_change()
    {
        Client.Unreached = ["b"];

        var put = await Host.PutJobAsync("backup", Backup);
        var pause = await Host.SendAsync(HttpMethod.Post, "/api/jobs/backup/pause");
        var delete = await Host.SendAsync(HttpMethod.Delete, "/api/jobs/backup");

        foreach (var answer in new[] { put, pause, delete })
            Assert.Equal("b", answer.Json.GetProperty("unreached")[0].GetString());
    }

    [Fact]
    public async Task Shows_the_definition_and_state_of_a_job()
    {
        var execution = ExecutionId.Scheduled(Job, FakeClient.Now);
        var attempt = new AttemptView(
            new AttemptId(execution, "a", 1),
            AttemptState.Running,
            FakeClient.Now,
            FakeClient.Now.AddMilliseconds(1),
            Result: null
        );
        await Host.PutJobAsync("backup", Backup);
        var view = (await Client.FindJobAsync(Job, CancellationToken.None))!;
        Client.SetJob(
            view with
            {
                OpenExecutions = [new ExecutionView(execution, Trigger.CatchUp, 1, [attempt])],
                LastOutcomes =
                [
                    new LastOutcome(
                        ExecutionId.Scheduled(Job, FakeClient.Now.AddDays(-1)),
                        Outcome.Failed,
                        "Exit code 3",
                        FakeClient.Now.AddDays(-1).AddSeconds(2)
                    ),
                ],
                RecentOutcomes = RecentOutcomes.FromOutcomes([Outcome.Failed, Outcome.Succeeded]),
            }
        );

        var answer = await Host.GetAsync("/api/jobs/backup");

        Assert.Equal(200, answer.Status);
        Assert.Equal(
            """
            {"name":"backup","schedule":"0 3 * * *","work":{"kind":"shell","command":"backup.sh"},"revision":1,"createdAt":"2026-11-24T07:00:00Z","updatedAt":"2026-11-24T07:00:00Z","state":"running","paused":null,"next":["2026-11-25T03:00:00Z"],
            "open":[{"id":"backup.20261124T070000Z","due":"2026-11-24T07:00:00Z","trigger":"catch-up","attempts":[{"node":"a","number":1,"state":"running","startAt":"2026-11-24T07:00:00Z","startedAt":"2026-11-24T07:00:00.001Z","finishedAt":null,"outcome":null,"exitCode":null,"reason":""}]}],
            "last":[{"executionId":"backup.20261123T070000Z","outcome":"Failed","reason":"Exit code 3","at":"2026-11-23T07:00:02Z"}],"recent":["Failed","Succeeded"]}
            """.ReplaceLineEndings(""),
            answer.Text
        );
    }

    [Fact]
    public async Task Reports_a_scheduled_job_as_active_and_a_manual_job_as_idle()
    {
        await Host.PutJobAsync("backup", Backup);
        await Host.PutJobAsync("by-hand", Backup.Replace("0 3 * * *", "@manually"));

        Assert.Equal("active", (await Host.GetAsync("/api/jobs/backup")).Json.GetProperty("state").GetString());
        Assert.Equal("idle", (await Host.GetAsync("/api/jobs/by-hand")).Json.GetProperty("state").GetString());
    }

    [Fact]
    public async Task Pauses_with_a_reason_and_resumes()
    {
        await Host.PutJobAsync("backup", Backup);

        var paused = await Host.SendAsync(
            HttpMethod.Post,
            "/api/jobs/backup/pause",
            """{"reason": "disk is replaced"}"""
        );
        var resumed = await Host.SendAsync(HttpMethod.Post, "/api/jobs/backup/resume");

        Assert.Equal((200, "paused"), (paused.Status, paused.Json.GetProperty("state").GetString()));
        Assert.Equal("disk is replaced", paused.Json.GetProperty("paused").GetProperty("reason").GetString());
        Assert.Equal("2026-11-24T07:00:00Z", paused.Json.GetProperty("paused").GetProperty("at").GetString());
        Assert.Equal((200, "active"), (resumed.Status, resumed.Json.GetProperty("state").GetString()));
        Assert.Equal(
            ("updated", "updated"),
            (paused.Json.GetProperty("change").GetString(), resumed.Json.GetProperty("change").GetString())
        );
        Assert.Equal(System.Text.Json.JsonValueKind.Null, resumed.Json.GetProperty("paused").ValueKind);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("{}")]
    [InlineData("""{"reason": null}""")]
    public async Task Pauses_without_a_reason(string? body)
    {
        await Host.PutJobAsync("backup", Backup);

        var answer = await Host.SendAsync(HttpMethod.Post, "/api/jobs/backup/pause", body);

        Assert.Equal(200, answer.Status);
        Assert.Equal("", Assert.IsType<JobCommand.Pause>(Client.Commands.Last()).Reason);
    }

    [Fact]
    public async Task Runs_a_job_and_returns_the_execution_id()
    {
        await Host.PutJobAsync("backup", Backup);

        var answer = await Host.SendAsync(HttpMethod.Post, "/api/jobs/backup/run");

        Assert.Equal(202, answer.Status);
        var id = answer.Json.GetProperty("executionId").GetString()!;
        Assert.Matches("^backup\\.20261124T070000Z\\.m[0-9a-f]{8}$", id);
        Assert.Equal("/api/executions/" + id, answer.Headers.Location!.OriginalString);
    }

    [Fact]
    public async Task Returns_409_with_the_reason_when_a_run_is_rejected()
    {
        Client.Reply = new JobReply.Refused("The job is being revoked.");

        var answer = await Host.SendAsync(HttpMethod.Post, "/api/jobs/backup/run");

        Assert.Equal("The job is being revoked.", answer.AssertProblem(409, "refused"));
    }

    [Fact]
    public async Task Warns_that_a_run_may_have_started_when_no_scheduler_responds()
    {
        Client.Fault = new SchedulerUnavailableException("No scheduler answered within 10 s.");

        var answer = await Host.SendAsync(HttpMethod.Post, "/api/jobs/backup/run");

        Assert.Contains("/api/jobs/backup/executions", answer.AssertProblem(503, "scheduler-unavailable"));
        Assert.Null(answer.Headers.RetryAfter);
    }

    [Fact]
    public async Task Deletes_a_job()
    {
        await Host.PutJobAsync("backup", Backup);

        var answer = await Host.SendAsync(HttpMethod.Delete, "/api/jobs/backup");

        Assert.Equal(200, answer.Status);
        Assert.Equal("""{"deleted":"backup","unreached":[]}""", answer.Text);
        (await Host.GetAsync("/api/jobs/backup")).AssertProblem(404, "job-not-found");
    }

    [Theory]
    [InlineData("GET", "")]
    [InlineData("DELETE", "")]
    [InlineData("POST", "/run")]
    [InlineData("POST", "/pause")]
    [InlineData("POST", "/resume")]
    [InlineData("GET", "/executions")]
    [InlineData("GET", "/accounting")]
    public async Task Returns_404_for_an_unknown_job(string method, string path)
    {
        var answer = await Host.SendAsync(HttpMethod.Parse(method), "/api/jobs/nothing" + path);

        Assert.Contains("'nothing'", answer.AssertProblem(404, "job-not-found"));
    }

    [Fact]
    public async Task Returns_404_when_the_job_is_deleted_right_after_the_put()
    {
        Client.Reply = new JobReply.Accepted(JobChange.Created, 1, []);

        var answer = await Host.PutJobAsync("backup", Backup);

        Assert.Contains("has since been deleted", answer.AssertProblem(404, "job-not-found"));
    }

    [Fact]
    public async Task Lists_jobs_page_by_page_in_order_of_name()
    {
        foreach (var name in new[] { "c", "a", "e", "b", "d" })
            await Host.PutJobAsync(name, Backup);

        var names = new List<string>();
        var pages = 0;
        for (string? cursor = ""; cursor is not null; pages++)
        {
            var page = await Host.GetAsync("/api/jobs?limit=2" + (cursor.Length > 0 ? "&cursor=" + cursor : ""));
            Assert.Equal(200, page.Status);
            names.AddRange(
                page.Json.GetProperty("items").EnumerateArray().Select(j => j.GetProperty("name").GetString()!)
            );
            cursor = page.Json.GetProperty("next").GetString();
        }

        Assert.Equal(["a", "b", "c", "d", "e"], names);
        Assert.Equal(3, pages);
    }

    [Fact]
    public async Task The_page_size_defaults_to_100_and_can_be_raised_to_1000()
    {
        var definition = (await CreateAsync()).Definition;
        foreach (var i in Enumerable.Range(0, 1100))
            Client.SetJob(
                new JobView(
                    definition with
                    {
                        Name = JobId.Parse($"job-{i:0000}"),
                    },
                    1,
                    FakeClient.Now,
                    FakeClient.Now,
                    null,
                    FakeClient.Now,
                    [],
                    [],
                    []
                )
            );

        Assert.Equal(100, (await Host.GetAsync("/api/jobs")).Json.GetProperty("items").GetArrayLength());
        Assert.Equal(1000, (await Host.GetAsync("/api/jobs?limit=1000")).Json.GetProperty("items").GetArrayLength());
    }

    [Fact]
    public async Task Returns_an_empty_page_when_there_are_no_jobs()
    {
        var answer = await Host.GetAsync("/api/jobs");

        Assert.Equal("""{"total":0,"items":[],"next":null}""", answer.Text);
    }

    [Fact]
    public async Task Supports_non_ASCII_job_names_in_escaped_paths()
    {
        var created = await Host.PutJobAsync(Uri.EscapeDataString("über-größe"), Backup);

        Assert.Equal(201, created.Status);
        Assert.Equal("/api/jobs/%C3%BCber-gr%C3%B6%C3%9Fe", created.Headers.Location!.OriginalString);
        Assert.Equal(
            "über-größe",
            (await Host.GetAsync(created.Headers.Location.OriginalString)).Json.GetProperty("name").GetString()
        );
    }

    private async Task<JobView> CreateAsync()
    {
        await Host.PutJobAsync("backup", Backup);
        return (await Client.FindJobAsync(Job, CancellationToken.None))!;
    }
}
