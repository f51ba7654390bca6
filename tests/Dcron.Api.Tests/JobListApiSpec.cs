using System.Text.Json;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Api.Tests;

public sealed class JobListApiSpec : ApiSpec
{
    [Theory]
    [InlineData("", "alpha bravo charlie delta")]
    [InlineData("?q=DUMP", "alpha charlie")]
    [InlineData("?q=dump%20nightly", "alpha")]
    [InlineData("?label=team=pay", "alpha bravo")]
    [InlineData("?state=running", "bravo")]
    [InlineData("?state=Paused", "charlie")]
    [InlineData("?outcome=failed", "bravo charlie")]
    [InlineData("?outcome=Failed&label=team%3Dpay", "bravo")]
    [InlineData("?node=n1", "bravo")]
    [InlineData("?sort=-name", "delta charlie bravo alpha")]
    [InlineData("?sort=next", "delta alpha bravo charlie")]
    [InlineData("?sort=-last", "charlie bravo alpha delta")]
    [InlineData("?sort=state", "bravo alpha delta charlie")]
    public async Task Filters_and_sorts_jobs_by_the_query(string query, string expected)
    {
        await CreateSampleJobsAsync();

        Assert.Equal(expected, await ListJobNamesAsync(query));
    }

    [Theory]
    [InlineData("")]
    [InlineData("&sort=-name")]
    [InlineData("&sort=next")]
    [InlineData("&sort=-last")]
    [InlineData("&sort=-state&q=a")]
    public async Task Paginates_in_every_sort_order_while_jobs_are_deleted(string query)
    {
        await CreateSampleJobsAsync();
        var expected = (await ListJobNamesAsync("?limit=100" + query)).Split(' ');

        var names = new List<string>();
        for (string? cursor = ""; cursor is not null; )
        {
            var page = (
                await Host.GetAsync("/api/jobs?limit=1" + query + (cursor.Length > 0 ? "&cursor=" + cursor : ""))
            ).Json;
            Assert.Equal(expected.Length - names.Count, page.GetProperty("total").GetInt32());
            names.Add(page.GetProperty("items")[0].GetProperty("name").GetString()!);
            // Delete each job after reading it, so the cursor points to a job that is gone.
            Client.RemoveJob(JobId.Parse(names[^1]));
            cursor = page.GetProperty("next").GetString();
        }

        Assert.Equal(expected, names);
    }

    [Theory]
    [InlineData("state=asleep", "state")]
    [InlineData("outcome=1", "outcome")]
    [InlineData("label=pay", "label")]
    [InlineData("sort=size", "sort")]
    [InlineData("sort=--name", "sort")]
    [InlineData("sort=", "sort")]
    [InlineData("colour=red", "colour")]
    [InlineData("q=a&q=b", "q")]
    [InlineData("cursor=AAAA", "cursor")]
    public async Task Rejects_an_invalid_query(string query, string field) =>
        (await Host.GetAsync("/api/jobs?" + query)).AssertField(field, "invalid-query");

    [Fact]
    public async Task Rejects_a_cursor_from_another_sort_order()
    {
        await CreateSampleJobsAsync();
        var cursor = (await Host.GetAsync("/api/jobs?limit=1&sort=next")).Json.GetProperty("next").GetString();

        (await Host.GetAsync("/api/jobs?limit=1&cursor=" + cursor)).AssertField("cursor", "invalid-query");
    }

    [Fact]
    public async Task Serves_stale_jobs_with_their_age_when_no_scheduler_responds()
    {
        await CreateSampleJobsAsync();
        Client.Fault = new SchedulerUnavailableException("No scheduler answered within 10 s.");
        Client.Projection.StaleSince = FakeClient.Now.AddSeconds(-41.5);

        foreach (var path in new[] { "/api/jobs", "/api/jobs/alpha", "/api/jobs:export" })
        {
            var answer = await Host.GetAsync(path);
            Assert.Equal(
                (200, "42"),
                (answer.Status, Assert.Single(answer.Headers.GetValues("X-Dcron-Stale-Seconds")))
            );
            Assert.Contains("alpha", answer.Text);
        }

        // An unknown job returns 503 instead of 404, because it may have been created since the read model went stale.
        (await Host.GetAsync("/api/jobs/zulu")).AssertProblem(503, "scheduler-unavailable");
    }

    [Fact]
    public async Task Serves_a_partial_list_only_on_request()
    {
        await CreateSampleJobsAsync();
        Assert.DoesNotContain("incomplete", (await Host.GetAsync("/api/jobs?partial=true")).Text);
        Client.Projection.IsPartial = true;

        var answer = JsonElement.Parse((await Host.GetAsync("/api/jobs?partial=true")).Text);

        Assert.True(answer.GetProperty("incomplete").GetBoolean());
        Assert.Equal(4, answer.GetProperty("items").GetArrayLength());
        (await Host.GetAsync("/api/jobs")).AssertProblem(503, "scheduler-unavailable");
        (await Host.GetAsync("/api/jobs:export")).AssertProblem(503, "scheduler-unavailable");
    }

