using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Api.Tests.Dkron;

public sealed class DkronJobsApiSpec : DkronSpec
{
    [Fact]
    public async Task Creating_a_job_returns_every_field_in_Dkron_order()
    {
        var answer = await PostAsync("/v1/jobs", MinimalJob);

        Assert.Equal(201, answer.Status);
        Assert.Equal("application/json; charset=utf-8", answer.ContentType);
        Assert.Equal("/v1/jobs/backup", answer.Headers.Location!.ToString());
        Assert.Equal("a", answer.Headers.GetValues("X-Whom").Single());
        Assert.Equal(
            """
            {"id":"backup","name":"backup","displayname":"","timezone":"","schedule":"0 0 3 * * *","owner":"","owner_email":"","success_count":0,"error_count":0,"last_success":null,"last_error":null,"disabled":false,"tags":null,"metadata":null,"retries":0,"dependent_jobs":null,"parent_job":"","processors":null,"concurrency":"allow","executor":"shell","executor_config":{"command":"backup.sh"},"status":"","next":"2026-11-25T03:00:00Z","ephemeral":false,"starts_at":null,"expires_at":null}
            """,
            answer.Text
        );
    }

    [Fact]
    public async Task Returns_empty_processors_as_an_empty_object()
    {
        await CreateAsync(MinimalJob);

        Assert.Contains("\"processors\":{}", (await GetAsync("/v1/jobs/backup")).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("POST", "/v1/jobs")]
    [InlineData("POST", "/v1/jobs/")]
    [InlineData("PATCH", "/v1/jobs")]
    [InlineData("PUT", "/v1/jobs/anything")]
    public async Task Every_save_route_returns_201_with_the_location_of_the_job(string method, string path)
    {
        var answer = await SendAsync(HttpMethod.Parse(method), path, MinimalJob);

        Assert.Equal((201, "/v1/jobs/backup"), (answer.Status, answer.Headers.Location!.ToString()));
    }

    [Theory]
    [InlineData("""{"name":""}""", "name cannot be empty")]
    [InlineData("""null""", "name cannot be empty")]
    [InlineData("""{"name":"BAD JOB NAME!","schedule":"@daily"}""", "name contains illegal character 'B'")]
    [InlineData("""{"name":"a","parent_job":"a"}""", "the job can not have itself as parent")]
    [InlineData(
        """{"name":"a","schedule":"this is not cron"}""",
        "can't parse job schedule: expected exactly 6 fields, found 4: [this is not cron]"
    )]
    [InlineData(
        """{"name":"a","schedule":"@daily","concurrency":"never"}""",
        "invalid concurrency policy value, use \"allow\" or \"forbid\""
    )]
    [InlineData("""{"name":"a","schedule":"@daily","timezone":"Not/Valid"}""", "unknown time zone Not/Valid")]
    [InlineData(
        """{"name":"a","schedule":"@daily","executor":"shell","executor_config":{"command":"x","timeout":"soon"}}""",
        "Error parsing job timeout value"
    )]
    public async Task Rejects_an_invalid_job_with_the_Dkron_error_message(string body, string message)
    {
        var answer = await PostAsync("/v1/jobs", body);

        Assert.Equal(
            (400, "text/plain; charset=utf-8", $"Job validation failed: {message}."),
            (answer.Status, answer.ContentType, answer.Text)
        );
        Assert.Empty(Client.Commands);
    }

    [Theory]
    [InlineData("", "Unable to parse payload: EOF.")]
    [InlineData(
        """{"name":1}""",
        "Unable to parse payload: json: cannot unmarshal number into Go struct field Job.name of type string."
    )]
    [InlineData("""{"name":"a","\ud800":1}""", "Unable to parse payload: the name of a field is not valid Unicode.")]
    [InlineData(
        """{"name":"a","tags":{"\udc00":"1"}}""",
        "Unable to parse payload: the name of a field is not valid Unicode."
    )]
    [InlineData(
        """{"name":"a","processors":{"\ud800":{}}}""",
        "Unable to parse payload: the name of a field is not valid Unicode."
    )]
    [InlineData(
        """{"name":"a","retries":-1}""",
        "Unable to parse payload: json: cannot unmarshal number -1 into Go struct field Job.retries of type uint."
    )]
    [InlineData(
        """{"name":"a","executor_config":{"timeout":5}}""",
        "Unable to parse payload: json: cannot unmarshal number into Go struct field Job.executor_config of type string."
    )]
    [InlineData(
        """{"name":"a","tags":[]}""",
        "Unable to parse payload: json: cannot unmarshal array into Go struct field Job.tags of type map[string]string."
    )]
    [InlineData(
        """{"name":"a","concurrency":false}""",
        "Unable to parse payload: json: cannot unmarshal bool into Go struct field Job.concurrency of type string."
    )]
    [InlineData("""[]""", "Unable to parse payload: json: cannot unmarshal array into Go value of type dkron.Job.")]
    public async Task Rejects_an_unparsable_body(string body, string text)
    {
        var answer = await PostAsync("/v1/jobs", body);

        Assert.Equal((400, text), (answer.Status, answer.Text));
    }

    [Fact]
    public async Task Refuses_an_empty_start_time()
    {
        Assert.StartsWith(
            "Unable to parse payload: ",
            (await PostAsync("/v1/jobs", """{"name":"a","schedule":"@daily","starts_at":""}""")).Text,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("2026-12-24T18:30:00Z", "2026-12-24T18:30:00Z")]
    [InlineData("2026-11-01T00:00:00Z", "2026-11-25T03:00:00Z")]
    public async Task Shows_a_future_start_time_as_the_next_run_time(string start, string next)
    {
        await CreateAsync(
            MinimalJob.Replace("{\"name\"", $"{{\"starts_at\":\"{start}\",\"name\"", StringComparison.Ordinal)
        );

        Assert.Equal(next, (await GetAsync("/v1/jobs/backup")).Json.GetProperty("next").GetString());
    }

    [Fact]
    public async Task Tolerates_mixed_case_nulls_duplicate_fields_and_trailing_text()
    {
        var job = await CreateAsync(
            """
            {"Name":"first","NAME":"backup","Schedule":"@daily","owner":null,"retries":null,"tags":null,"processors":null,"parent_job":null,"disabled":null,
             "starts_at":null,"next":null,"concurrency":null,"executor":"shell","executor_config":{"command":"x","env":null}} trailing
            """
        );

        Assert.Equal("backup", job.GetProperty("name").GetString());
        Assert.Equal("allow", job.GetProperty("concurrency").GetString());
        Assert.Equal("", job.GetProperty("executor_config").GetProperty("env").GetString());
    }

    [Fact]
    public async Task Returns_404_with_a_message_for_a_missing_parent()
    {
        var answer = await PostAsync(
            "/v1/jobs",
            """{"name":"child","parent_job":"nobody","executor":"shell","executor_config":{"command":"x"}}"""
        );

        Assert.Equal((404, "specified parent job not found"), (answer.Status, answer.Text));
    }

    [Theory]
    [InlineData("GET", "/v1/jobs/nobody")]
    [InlineData("DELETE", "/v1/jobs/nobody")]
    [InlineData("POST", "/v1/jobs/nobody")]
    [InlineData("POST", "/v1/jobs/nobody/run")]
    [InlineData("POST", "/v1/jobs/nobody/toggle")]
    [InlineData("GET", "/v1/jobs/NoJobHasThisName")]
    [InlineData("GET", "/v1/jobs/nobody/executions")]
    [InlineData("GET", "/v1/jobs/nobody/executions/1-a")]
    public async Task Returns_an_empty_404_for_an_unknown_job(string method, string path)
    {
        var answer = await SendAsync(HttpMethod.Parse(method), path);

        Assert.Equal((404, "", null), (answer.Status, answer.Text, answer.ContentType));
        Assert.Equal("a", answer.Headers.GetValues("X-Whom").Single());
    }

    [Theory]
    [InlineData("/v1/jobs/backup")]
    [InlineData("/v1/jobs/backup/run")]
    public async Task Runs_a_job_immediately_and_returns_200(string path)
    {
        await CreateAsync(MinimalJob);
        var answer = await PostAsync(path);

        Assert.Equal((200, path), (answer.Status, answer.Headers.Location!.ToString()));
        Assert.Equal("backup", answer.Json.GetProperty("name").GetString());
        Assert.Single(Client.Commands.OfType<JobCommand.Run>());
    }

    [Fact]
    public async Task A_slow_history_does_not_block_the_run_response()
    {
        await CreateAsync(MinimalJob);
        Client.HangsOnExecutionLookup = true;
        var running = PostAsync("/v1/jobs/backup/run");
        var clock = (FakeTimeProvider)Host.Services.GetRequiredService<TimeProvider>();
        while (!running.IsCompleted)
        {
            clock.Advance(TimeSpan.FromMilliseconds(100));
            await Task.Yield();
        }

        Assert.Equal(200, (await running).Status);
    }

    [Theory]
    [InlineData("?runoncreate=true")]
    [InlineData("?runoncreate=1")]
    [InlineData("?runoncreate=false")]
    [InlineData("?runoncreate")]
    public async Task Runs_a_new_job_for_any_value_of_runoncreate(string query)
    {
        Assert.Equal(201, (await PostAsync("/v1/jobs" + query, MinimalJob)).Status);
        Assert.Single(Client.Commands.OfType<JobCommand.Run>());
    }

    [Fact]
    public async Task Returns_the_reason_when_a_job_cannot_run()
    {
        await CreateAsync(MinimalJob);
        Client.Reply = new JobReply.Refused("no eligible node: no executor is up");
        var answer = await PostAsync("/v1/jobs/backup");

        Assert.Equal((404, "backup does not run: no eligible node: no executor is up"), (answer.Status, answer.Text));
    }

    [Fact]
    public async Task Toggles_between_disabled_and_enabled()
    {
        await CreateAsync(MinimalJob);
        var off = await PostAsync("/v1/jobs/backup/toggle");
        var on = await PostAsync("/v1/jobs/backup/toggle");

        Assert.Equal(
            (200, true, "/v1/jobs/backup/toggle"),
            (off.Status, off.Json.GetProperty("disabled").GetBoolean(), off.Headers.Location!.ToString())
        );
        Assert.False(on.Json.GetProperty("disabled").GetBoolean());
        Assert.True(
            Client.Commands.ToArray() is [JobCommand.Put, JobCommand.Pause, JobCommand.Resume { SkipsMissed: true }]
        );
    }

    [Fact]
    public async Task Toggling_preserves_a_concurrent_edit()
    {
        await CreateAsync(MinimalJob);
        foreach (var disabled in new[] { true, false })
        {
            EditDescriptionConcurrently("backup", $"disabled: {disabled}");
            var answer = await PostAsync("/v1/jobs/backup/toggle");

            Assert.Equal(
                (disabled, $"disabled: {disabled}"),
                (answer.Json.GetProperty("disabled").GetBoolean(), DescriptionOf("backup"))
            );
        }
    }

    [Fact]
    public async Task Enabling_a_job_skips_missed_runs()
    {
        await CreateAsync(MinimalJob.Replace("{\"name\"", "{\"disabled\":true,\"name\"", StringComparison.Ordinal));
        Client.Commands.Clear();
        await CreateAsync(MinimalJob);

        Assert.True(Client.Commands.Last() is JobCommand.Resume { SkipsMissed: true });
        Assert.All(Client.Commands.OfType<JobCommand.Put>(), put =>
            Assert.Equal(MisfirePolicy.Default, put.Definition.Misfire)
        );
    }

    [Theory]
    [InlineData("/v1/jobs/backup/run", null)]
    [InlineData("/v1/jobs/backup", null)]
    [InlineData("/v1/jobs/backup/toggle", null)]
    [InlineData("/api/jobs/backup/run", null)]
    [InlineData("/api/ops", """{"line": "dcron run backup"}""")]
    public async Task Does_not_suggest_retrying_a_non_idempotent_request(string path, string? body)
    {
        await CreateAsync(MinimalJob);
        Client.BeforeCommand = _ =>
            throw new SchedulerUnavailableException("No scheduler responded. It is safe to retry.");

        var answer = await Host.SendAsync(HttpMethod.Post, path, body);

        Assert.Equal((503, null), (answer.Status, answer.Headers.RetryAfter));
        Assert.Contains("may or may not have", answer.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("is safe", answer.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_disabled_job_is_first_saved_with_a_manual_schedule_so_that_it_cannot_run()
    {
        var job = await CreateAsync(
            MinimalJob.Replace("{\"name\"", "{\"disabled\":true,\"name\"", StringComparison.Ordinal)
        );

        Assert.True(job.GetProperty("disabled").GetBoolean());
        Assert.Equal("2026-11-25T03:00:00Z", job.GetProperty("next").GetString());
        Assert.Equal("@manually", Client.Commands.OfType<JobCommand.Put>().First().Definition.Schedule.Text);
    }

    [Fact]
    public async Task Pauses_new_job_submissions_on_the_local_node()
    {
        Assert.Equal("""{"paused":false}""", (await GetAsync("/v1/pause")).Text);
        Assert.Equal("""{"paused":true}""", (await PostAsync("/v1/pause")).Text);
        var refused = await PostAsync("/v1/jobs", MinimalJob);
        Assert.Equal((503, "New job submissions are currently paused"), (refused.Status, refused.Text));
        Assert.Equal("""{"paused":false}""", (await PostAsync("/v1/unpause")).Text);
        Assert.Equal(201, (await PostAsync("/v1/jobs", MinimalJob)).Status);
    }

    [Fact]
    public async Task Returns_503_without_a_scheduler()
    {
        Client.Fault = new SchedulerUnavailableException("no scheduler");

        foreach (
            var (method, path) in new[]
            {
                ("POST", "/v1/jobs"),
                ("GET", "/v1/jobs/backup"),
                ("DELETE", "/v1/jobs/backup"),
                ("POST", "/v1/jobs/backup"),
            }
        )
        {
            var answer = await SendAsync(HttpMethod.Parse(method), path, method == "POST" ? MinimalJob : null);
            Assert.Equal(
                (503, "no scheduler", "1"),
                (answer.Status, answer.Text, answer.Headers.RetryAfter!.ToString())
            );
        }

        Assert.Equal(200, (await SendAsync(HttpMethod.Get, "/v1/jobs")).Status);
    }

    [Fact]
    public async Task An_edit_preserves_fields_that_only_the_native_API_has()
    {
        StoreNativeJob("native", job =>
            job with
            {
                Description = "ours",
                OnLost = OnLost.Rerun,
                KillGrace = TimeSpan.FromSeconds(3),
                Retry = new RetryPolicy(3, TimeSpan.FromMinutes(1), 2, TimeSpan.FromHours(1)),
                Work = new ShellWork { Command = "x", Shell = "/bin/bash" },
            }
        );
        var shown = (await GetAsync("/v1/jobs/native")).Json;
        await SendAsync(
            HttpMethod.Put,
            "/v1/jobs/native",
            shown.GetRawText().Replace("\"owner\":\"\"", "\"owner\":\"Ada\"", StringComparison.Ordinal)
        );

        var before = Client.Commands.OfType<JobCommand.Put>().Last().Definition;
        Assert.Equal(("0 30 4 * * 1-5", "Ada"), (shown.GetProperty("schedule").GetString(), before.Owner.Name));
        Assert.Equal(
            ("30 4 * * 1-5", "Europe/Berlin", "ours", OnLost.Rerun),
            (before.Schedule.Text, before.Schedule.TimeZone, before.Description, before.OnLost)
        );
        Assert.Equal(
            (3, TimeSpan.FromMinutes(1), "/bin/bash", 1),
            (before.Retry.Attempts, before.Retry.Delay, ((ShellWork)before.Work).Shell, before.Target.Nodes)
        );
    }

    [Fact]
    public async Task Saving_a_job_can_raise_its_counters_and_timestamps_but_not_lower_them()
    {
        await CreateAsync(MinimalJob);
        var view = (await Client.FindJobAsync(JobId.Parse("backup"), default))!;
        Client.SetJob(
            view with
            {
                Counters = new Counters(4, 1, FakeClient.Now, null),
                LastOutcomes =
                [
                    new LastOutcome(
                        ExecutionId.Scheduled(JobId.Parse("backup"), FakeClient.Now),
                        Outcome.Succeeded,
                        "",
                        FakeClient.Now
                    ),
                ],
            }
        );
        var answer = await CreateAsync(
            MinimalJob.Replace(
                "{\"name\"",
                "{\"success_count\":10,\"error_count\":0,\"last_error\":\"2026-01-01T00:00:00Z\",\"name\"",
                StringComparison.Ordinal
            )
        );

        Assert.Equal(
            (10, 1),
            (answer.GetProperty("success_count").GetInt32(), answer.GetProperty("error_count").GetInt32())
        );
        Assert.Equal(
            ("success", "2026-01-01T00:00:00Z", "2026-11-24T07:00:00Z"),
            (
                answer.GetProperty("status").GetString(),
                answer.GetProperty("last_error").GetString(),
                answer.GetProperty("last_success").GetString()
            )
        );
    }

    [Fact]
    public async Task A_dry_run_returns_notes_and_changes_nothing()
    {
        var answer = await PostAsync(
            "/v1/jobs?dryrun",
            """{"name":"a","schedule":"@every 1m","executor":"kafka","executor_config":{"topic":"x"},"parent_job":"nobody"}"""
        );

        Assert.Equal(200, answer.Status);
        var notes = string.Join('\n', answer.Headers.GetValues("X-Dcron-Note"));
        foreach (var word in new[] { "kafka", "parent_job", "no tags" })
            Assert.Contains(word, notes, StringComparison.Ordinal);
        Assert.Empty(Client.Commands);
    }
}
