using System.Net;
using System.Text;
using System.Text.Json;
using Dcron.Core.Primitives;

namespace Dcron.SystemTests.EndToEnd;

public sealed class DkronOnOneNodeSpec(OneNode node) : IClassFixture<OneNode>
{
    [Fact]
    public async Task A_job_runs_and_its_execution_is_listed_found_and_counted()
    {
        await PostAsync(
            "/v1/jobs",
            """{"name":"tick","schedule":"@every 1s","executor":"shell","executor_config":{"command":"echo $ENV_JOB_NAME","shell":"true"},"tags":{"server":"true:1"}}""",
            201
        );
        JsonElement executions = default;
        await node.UntilAsync("two executions are listed", async () =>
            (executions = await GetAsync("/v1/jobs/tick/executions")).GetArrayLength() >= 2
        );
        await PostAsync("/v1/jobs/tick/toggle", null, 200);

        var one = executions.EnumerateArray().Last();
        var shown = await GetAsync("/v1/jobs/tick/executions/" + one.GetProperty("id").GetString());
        Assert.Equal(
            ("tick\n", true, 1),
            (
                shown.GetProperty("output").GetString(),
                shown.GetProperty("success").GetBoolean(),
                shown.GetProperty("attempt").GetInt32()
            )
        );
        await node.UntilAsync("the successes are counted", async () =>
            await GetAsync("/v1/jobs/tick") is var job
            && job.GetProperty("success_count").GetInt32() >= 2
            && job.GetProperty("status").GetString() == "success"
        );
    }

    [Fact]
    public async Task A_job_that_cannot_run_fails_with_the_reason_as_output()
    {
        await PostAsync(
            "/v1/jobs?runoncreate=true",
            """{"name":"other-job","schedule":"@manually","executor":"other","executor_config":{"topic":"x"}}""",
            201
        );
        JsonElement executions = default;
        await node.UntilAsync("its execution has ended", async () =>
            (executions = await GetAsync("/v1/jobs/other-job/executions")).GetArrayLength() == 1
            && executions[0].GetProperty("finished_at").GetString() != "0001-01-01T00:00:00Z"
        );

        Assert.Equal(
            (false, "executor 'other' is not present: Dcron runs shell, http, grpc, nats, rabbitmq, kafka"),
            (executions[0].GetProperty("success").GetBoolean(), executions[0].GetProperty("output").GetString())
        );
    }

    [Fact]
    public async Task A_job_that_is_created_within_its_grace_period_runs_once()
    {
        var schedule = $"@after {Instants.Format(TimeProvider.System.GetUtcNow().AddMinutes(-5))} <PT1H";
        var job =
            $$"""{"name":"late","schedule":"{{schedule}}","executor":"shell","executor_config":{"command":"true"} }""";

        await Task.WhenAll(PostAsync("/v1/jobs", job, 201), PostAsync("/v1/jobs", job, 201));
        await node.UntilAsync("it has run", async () =>
            (await GetAsync("/v1/jobs/late")).GetProperty("success_count").GetInt32() > 0
        );
        await PostAsync("/v1/jobs", job, 201);

        var shown = await GetAsync("/api/jobs/late");
        Assert.Equal((1, "idle"), (shown.GetProperty("last").GetArrayLength(), shown.GetProperty("state").GetString()));
    }

    [Fact]
    public async Task A_running_job_is_listed_by_the_busy_endpoint()
    {
        await PostAsync(
            "/v1/jobs?runoncreate",
            """{"name":"sleeper","schedule":"@manually","executor":"shell","executor_config":{"command":"sleep 120"}}""",
            201
        );

        await node.UntilAsync("it is busy", async () =>
            (await GetAsync("/v1/busy")).EnumerateArray().Any(e => e.GetProperty("job_name").GetString() == "sleeper")
        );
        await node.UntilAsync("it is counted as running", async () =>
            (await node.Process.Http.GetStringAsync(new Uri("/metrics", UriKind.Relative))).Contains(
                "dcron_attempts_running",
                StringComparison.Ordinal
            )
        );
        Assert.Equal(OneNode.Name, (await GetAsync("/v1/leader")).GetProperty("Name").GetString());
    }