    [Theory]
    [InlineData("job list", true, true)]
    [InlineData("job list", false, false)]
    [InlineData("job list -o json", true, false)]
    public async Task The_CLI_prints_a_partial_list_only_for_people(string command, bool isTerminal, bool isPrinted)
    {
        await CreateSampleJobsAsync();
        Client.Projection.IsPartial = true;

        var list = await CliRun.RunAsync(
            command.Split(' '),
            endpointVariable: Host.Http.BaseAddress!.ToString(),
            change: terminal => terminal with { OutIsTerminal = isTerminal }
        );

        Assert.Equal(isPrinted, list.Out.Contains("alpha", StringComparison.Ordinal));
        Assert.Contains("incomplete", list.Error, StringComparison.Ordinal);
        Assert.NotEqual(0, list.ExitCode);
    }

    [Fact]
    public async Task Fetches_a_single_job_from_the_scheduler_when_the_read_model_is_stale()
    {
        await CreateSampleJobsAsync();
        Client.Projection.StaleSince = FakeClient.Now.AddSeconds(-41.5);

        var answer = await Host.GetAsync("/api/jobs/alpha");

        Assert.Equal((200, false), (answer.Status, answer.Headers.Contains("X-Dcron-Stale-Seconds")));
    }

    [Fact]
    public async Task Falls_back_to_the_read_model_right_after_losing_the_scheduler()
    {
        await CreateSampleJobsAsync();
        Client.Fault = new SchedulerUnavailableException("No scheduler answered within 10 s.");

        var answer = await Host.GetAsync("/api/jobs/alpha");

        Assert.Equal(200, answer.Status);
        Assert.True(answer.Headers.Contains("X-Dcron-Stale-Seconds"));
    }

    private async Task CreateSampleJobsAsync()
    {
        var alpha = await PutAsync(
            "alpha",
            """{"schedule": "0 4 * * *", "work": {"kind": "shell", "command": "pg_dump x"}, "description": "Nightly", "labels": {"team": "pay"}}"""
        );
        var bravo = await PutAsync(
            "bravo",
            """{"schedule": "0 5 * * *", "work": {"kind": "noop"}, "labels": {"team": "pay"}}"""
        );
        var charlie = await PutAsync(
            "charlie",
            """{"schedule": "0 6 * * *", "work": {"kind": "http", "url": "http://x/dump"}}"""
        );
        await PutAsync("delta", """{"schedule": "0 3 * * *", "work": {"kind": "noop"}}""");

        Client.SetJob(WithLastOutcome(alpha, Outcome.Succeeded, 3));
        var execution = ExecutionId.Scheduled(bravo.Definition.Name, FakeClient.Now);
        Client.SetJob(
            WithLastOutcome(bravo, Outcome.Failed, 2) with
            {
                OpenExecutions =
                [
                    new ExecutionView(
                        execution,
                        Trigger.Schedule,
                        1,
                        [
                            new AttemptView(
                                new AttemptId(execution, "n1", 1),
                                AttemptState.Running,
                                FakeClient.Now,
                                FakeClient.Now,
                                null
                            ),
                        ]
                    ),
                ],
            }
        );
        Client.SetJob(
            WithLastOutcome(charlie, Outcome.Failed, 1) with
            {
                Pause = new Pause(FakeClient.Now, ""),
                NextDueTimes = [],
            }
        );
    }

    private static JobView WithLastOutcome(JobView job, Outcome outcome, int minutesAgo) =>
        job with
        {
            LastOutcomes =
            [
                new LastOutcome(
                    ExecutionId.Scheduled(job.Definition.Name, FakeClient.Now),
                    outcome,
                    "",
                    FakeClient.Now.AddMinutes(-minutesAgo)
                ),
            ],
        };

    private async Task<JobView> PutAsync(string name, string json)
    {
        Assert.Equal(201, (await Host.PutJobAsync(name, json)).Status);
        return (await Client.FindJobAsync(JobId.Parse(name), CancellationToken.None))!;
    }

    private async Task<string> ListJobNamesAsync(string query)
    {
        var answer = await Host.GetAsync("/api/jobs" + query);
        Assert.Equal(200, answer.Status);
        return string.Join(
            ' ',
            answer.Json.GetProperty("items").EnumerateArray().Select(j => j.GetProperty("name").GetString())
        );
    }
}
