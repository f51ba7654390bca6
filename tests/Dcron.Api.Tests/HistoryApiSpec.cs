using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Primitives;

namespace Dcron.Api.Tests;

public sealed class HistoryApiSpec : ApiSpec
{
    private static readonly DateTimeOffset Now = FakeClient.Now;

    [Fact]
    public async Task Lists_unfinished_executions_before_finished_ones_across_pages()
    {
        await CreateRunningJobAsync("backup", 3);
        await CreateRunningJobAsync("report", 1);
        for (var i = 0; i < 4; i++)
            StoreExecution("backup", Now.AddHours(-i), Outcome.Succeeded);
        StoreExecution("report", Now.AddMinutes(1), Outcome.Failed); // Its retry is still unfinished.

        var seen = new List<string>();
        string? cursor = null;
        do
        {
            var page = (
                await Host.GetAsync("/api/executions?limit=3" + (cursor is null ? "" : "&cursor=" + cursor))
            ).Json;
            Assert.InRange(page.GetProperty("items").GetArrayLength(), 1, 3);
            seen.AddRange(GetExecutionIds(page));
            cursor = page.GetProperty("next").GetString();
        } while (cursor is not null);

        Assert.Equal(
            [
                "backup.20261124T070300Z",
                "backup.20261124T070200Z",
                "backup.20261124T070100Z",
                "report.20261124T070100Z",
                "backup.20261124T070000Z",
                "backup.20261124T060000Z",
                "backup.20261124T050000Z",
                "backup.20261124T040000Z",
            ],
            seen
        );
    }

    [Fact]
    public async Task Filters_executions_by_open_or_ended_state()
    {
        await CreateRunningJobAsync("backup", 1);
        await CreateRunningJobAsync("report", 1);
        StoreExecution("backup", Now, Outcome.Succeeded);

        Assert.Equal(
            ["backup.20261124T070100Z", "report.20261124T070100Z"],
            GetExecutionIds((await Host.GetAsync("/api/executions?state=open")).Json)
        );
        Assert.Equal(
            ["report.20261124T070100Z"],
            GetExecutionIds(
                (
                    await Host.GetAsync(
                        "/api/executions?state=open&job=report&node=a&trigger=schedule&from=2026-11-24T07:01:00Z&to=2026-11-24T07:01:00Z"
                    )
                ).Json
            )
        );
        Assert.Empty(GetExecutionIds((await Host.GetAsync("/api/executions?state=open&node=b")).Json));
        Assert.Empty(
            GetExecutionIds((await Host.GetAsync("/api/executions?state=open&from=2026-11-24T07:02:00Z")).Json)
        );
        Assert.Equal(
            ["backup.20261124T070000Z"],
            GetExecutionIds((await Host.GetAsync("/api/executions?state=ended")).Json)
        );
    }

    [Fact]
    public async Task Lists_running_executions_of_a_deleted_job()
    {
        await CreateRunningJobAsync("backup", 1);
        Client.Projection.OrphanedExecutions = (
            await Client.FindJobAsync(JobId.Parse("backup"), CancellationToken.None)
        )!.OpenExecutions;
        Client.RemoveJob(JobId.Parse("backup"));

        Assert.Equal(
            ["backup.20261124T070100Z"],
            GetExecutionIds((await Host.GetAsync("/api/executions?state=open")).Json)
        );
        Assert.Equal(
            ["backup.20261124T070100Z"],
            GetExecutionIds((await Host.GetAsync("/api/executions?job=backup")).Json)
        );
        Assert.Empty(GetExecutionIds((await Host.GetAsync("/api/executions?job=report")).Json));
    }

    [Fact]
    public async Task Lists_a_just_started_execution_while_the_read_model_lags()
    {
        await CreateRunningJobAsync("backup", 1);
        Client.Projection.IsLagging = true;

        Assert.Equal(
            ["backup.20261124T070100Z"],
            GetExecutionIds((await Host.GetAsync("/api/executions?state=open")).Json)
        );
    }

    [Theory]
    [InlineData("state=ended")]
    [InlineData("outcome=Failed")]
    public async Task Rejects_an_open_execution_cursor_when_listing_only_finished_executions(string query)
    {
        await CreateRunningJobAsync("backup", 2);
        var cursor = (await Host.GetAsync("/api/executions?limit=1")).Json.GetProperty("next").GetString();

        (await Host.GetAsync($"/api/executions?{query}&cursor={cursor}")).AssertField("cursor", "invalid-query");
    }

    [Fact]
    public async Task Passes_every_filter_to_the_history_query()
    {
        await Host.GetAsync(
            "/api/executions?job=backup&node=a&outcome=failed&outcome=Lost&trigger=catch-up&from=2026-11-24T06:00:00Z&to=2026-11-24T07:00:00Z"
        );

        var asked = Client.LastQuery!;
        Assert.Equal([Outcome.Failed, Outcome.Lost], asked.Outcomes);
        Assert.Equal(
            new ExecutionQuery
            {
                Job = JobId.Parse("backup"),
                Node = "a",
                Trigger = Trigger.CatchUp,
                From = Now.AddHours(-1),
                To = Now,
            },
            asked with
            {
                Outcomes = new ExecutionQuery().Outcomes,
            }
        );
    }

    [Theory]
    [InlineData("outcome=broken", "outcome")]
    [InlineData("outcome=1", "outcome")]
    [InlineData("outcome=Failed&state=open", "outcome")]
    [InlineData("state=running", "state")]
    [InlineData("trigger=", "trigger")]
    [InlineData("job=Backup", "job")]
    [InlineData("job=a&job=b", "job")]
    [InlineData("from=2026-11-24T07:00:01Z&to=2026-11-24T07:00:00Z", "from")]
    [InlineData("cursor=abc", "cursor")]
    [InlineData("outcomes=Failed", "outcomes")]
    public async Task Rejects_an_invalid_execution_query(string query, string field)
    {
        (await Host.GetAsync("/api/executions?" + query)).AssertField(field, "invalid-query");
        Assert.Null(Client.LastQuery);
    }

