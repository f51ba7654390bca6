using System.Text;
using System.Text.Json;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Api.Tests;

public sealed class JobsBulkApiSpec : ApiSpec
{
    private const string NdjsonContentType = "application/x-ndjson";

    [Fact]
    public async Task Reports_the_result_of_each_document()
    {
        await Host.PutJobAsync("same", JobJson("same"));
        await Host.PutJobAsync("other", JobJson("other", "@daily"));

        var answer = await ApplyAsync(
            $"{JobJson("new")}\n{JobJson("same")}\n\n{JobJson("other")}\n{{\"name\":\"bad\",\"schedule\":\"61 * * * *\"}}\n[1]\n{JobJson("new")}\n"
        );

        Assert.Equal(200, answer.Status);
        Assert.Equal(
            ["1 new created", "2 same unchanged", "3 other changed", "4 bad refused", "5  refused", "6 new refused"],
            GetResults(answer)
        );
        Assert.Equal(
            """{"created":1,"changed":1,"unchanged":1,"deleted":0,"refused":3}""",
            answer.Json.GetProperty("summary").GetRawText()
        );
        Assert.Equal(["is an array, but a job document must be an object"], GetProblems(answer, 4));
        Assert.Equal(["name: duplicates the name of item 1"], GetProblems(answer, 5));
        Assert.Equal(2, GetProblems(answer, 3).Count); // An invalid schedule, and missing work.
        Assert.Equal("@hourly", (await Client.FindJobAsync(JobId.Parse("other"), default))!.Definition.Schedule.Text);
    }

    [Fact]
    public async Task Accepts_a_large_JSON_array()
    {
        var all = string.Join(",\n", Enumerable.Range(0, 2500).Select(i => JobJson($"job-{i}")));

        var answer = await ApplyAsync($"[{all}]", "application/json");

        Assert.Equal(2500, answer.Json.GetProperty("summary").GetProperty("created").GetInt32());
        Assert.Equal(Enumerable.Range(0, 2500).Select(i => $"{i + 1} job-{i} created"), GetResults(answer));
    }

    [Fact]
    public async Task Changes_nothing_in_a_dry_run()
    {
        await Host.PutJobAsync("same", JobJson("same"));
        await Host.PutJobAsync("other", OwnedJobJson("other", "a").Replace("@hourly", "@daily"));
        await Host.PutJobAsync("old", OwnedJobJson("old", "a"));
        var before = Client.Commands.Count;

        var answer = await ApplyAsync(
            $"{JobJson("new")}\n{JobJson("other")}\n",
            query: "?dryRun=true&owner=a&prune=true"
        );

        Assert.Equal(["1 new created", "2 other changed", " old deleted"], GetResults(answer));
        Assert.True(answer.Json.GetProperty("dryRun").GetBoolean());
        Assert.Equal(before, Client.Commands.Count);
    }

    [Fact]
    public async Task Prune_deletes_only_the_omitted_jobs_of_the_given_owner()
    {
        await Host.PutJobAsync("mine", OwnedJobJson("mine", "a"));
        await Host.PutJobAsync("theirs", OwnedJobJson("theirs", "b"));
        await Host.PutJobAsync("nobodys", JobJson("nobodys"));

        var answer = await ApplyAsync(JobJson("new"), query: "?owner=a&prune=true");

        Assert.Equal(["1 new created", " mine deleted"], GetResults(answer));
        Assert.Equal("a", (await Client.FindJobAsync(JobId.Parse("new"), default))!.Definition.Labels["owner"]);
        Assert.Equal(
            ["new", "nobodys", "theirs"],
            (await ExportAsync("")).Select(j => j.GetProperty("name").GetString())
        );
        Assert.Equal(["new"], (await ExportAsync("?owner=a")).Select(j => j.GetProperty("name").GetString()));
    }