    [Fact]
    public async Task The_files_processor_writes_the_output_to_a_file_and_the_history_can_be_deleted()
    {
        var folder = Path.Combine(node.Directory, "outputs");
        var job =
            """{"name":"filed","schedule":"@manually","executor":"shell","executor_config":{"command":"echo hallo"},"tags":{"server":"true:1"},"processors":{"files":{"log_dir":"<folder>"}}}""";
        await PostAsync("/v1/jobs?runoncreate", job.Replace("<folder>", folder, StringComparison.Ordinal), 201);
        JsonElement executions = default;
        await node.UntilAsync("it has run", async () =>
            (executions = await GetAsync("/v1/jobs/filed/executions")).GetArrayLength() == 1
            && executions[0].GetProperty("success").GetBoolean()
        );

        var path = executions[0].GetProperty("output").GetString()!;
        Assert.Equal((folder, "hallo\n"), (Path.GetDirectoryName(path), await File.ReadAllTextAsync(path)));
        await node.UntilAsync("it is counted", async () =>
            (await GetAsync("/v1/jobs/filed")).GetProperty("success_count").GetInt32() == 1
        );

        using var deleted = await node.Process.Http.DeleteAsync(new Uri("/v1/jobs/filed/executions", UriKind.Relative));
        Assert.Equal(
            (HttpStatusCode.OK, 0),
            (
                deleted.StatusCode,
                JsonElement.Parse(await deleted.Content.ReadAsStringAsync()).GetProperty("success_count").GetInt32()
            )
        );
        Assert.Equal("[]", (await GetAsync("/v1/jobs/filed/executions")).GetRawText());
    }

    [Fact]
    public async Task A_short_run_finishes_before_the_run_request_returns()
    {
        await PostAsync(
            "/v1/jobs",
            """{"name":"short","schedule":"@manually","executor":"shell","executor_config":{"command":"echo done"}}""",
            201
        );
        await node.UntilAsync("a run is listed as soon as it is answered", async () =>
        {
            await PostAsync("/v1/jobs/short", null, 200);
            var listed = await GetAsync("/v1/jobs/short/executions");
            return listed.GetArrayLength() > 0 && listed[0].GetProperty("output").GetString() == "done\n";
        });
    }

    [Fact]
    public async Task An_ephemeral_job_is_deleted_after_its_first_successful_run()
    {
        await PostAsync(
            "/v1/jobs",
            """{"name":"short-lived","schedule":"@every 1s","executor":"shell","executor_config":{"command":"true"},"ephemeral":true}""",
            201
        );

        await node.UntilAsync("it is gone", async () =>
            (await GetAsync("/v1/jobs"))
                .EnumerateArray()
                .All(job => job.GetProperty("name").GetString() != "short-lived")
        );
    }

    [Fact]
    public async Task Every_metric_of_Dcron_is_documented()
    {
        var page = Page.Load("docs/reference/metrics.md").Text;
        // A histogram is only exported after its first value, and the node may not have run a job yet.
        await PostAsync(
            "/v1/jobs",
            """{"name":"measured","schedule":"@manually","executor":"shell","executor_config":{"command":"true"}}""",
            201
        );
        var scraped = await Until.SeenAsync(
            "a journal write is measured",
            () => node.Process.Http.GetStringAsync(new Uri("/metrics", UriKind.Relative)),
            text => text.Contains("# TYPE dcron_journal_write_duration_seconds ", StringComparison.Ordinal)
        );
        var metrics = scraped
            .Split('\n')
            .Where(line => line.StartsWith("# TYPE d", StringComparison.Ordinal))
            .Select(line => line.Split(' ')[2])
            .Where(name => !name.StartsWith("dotnet_", StringComparison.Ordinal));

        Assert.All(metrics, name => Assert.Contains($"`{name}", page, StringComparison.Ordinal));
    }

    private async Task<JsonElement> GetAsync(string path) =>
        JsonElement.Parse(await node.Process.Http.GetStringAsync(new Uri(path, UriKind.Relative)));

    private async Task PostAsync(string path, string? body, int status)
    {
        using var content = new StringContent(body ?? "", Encoding.UTF8, "application/x-www-form-urlencoded");
        using var response = await node.Process.Http.PostAsync(new Uri(path, UriKind.Relative), content);
        Assert.True(
            response.StatusCode == (HttpStatusCode)status,
            $"{response.StatusCode}: {await response.Content.ReadAsStringAsync()}"
        );
    }
}
