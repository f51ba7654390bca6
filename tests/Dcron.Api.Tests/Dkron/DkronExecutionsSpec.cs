using System.Collections.Immutable;
using System.Globalization;
using System.Threading.Channels;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Api.Tests.Dkron;

public sealed class DkronExecutionsSpec : DkronSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public async Task Returns_an_empty_array_if_there_are_no_executions()
    {
        await CreateAsync(MinimalJob);
        var answer = await GetAsync("/v1/jobs/backup/executions");

        Assert.Equal(
            (200, "[]", "0"),
            (answer.Status, answer.Text, answer.Headers.GetValues("X-Total-Count").Single())
        );
    }

    [Fact]
    public async Task Shows_attempts_as_executions_of_one_group()
    {
        await CreateAsync(MinimalJob);
        AddExecution(
            "backup",
            Noon,
            Attempt(1, Outcome.Failed, "oh", "exit code 1"),
            Attempt(2, Outcome.Succeeded, "fine", "")
        );
        var list = (await GetAsync("/v1/jobs/backup/executions")).Json;

        Assert.Equal([2, 1], list.EnumerateArray().Select(e => e.GetProperty("attempt").GetInt32()));
        Assert.All(list.EnumerateArray(), e =>
            Assert.Equal(Noon.ToUnixTimeSeconds() * 1_000_000_000, e.GetProperty("group").GetInt64())
        );
        Assert.Equal(
            (false, "oh\nexit code 1"),
            (list[1].GetProperty("success").GetBoolean(), list[1].GetProperty("output").GetString())
        );
        Assert.Equal(
            [
                "id",
                "job_name",
                "started_at",
                "finished_at",
                "success",
                "output",
                "node_name",
                "group",
                "attempt",
                "output_truncated",
            ],
            list[0].EnumerateObject().Select(m => m.Name)
        );
    }

    [Theory]
    [InlineData("HTTP/1.1 200 OK\n\n{\"a\":1}\n\nb", 200, "{\"a\":1}\n\nb")]
    [InlineData("no headers were sent\nHTTP/1.1 200 OK\n\nwell", 200, "no headers were sent\nwell")]
    [InlineData(
        "GET / HTTP/1.1\n\nHTTP/1.1 200 OK\nA: b\n\nwell",
        200,
        "GET / HTTP/1.1\n\nHTTP/1.1 200 OK\nA: b\n\nwell"
    )]
    [InlineData("HTTP/1.1 200 OK\n\nby curl", 0, "HTTP/1.1 200 OK\n\nby curl")]
    public async Task Shows_only_the_body_of_an_HTTP_response(string output, int exitCode, string shown)
    {
        await CreateAsync(MinimalJob);
        AddExecution("backup", Noon, Attempt(1, Outcome.Succeeded, output, "", exitCode: exitCode));

        Assert.Equal(shown, (await GetAsync("/v1/jobs/backup/executions")).Json[0].GetProperty("output").GetString());
    }

    [Fact]
    public async Task Builds_IDs_from_start_time_and_node_and_finds_executions_by_ID()
    {
        await CreateAsync(MinimalJob);
        for (var day = 0; day < 250; day++)
            AddExecution(
                "backup",
                Noon.AddDays(-day),
                Attempt(1, Outcome.Succeeded, $"day {day}", "", Noon.AddDays(-day))
            );
        var first = (await GetAsync("/v1/jobs/backup/executions")).Json[0];
        var id = first.GetProperty("id").GetString()!;
        var started = DateTimeOffset.Parse(first.GetProperty("started_at").GetString()!, CultureInfo.InvariantCulture);
        var answer = await GetAsync("/v1/jobs/backup/executions/" + id);

        Assert.Equal($"{(started - DateTimeOffset.UnixEpoch).Ticks * 100}-n1", id);
        Assert.Equal((200, "day 0"), (answer.Status, answer.Json.GetProperty("output").GetString()));
        Assert.False(answer.Json.TryGetProperty("output_truncated", out _));
    }

    [Fact]
    public async Task Finds_an_execution_too_old_to_be_listed()
    {
        await CreateAsync(MinimalJob);
        AddExecution("backup", Noon.AddDays(-900), Attempt(1, Outcome.Succeeded, "old", "", Noon.AddDays(-900)));
        var id = (await GetAsync("/v1/jobs/backup/executions")).Json[0].GetProperty("id").GetString();
        for (var day = 0; day < 250; day++)
            AddExecution("backup", Noon.AddDays(-day), Attempt(1, Outcome.Succeeded, "", "", Noon.AddDays(-day)));

        Assert.Equal(100, (await GetAsync("/v1/jobs/backup/executions")).Json.GetArrayLength());
        Assert.Equal(
            "old",
            (await GetAsync("/v1/jobs/backup/executions/" + id)).Json.GetProperty("output").GetString()
        );
    }

    [Fact]
    public async Task Lists_a_hundred_started_executions_regardless_of_armed_ones()
    {
        await CreateAsync(MinimalJob);
        for (var second = 0; second < 50; second++)
            AddExecution("backup", Noon.AddSeconds(second), ArmedAttemptView("n1"));
        for (var day = 1; day < 150; day++)
            AddExecution("backup", Noon.AddDays(-day), Attempt(1, Outcome.Succeeded, "", "", Noon.AddDays(-day)));

        Assert.Equal(100, (await GetAsync("/v1/jobs/backup/executions")).Json.GetArrayLength());
    }

    [Theory]
    [InlineData("?output_size_limit=4", "6789", true)]
    [InlineData("?output_size_limit=0", null, true)]
    [InlineData("?output_size_limit=100", "0123456789", false)]
    [InlineData("?output_size_limit=x", "0123456789", false)]
    public async Task The_output_size_limit_keeps_the_end_of_the_output(string query, string? output, bool truncated)
    {
        await CreateAsync(MinimalJob);
        AddExecution("backup", Noon, Attempt(1, Outcome.Succeeded, "0123456789", ""));
        var execution = (await GetAsync("/v1/jobs/backup/executions" + query)).Json[0];

        Assert.Equal(output, execution.TryGetProperty("output", out var text) ? text.GetString() : null);
        Assert.Equal(truncated, execution.GetProperty("output_truncated").GetBoolean());
    }

    [Fact]
    public async Task Truncation_never_splits_a_character()
    {
        await CreateAsync(MinimalJob);
        AddExecution("backup", Noon, Attempt(1, Outcome.Succeeded, "aé", ""));

        Assert.False(
            (await GetAsync("/v1/jobs/backup/executions?output_size_limit=1")).Json[0].TryGetProperty("output", out _)
        );
    }

    [Theory]
    [InlineData("?_sort=started_at&_order=ASC", "1,2")]
    [InlineData("?_sort=id&_order=DESC&_start=0&_end=1&jobs=backup", "2,1")]
    [InlineData("?_sort=attempt&_order=ASC", "1,2")]
    [InlineData("?_sort=finished_at", "2,1")]
    [InlineData("?_sort=colour", "")]
    public async Task Sorts_executions_and_ignores_paging_parameters(string query, string attempts)
    {
        await CreateAsync(MinimalJob);
        AddExecution("backup", Noon, Attempt(1, Outcome.Failed, "", ""), Attempt(2, Outcome.Succeeded, "", ""));
        var answer = await GetAsync("/v1/jobs/backup/executions" + query);

        Assert.Equal(
            attempts,
            string.Join(',', answer.Json.EnumerateArray().Select(e => e.GetProperty("attempt").GetInt32()))
        );
    }

    [Fact]
    public async Task Shows_times_in_the_job_time_zone_except_the_zero_time()
    {
        await CreateAsync(
            MinimalJob.Replace("{\"name\"", "{\"timezone\":\"Europe/Berlin\",\"name\"", StringComparison.Ordinal)
        );
        AddExecution("backup", Noon, RunningAttempt());
        var execution = (await GetAsync("/v1/jobs/backup/executions")).Json[0];

        Assert.StartsWith(
            "2026-11-24T13:00:01.0",
            execution.GetProperty("started_at").GetString(),
            StringComparison.Ordinal
        );
        Assert.EndsWith("+01:00", execution.GetProperty("started_at").GetString(), StringComparison.Ordinal);
        Assert.Equal("0001-01-01T00:00:00Z", execution.GetProperty("finished_at").GetString());
    }

    [Fact]
    public async Task Omits_armed_and_skipped_attempts()
    {
        await CreateAsync(MinimalJob);
        AddExecution(
            "backup",
            Noon,
            ArmedAttemptView("n1"),
            EndedAttempt("n2", 1, new AttemptResult(Outcome.Skipped, null, "gone", null, Noon), ""),
            EndedAttempt("n3", 1, new AttemptResult(Outcome.Lost, null, "n3 left", null, Noon), "")
        );
        var list = (await GetAsync("/v1/jobs/backup/executions")).Json;

        Assert.Equal("n3", list.EnumerateArray().Single().GetProperty("node_name").GetString());
    }

    [Theory]
    [InlineData("GET", "/v1/busy")]
    [InlineData("POST", "/v1/busy")]
    public async Task Lists_running_executions_oldest_first(string method, string path)
    {
        foreach (var (name, second) in new[] { ("one", 9), ("two", 3) })
        {
            var view = StoreNativeJob(name);
            var id = ExecutionId.Scheduled(view.Definition.Name, Noon);
            Client.SetJob(
                view with
                {
                    OpenExecutions = [Execution(id, RunningAttempt(second), ArmedAttemptView("n2"))],
                }
            );
        }

        // The execution keeps running after its job is deleted.
        Client.Projection.OrphanedExecutions = (await Client.FindJobAsync(JobId.Parse("one"), default))!.OpenExecutions;
        Client.RemoveJob(JobId.Parse("one"));

        var answer = await SendAsync(HttpMethod.Parse(method), path);

        Assert.Equal(["two", "one"], answer.Json.EnumerateArray().Select(e => e.GetProperty("job_name").GetString()!));
        Assert.Equal("2", answer.Headers.GetValues("X-Total-Count").Single());
        Assert.All(answer.Json.EnumerateArray(), e =>
            Assert.Equal("0001-01-01T00:00:00Z", e.GetProperty("finished_at").GetString())
        );
    }

    [Fact]
    public async Task Shows_the_output_of_a_running_execution_so_far()
    {
        await CreateAsync(MinimalJob);
        AddExecution("backup", Noon, RunningAttempt());
        var id = new AttemptId(ExecutionId.Scheduled(JobId.Parse("backup"), Noon), "n1", 1);
        Write("one\n", "two\n");
        var listed = (await GetAsync("/v1/jobs/backup/executions?output_size_limit=4")).Json[0];
        Write("one\n");
        var shown = (await GetAsync("/v1/jobs/backup/executions/" + listed.GetProperty("id").GetString())).Json;

        Assert.Equal(
            ("two\n", true, "one\n"),
            (
                listed.GetProperty("output").GetString(),
                listed.GetProperty("output_truncated").GetBoolean(),
                shown.GetProperty("output").GetString()
            )
        );

        void Write(params string[] parts)
        {
            var output = Client.Outputs.GetOrAdd(id, _ => Channel.CreateUnbounded<OutputPart>());
            foreach (var (i, text) in parts.Index())
                output.Writer.TryWrite(new OutputPart(4 * i, text, 4 * (i + 1), 0));
        }
    }

    [Theory]
    [InlineData("""{"kind":"http","url":"http://127.0.0.1:1/"}""", "one")]
    [InlineData("""{"kind":"shell","command":"curl -i http://127.0.0.1:1/"}""", "HTTP/1.1 200 OK\n\none")]
    public async Task Shows_only_the_body_of_an_HTTP_response_in_progress(string work, string shown)
    {
        await Host.PutJobAsync("backup", $$"""{"schedule":"@daily","work":{{work}}}""");
        AddExecution("backup", Noon, RunningAttempt());
        var output = Client.Outputs.GetOrAdd(
            new AttemptId(ExecutionId.Scheduled(JobId.Parse("backup"), Noon), "n1", 1),
            _ => Channel.CreateUnbounded<OutputPart>()
        );
        output.Writer.TryWrite(new OutputPart(0, "HTTP/1.1 200 OK\n\none", 20, 0));

        Assert.Equal(shown, (await GetAsync("/v1/jobs/backup/executions")).Json[0].GetProperty("output").GetString());
    }

    [Theory]
    [InlineData("", 30)]
    [InlineData("?days=2", 2)]
    [InlineData("?days=0", 30)]
    [InlineData("?days=x", 30)]
    public async Task Counts_finished_executions_per_day_with_today_last(string query, int days)
    {
        Client.FillChart = chart =>
        {
            foreach (
                var (outcome, count) in new[] { (Outcome.Succeeded, 3), (Outcome.Lost, 1), (Outcome.Cancelled, 9) }
            )
                chart.Add(days - 1, outcome, null, count);
        };
        var stats = (await GetAsync("/v1/stats" + query)).Json.GetProperty("stats");

        Assert.Equal(days, stats.GetArrayLength());
        Assert.Equal(
            """{"date":"2026-11-24T00:00:00Z","success_count":3,"failed_count":1}""",
            stats[days - 1].GetRawText()
        );
    }

    [Fact]
    public async Task Deleting_the_history_resets_the_counters_and_keeps_the_status()
    {
        await CreateAsync(
            MinimalJob.Replace(
                "{\"name\"",
                "{\"success_count\":7,\"last_error\":\"2026-01-01T00:00:00Z\",\"status\":\"failed\",\"name\"",
                StringComparison.Ordinal
            )
        );
        var view = (await Client.FindJobAsync(JobId.Parse("backup"), default))!;
        Client.SetJob(view with { Counters = new Counters(4, 1, FakeClient.Now, null) });
        AddExecution("backup", Noon, Attempt(1, Outcome.Failed, "oh", ""));
        EditDescriptionConcurrently("backup", "by somebody else");
        var answer = await SendAsync(HttpMethod.Delete, "/v1/jobs/backup/executions");

        Assert.Equal("by somebody else", DescriptionOf("backup"));

        Assert.Equal(
            (200, 0, 0),
            (
                answer.Status,
                answer.Json.GetProperty("success_count").GetInt32(),
                answer.Json.GetProperty("error_count").GetInt32()
            )
        );
        Assert.Equal(
            ("null", "null", "failed"),
            (
                answer.Json.GetProperty("last_success").GetRawText(),
                answer.Json.GetProperty("last_error").GetRawText(),
                answer.Json.GetProperty("status").GetString()
            )
        );
        Assert.Equal("[]", (await GetAsync("/v1/jobs/backup/executions")).Text);
        Assert.Equal(
            (404, ""),
            (
                (await SendAsync(HttpMethod.Delete, "/v1/jobs/nobody/executions")).Status,
                (await SendAsync(HttpMethod.Delete, "/v1/jobs/nobody/executions")).Text
            )
        );
    }

    private void AddExecution(string job, DateTimeOffset due, params AttemptView[] attempts)
    {
        var id = ExecutionId.Scheduled(JobId.Parse(job), due);
        Client.Executions[id] = Execution(id, attempts);
    }

    private static ExecutionView Execution(ExecutionId id, params AttemptView[] attempts) =>
        new(id, Trigger.Schedule, 1, [.. attempts.Select(a => a with { Id = a.Id with { Execution = id } })]);

    private static AttemptView Attempt(
        int number,
        Outcome outcome,
        string output,
        string reason,
        DateTimeOffset? at = null,
        int exitCode = 0
    )
    {
        var start = (at ?? Noon).AddSeconds(number);
        return EndedAttempt(
            "n1",
            number,
            new AttemptResult(outcome, exitCode, reason, start, start.AddMilliseconds(500)),
            output
        );
    }

    private static AttemptView EndedAttempt(string node, int number, AttemptResult result, string output) =>
        new(new AttemptId(default, node, number), AttemptState.Ended, null, result.StartedAt, result)
        {
            Output = output,
        };

    private static AttemptView RunningAttempt(int second = 1) =>
        new(new AttemptId(default, "n1", 1), AttemptState.Running, Noon, Noon.AddSeconds(second), null);

    private static AttemptView ArmedAttemptView(string node) =>
        new(new AttemptId(default, node, 1), AttemptState.Armed, Noon, null, null);
}