    [Theory]
    [InlineData("")]
    [InlineData("&dryRun=true")]
    public async Task Warns_of_jobs_that_cannot_run_after_the_whole_batch_is_applied(string dryRun)
    {
        await Host.PutJobAsync("old", OwnedJobJson("old", "a"));
        await Host.PutJobAsync("theirs", """{"after":{"jobs":["old"]},"work":{"kind":"noop"}}""");
        const string report = """{"name":"report","after":{"jobs":["load","gone"]},"work":{"kind":"noop"}}""";
        const string train =
            """{"name":"train","schedule":"@daily","work":{"kind":"noop"},"target":{"tags":{"gpu":"a100"}}}""";

        var answer = await ApplyAsync($"{report}\n{JobJson("load")}\n{train}", query: "?owner=a&prune=true" + dryRun);

        Assert.Equal(
            [
                "after: job 'gone' does not exist yet",
                "target: none of 1 executors has gpu=a100",
                "after: 'theirs' depends on the deleted job 'old'; change its `after`, or recreate 'old'",
            ],
            answer
                .Json.GetProperty("items")
                .EnumerateArray()
                .SelectMany(i =>
                    i.TryGetProperty("warnings", out var all) ? all.EnumerateArray().Select(w => w.GetString()!) : []
                )
        );
    }

    [Fact]
    public async Task Does_not_modify_jobs_of_another_owner()
    {
        await Host.PutJobAsync("theirs", OwnedJobJson("theirs", "b"));
        await Host.PutJobAsync("nobodys", JobJson("nobodys"));

        var answer = await ApplyAsync(
            $"{JobJson("theirs")}\n{JobJson("nobodys")}\n{OwnedJobJson("x", "b")}",
            query: "?owner=a"
        );

        Assert.Equal(["1 theirs refused", "2 nobodys refused", "3 x refused"], GetResults(answer));
        Assert.Equal(
            [
                "name: is already used by a job with owner 'b'; add the label owner=a to that job first, or use another name",
            ],
            GetProblems(answer, 0)
        );
        Assert.Equal(
            [
                "name: is already used by a job with no owner; add the label owner=a to that job first, or use another name",
            ],
            GetProblems(answer, 1)
        );
        Assert.Equal(["labels.owner: is 'b', but the request specifies owner 'a'"], GetProblems(answer, 2));
    }

    [Fact]
    public async Task Skips_pruning_when_a_document_is_rejected()
    {
        await Host.PutJobAsync("mine", OwnedJobJson("mine", "a"));

        var answer = await ApplyAsync($"{JobJson("new")}\n{{}}", query: "?owner=a&prune=true");

        Assert.Equal(["1 new created", "2  refused"], GetResults(answer));
        Assert.NotNull(await Client.FindJobAsync(JobId.Parse("mine"), default));
    }

    [Fact]
    public async Task Reports_partial_progress_when_the_body_has_a_syntax_error()
    {
        var good = string.Join('\n', Enumerable.Range(0, 3000).Select(i => JobJson($"job-{i}")));

        var detail = (await ApplyAsync($"{{}}\n{good}\n{{\"name\": oops\n{JobJson("more")}")).AssertProblem(
            400,
            "invalid-json"
        );

        Assert.Contains("at line 3002, byte 10", detail, StringComparison.Ordinal);
        Assert.EndsWith(
            $"Of the preceding documents, {Client.Commands.Count} were applied and 1 were rejected. "
                + "Fix the error and apply all documents again; applying is idempotent.",
            detail,
            StringComparison.Ordinal
        );
        Assert.InRange(Client.Commands.Count, 1, 3000);
    }

    [Fact]
    public async Task Stops_reading_after_too_many_rejected_documents()
    {
        var answer = await ApplyAsync(string.Concat(Enumerable.Repeat("1\n", 10_000)) + JobJson("new"));

        Assert.Contains(
            "The first is in item 1: is a number",
            answer.AssertProblem(400, "invalid-document"),
            StringComparison.Ordinal
        );
        Assert.Empty(Client.Commands);
    }

    [Fact]
    public async Task Reports_a_field_name_that_is_invalid_Unicode()
    {
        var answer = await ApplyAsync("""{"name":"new","schedule":"@daily","work":{"kind":"noop"},"\ud800":1}""");

        Assert.Equal(["has a field whose name is not valid Unicode"], GetProblems(answer, 0));
    }

    [Fact]
    public async Task Rejects_an_oversized_document()
    {
        var answer = await ApplyAsync($"{JobJson("new")}\n{{\"name\":\"{new string('x', 3 * 1024 * 1024)}\"}}");
        answer.AssertProblem(413, "body-too-large");
    }