    [Fact]
    public async Task The_timeline_counts_past_outcomes_and_planned_runs()
    {
        await PutAsync("often", "*/10 * * * *");
        await PutAsync("paused", "* * * * *");
        await Host.SendAsync(HttpMethod.Post, "/api/jobs/paused/pause", "{}");
        Client.FillChart = chart =>
        {
            chart.Add(0, Outcome.Succeeded, 3, 12);
            chart.Add(0, Outcome.Failed, null, 1);
        };

        var answer = await Host.GetAsync("/api/timeline?from=2026-11-24T06:00:00Z&to=2026-11-24T09:00:00Z&step=1h");

        Assert.Equal(
            """
            {"step":"1h","jobsLeftOut":0,"items":[{"from":"2026-11-24T06:00:00Z","outcomes":{"Succeeded":12,"Failed":1},"late":{"median":"3ms","p99":"3ms","worst":"3ms"},"planned":0},
            {"from":"2026-11-24T07:00:00Z","outcomes":{},"late":null,"planned":5},
            {"from":"2026-11-24T08:00:00Z","outcomes":{},"late":null,"planned":6}],"next":null}
            """.ReplaceLineEndings(""),
            answer.Text
        );
    }

    [Fact]
    public async Task The_timeline_applies_calendars_and_the_job_filter_to_planned_runs()
    {
        await Host.SendAsync(HttpMethod.Put, "/api/calendars/holidays", """{"dates": ["2026-11-24"]}""");
        await Host.PutJobAsync(
            "excluded",
            """{"schedule": "@hourly", "work": {"kind": "shell", "command": "true"}, "calendars": ["holidays"]}"""
        );
        await PutAsync("hourly", "@hourly");

        Assert.Equal([1, 1], await PlannedAsync(""));
        Assert.Equal([0, 0], await PlannedAsync("&job=excluded"));
        Assert.Equal([0, 0], await PlannedAsync("&job=nobody"));

        async Task<IEnumerable<int>> PlannedAsync(string more) =>
            (await Host.GetAsync("/api/timeline?step=1h&from=2026-11-24T08:00:00Z&to=2026-11-24T10:00:00Z" + more))
                .Json.GetProperty("items")
                .EnumerateArray()
                .Select(s => s.GetProperty("planned").GetInt32());
    }

    [Fact]
    public async Task The_timeline_defaults_to_12_hours_before_and_after_now()
    {
        var items = (await Host.GetAsync("/api/timeline")).Json.GetProperty("items");

        Assert.Equal(96, items.GetArrayLength());
        Assert.Equal("2026-11-23T19:00:00Z", items[0].GetProperty("from").GetString());
    }

    [Theory]
    [InlineData("step=0s", "step")]
    [InlineData("step=1500ms", "step")]
    [InlineData("step=soon", "step")]
    [InlineData("step=1s", "step")]
    [InlineData("step=3000000d&from=2026-11-24T07:00:00Z", "step")]
    [InlineData("from=2026-11-24T07:00:00Z&to=2026-11-24T07:00:00Z", "from")]
    [InlineData("job=", "job")]
    [InlineData("until=2026-11-24T07:00:00Z", "until")]
    public async Task Rejects_an_invalid_timeline_query(string query, string field) =>
        (await Host.GetAsync("/api/timeline?" + query)).AssertField(field, "invalid-query");

    [Fact]
    public async Task Returns_503_when_the_history_does_not_respond()
    {
        Client.Fault = new SchedulerUnavailableException("The history did not answer");

        Assert.Contains(
            "history",
            (await Host.GetAsync("/api/executions?state=ended")).AssertProblem(503, "scheduler-unavailable")
        );
        Assert.Contains("history", (await Host.GetAsync("/api/timeline")).AssertProblem(503, "scheduler-unavailable"));
    }

    private static IEnumerable<string> GetExecutionIds(JsonElement page) =>
        page.GetProperty("items").EnumerateArray().Select(e => e.GetProperty("id").GetString()!);

    private Task PutAsync(string job, string schedule) =>
        Host.PutJobAsync(job, Backup.Replace("0 3 * * *", schedule, StringComparison.Ordinal));

    /// <summary>Creates the job with <c>count</c> running executions, due at one-minute intervals from now.</summary>
    private async Task CreateRunningJobAsync(string job, int count)
    {
        await PutAsync(job, "@manually");
        var name = JobId.Parse(job);
        var open = Enumerable
            .Range(1, count)
            .Select(i => ExecutionId.Scheduled(name, Now.AddMinutes(i)))
            .Select(id => new ExecutionView(
                id,
                Trigger.Schedule,
                1,
                [new AttemptView(new AttemptId(id, "a", 1), AttemptState.Running, id.Due, id.Due, null)]
            ));
        Client.SetJob((await Client.FindJobAsync(name, CancellationToken.None))! with { OpenExecutions = [.. open] });
    }

    private void StoreExecution(string job, DateTimeOffset due, Outcome outcome)
    {
        var id = ExecutionId.Scheduled(JobId.Parse(job), due);
        Client.Executions[id] = new ExecutionView(
            id,
            Trigger.Schedule,
            3,
            [
                new AttemptView(
                    new AttemptId(id, "a", 1),
                    AttemptState.Ended,
                    due,
                    due,
                    new AttemptResult(outcome, 0, "", due, due.AddSeconds(1))
                ),
            ]
        )
        {
            Outcome = outcome,
        };
    }
}