    [Theory]
    [InlineData("", "", 400, "invalid-json")]
    [InlineData("[]", "application/json", 400, "invalid-json")]
    [InlineData("{}", "application/json", 400, "invalid-json")]
    [InlineData("[{}]", "text/plain", 415, "unsupported-media-type")]
    public async Task Rejects_an_empty_or_unsupported_body(string body, string type, int status, string kind) =>
        (await ApplyAsync(body, type.Length == 0 ? NdjsonContentType : type)).AssertProblem(status, kind);

    [Theory]
    [InlineData("?prune=true")]
    [InlineData("?owner=")]
    [InlineData("?dryRun=yes")]
    [InlineData("?dryrun=true")]
    public async Task Rejects_an_invalid_query(string query) =>
        (await ApplyAsync(JobJson("new"), query: query)).AssertProblem(400, "invalid-query");

    [Fact]
    public async Task Retries_while_no_scheduler_is_available()
    {
        var clock = (FakeTimeProvider)Host.Services.GetRequiredService<TimeProvider>();
        Client.Fault = new SchedulerUnavailableException("no scheduler");
        var applying = ApplyAsync(JobJson("new"));
        await Until.TrueAsync("something is put", () => Task.FromResult(!Client.Commands.IsEmpty));
        Client.Fault = null;

        Assert.Equal(["1 new created"], GetResults(await AdvanceClockUntilDoneAsync(applying, clock)));
    }

    [Fact]
    public async Task A_retry_after_a_lost_reply_does_not_report_an_ownership_conflict()
    {
        var clock = (FakeTimeProvider)Host.Services.GetRequiredService<TimeProvider>();
        Client.LosesNextReply = true;

        var answer = await AdvanceClockUntilDoneAsync(ApplyAsync(JobJson("new"), query: "?owner=a"), clock);

        Assert.Equal(["1 new unchanged"], GetResults(answer));
        Assert.Equal("a", (await Client.FindJobAsync(JobId.Parse("new"), default))!.Definition.Labels["owner"]);
    }

    [Fact]
    public async Task An_export_can_be_applied_again_without_changes()
    {
        await ApplyAsync(string.Join('\n', Enumerable.Range(0, 1203).Select(i => JobJson($"job-{i}"))));

        var answer = await Host.GetAsync("/api/jobs:export");

        Assert.True(answer.Status == 200, answer.Text);
        Assert.Equal(NdjsonContentType, answer.ContentType);
        var again = await ApplyAsync(answer.Text);
        Assert.Equal(1203, again.Json.GetProperty("summary").GetProperty("unchanged").GetInt32());
    }

    [Fact]
    public async Task A_plain_export_notes_its_omissions_and_a_full_export_includes_them()
    {
        Assert.Equal(
            201,
            (await Host.SendAsync(HttpMethod.Put, "/api/calendars/holidays", """{"dates":["2026-12-25"]}""")).Status
        );
        await Host.PutJobAsync(
            "a",
            JobJson("a").Replace("\"work\"", "\"calendars\":[\"holidays\"],\"work\"", StringComparison.Ordinal)
        );
        await Host.PutJobAsync("b", JobJson("b"));
        await Host.SendAsync(HttpMethod.Post, "/api/jobs/b/pause", """{"reason":"it deletes too much","by":"ada"}""");

        await Host.SendAsync(HttpMethod.Post, "/api/nodes/a/drain");
        var plain = await Host.GetAsync("/api/jobs:export");
        await Host.SendAsync(HttpMethod.Post, "/api/nodes/a/undrain");
        var full = await Host.GetAsync("/api/jobs:export?full=true");
        Client.Clear();
        var applied = await ApplyAsync(full.Text);

        Assert.Equal(
            [
                "1 job is paused, but this export omits pauses, so it will run wherever the export is applied. "
                    + "Use a full export (--full, full=true) to include pauses.",
                "Jobs refer to 1 calendar that this export omits. Use a full export (--full, full=true) to include calendars.",
                "This export does not record that these nodes are drained: a.",
            ],
            plain.Headers.GetValues("X-Dcron-Note")
        );
        Assert.DoesNotContain("paused", plain.Text, StringComparison.Ordinal);
        Assert.False(full.Headers.Contains("X-Dcron-Note"));
        Assert.Equal(["1  created", "2 a created", "3 b created"], GetResults(applied));
        Assert.Equal("holidays", applied.Json.GetProperty("items")[0].GetProperty("calendar").GetString());
        Assert.Equal(
            ["2026-12-25"],
            (await Host.GetAsync("/api/calendars/holidays"))
                .Json.GetProperty("dates")
                .EnumerateArray()
                .Select(d => d.GetString()!)
        );
        Assert.Null((await Client.FindJobAsync(JobId.Parse("a"), default))!.Pause);
        Assert.Equal(
            new Pause(FakeClient.Now, "it deletes too much") { By = "ada" },
            (await Client.FindJobAsync(JobId.Parse("b"), default))!.Pause
        );
    }

    [Fact]
    public async Task A_pause_reason_from_an_earlier_release_survives_an_export_and_an_undo()
    {
        await Host.PutJobAsync("old", JobJson("old"));
        var job = (await Client.FindJobAsync(JobId.Parse("old"), default))!;
        Client.SetJob(job with { Pause = new Pause(FakeClient.Now, "a\u001b" + new string('x', 5000)) });

        var applied = await ApplyAsync((await Host.GetAsync("/api/jobs:export?full=true")).Text, query: "?dryRun=true");
        await Host.SendAsync(HttpMethod.Post, "/api/changes", """{"action": "resume", "jobs": ["old"]}""");
        var undone = await Host.SendAsync(HttpMethod.Post, "/api/changes/latest/undo");

        Assert.Equal(["1 old unchanged"], GetResults(applied));
        Assert.Equal("undone", undone.Json.GetProperty("state").GetString());
        Assert.Equal(
            "a " + new string('x', 497) + "…",
            (await Client.FindJobAsync(JobId.Parse("old"), default))!.Pause!.Reason
        );
    }

    [Fact]
    public async Task The_paused_parameter_pauses_every_applied_job()
    {
        await Host.PutJobAsync("same", JobJson("same"));

        var dry = await ApplyAsync($"{JobJson("new")}\n{JobJson("same")}", query: "?paused=true&dryRun=true");
        var answer = await ApplyAsync($"{JobJson("new")}\n{JobJson("same")}", query: "?paused=true");

        Assert.Equal(["1 new created", "2 same changed"], GetResults(dry));
        Assert.Equal(GetResults(dry), GetResults(answer));
        Assert.All(Client.Projection.Current.Jobs, job => Assert.Equal("imported as paused", job.Pause?.Reason));
    }

    // Advances the node's fake clock until the request completes.
    private static async Task<BufferedResponse> AdvanceClockUntilDoneAsync(
        Task<BufferedResponse> applying,
        FakeTimeProvider clock
    )
    {
        using var timeout = new CancellationTokenSource(Patience);
        while (!applying.IsCompleted)
        {
            timeout.Token.ThrowIfCancellationRequested();
            clock.Advance(TimeSpan.FromSeconds(1));
            await Task.WhenAny(applying, Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System));
        }

        return await applying;
    }

    private static string JobJson(string name, string schedule = "@hourly") =>
        $$$"""{"name":"{{{name}}}","schedule":"{{{schedule}}}","work":{"kind":"shell","command":"true"}}""";

    private static string OwnedJobJson(string name, string owner) =>
        JobJson(name).Replace("\"work\"", $"\"labels\":{{\"owner\":\"{owner}\"}},\"work\"", StringComparison.Ordinal);

    private Task<BufferedResponse> ApplyAsync(string body, string type = NdjsonContentType, string query = "") =>
        Host.SendAsync(HttpMethod.Post, "/api/jobs:apply" + query, ApiHost.Json(Encoding.UTF8.GetBytes(body), type));

    private async Task<IReadOnlyList<JsonElement>> ExportAsync(string query) =>
        [
            .. (await Host.GetAsync("/api/jobs:export" + query))
                .Text.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => JsonElement.Parse(line)),
        ];

    private static IEnumerable<string> GetResults(BufferedResponse answer) =>
        answer
            .Json.GetProperty("items")
            .EnumerateArray()
            .Select(i =>
                $"{(i.TryGetProperty("item", out var item) ? item.ToString() : "")} {i.GetProperty("job")} {i.GetProperty("result")}"
            );

    private static List<string?> GetProblems(BufferedResponse answer, int item) =>
        [.. answer.Json.GetProperty("items")[item].GetProperty("problems").EnumerateArray().Select(p => p.GetString())];
}
