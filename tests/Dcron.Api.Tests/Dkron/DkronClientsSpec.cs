using Dcron.Core.Jobs;

namespace Dcron.Api.Tests.Dkron;

/// <summary>The exact requests of Dkron's client libraries, and the responses that each of them needs.</summary>
public sealed class DkronClientsSpec : DkronSpec
{
    private const string TerraformJob = """
        {"name":"tf-job","schedule":"0 */5 * * * *","timezone":"UTC","owner":"","owner_email":"","disabled":false,"tags":{"my_role":"web:1"},"retries":2,"dependent_jobs":null,"parent_job":"","processors":{"log":{"type":"log","forward":"true"}},"concurrency":"","executor":"shell","executor_config":{"allowed_exitcodes":"","command":"date","cwd":"","env":"","mem_limit_kb":"","project":"","shell":"false","timeout":""}}
        """;

    [Fact]
    public async Task Accepts_a_job_with_the_default_content_type_of_curl()
    {
        var answer = await SendRawAsync(
            """
            POST /v1/jobs HTTP/1.1
            Host: {host}
            User-Agent: curl/7.88.1
            Accept: */*
            Content-Length: {length}
            Content-Type: application/x-www-form-urlencoded
            """,
            MinimalJob
        );

        Assert.Equal((201, "application/json; charset=utf-8"), (answer.Status, answer.Headers["Content-Type"]));
    }

    [Fact]
    public async Task The_JavaScript_client_creates_lists_and_deletes_a_version_0_job()
    {
        var created = await SendRawAsync(
            """
            POST /v1/jobs HTTP/1.1
            accept: application/json
            content-type: application/json
            host: {host}
            content-length: {length}
            """,
            """{"name":"job_name","schedule":"0 30 * * * *","command":"/bin/true","shell":true,"owner":"Platform Team","owner_email":"platform@example.com","run_as_user":"deploy","environment_variables":["A=1"],"success_count":0,"error_count":0,"last_success":"0001-01-01T00:00:00Z","last_error":"0001-01-01T00:00:00Z","disabled":false,"tags":{"role":"dkron"},"retries":0,"dependent_jobs":null,"parent_job":"","processors":null,"concurrency":"allow"}"""
        );
        var listed = await SendRawAsync("GET /v1/jobs HTTP/1.1\naccept: application/json\nhost: {host}");
        var deleted = await SendRawAsync("DELETE /v1/jobs/job_name HTTP/1.1\naccept: application/json\nhost: {host}");

        Assert.Equal((201, 200, 200), (created.Status, listed.Status, deleted.Status));
        Assert.Equal("job_name", deleted.Json.GetProperty("name").GetString());
    }

    [Fact]
    public async Task The_2017_Python_client_works_with_the_legacy_executions_route()
    {
        const string headers =
            "\nHost: {host}\nUser-Agent: python-requests/2.18.4\nAccept-Encoding: gzip, deflate\nAccept: */*\nConnection: keep-alive";
        var probe = await SendRawAsync("GET /v1 HTTP/1.1" + headers);
        var created = await SendRawAsync(
            "POST /v1/jobs HTTP/1.1" + headers + "\nContent-Length: {length}\nContent-Type: application/json",
            MinimalJob
        );
        var run = await SendRawAsync("POST /v1/jobs/backup HTTP/1.1" + headers + "\nContent-Length: 0");
        var executions = await SendRawAsync("GET /v1/executions/backup HTTP/1.1" + headers);

        Assert.Equal("a", probe.Json.GetProperty("agent").GetProperty("name").GetString());
        Assert.Equal((201, 200, 200, "[]"), (created.Status, run.Status, executions.Status, executions.Body));
        Assert.Equal("backup", run.Json.GetProperty("name").GetString());
    }

    [Fact]
    public async Task Accepts_the_trailing_slashes_that_Pydkron_sends()
    {
        const string headers =
            "\nHost: {host}\nUser-Agent: python-requests/2.31.0\nAccept-Encoding: gzip, deflate\nAccept: */*";
        var created = await SendRawAsync(
            "POST /v1/jobs/ HTTP/1.1" + headers + "\nContent-Length: {length}\nContent-Type: application/json",
            MinimalJob
        );
        var status = await SendRawAsync("GET /v1/ HTTP/1.1" + headers);
        var executions = await SendRawAsync("GET /v1/jobs/backup/executions/ HTTP/1.1" + headers);
        var toggled = await SendRawAsync("POST /v1/jobs/backup/toggle HTTP/1.1" + headers + "\nContent-Length: 0");
        var gone = await SendRawAsync("GET /v1/jobs/nobody HTTP/1.1" + headers);

        Assert.Equal(
            (201, 200, 200, 200, 404),
            (created.Status, status.Status, executions.Status, toggled.Status, gone.Status)
        );
    }

    [Fact]
    public async Task The_Django_client_can_post_back_whole_records_with_null_parents()
    {
        const string headers =
            "\nHost: {host}\nUser-Agent: python-requests/2.32.3\nAccept-Encoding: gzip, deflate\nAccept: */*\nAuthorization: Basic ZGtyb246c2VjcmV0";
        const string job =
            """{"name": "job_cleanup", "schedule": "@manually", "executor": "shell", "tags": {"label": "testapp:1"}, "metadata": {"temp": "true"}, "disabled": false, "executor_config": {"shell": "true", "command": "./manage.py clear"}, "parent_job": null}""";
        await SendRawAsync(
            "POST /v1/jobs?runoncreate=true HTTP/1.1"
                + headers
                + "\nContent-Length: {length}\nContent-Type: application/json",
            job
        );
        var listed = await SendRawAsync("GET /v1/jobs?metadata%5Btemp%5D=true HTTP/1.1" + headers);
        var again = await SendRawAsync(
            "POST /v1/jobs HTTP/1.1" + headers + "\nContent-Length: {length}\nContent-Type: application/json",
            listed.Json[0].GetRawText()
        );

        Assert.Equal((200, 201), (listed.Status, again.Status));
        Assert.Single(Client.Commands.OfType<JobCommand.Run>());
        Assert.Equal(listed.Json[0].GetRawText(), (await GetAsync("/v1/jobs/job_cleanup")).Text);
    }

    [Fact]
    public async Task The_PHP_client_gets_only_200_or_201_on_success()
    {
        const string headers =
            "\nHost: {host}\nUser-Agent: GuzzleHttp/7\nContent-Type: application/json\nAccept: application/json";
        var created = await SendRawAsync(
            "POST /v1/jobs?runoncreate=1 HTTP/1.1" + headers + "\nContent-Length: {length}",
            MinimalJob
        );
        var run = await SendRawAsync("POST /v1/jobs/backup HTTP/1.1" + headers + "\nContent-Length: 0");
        var listed = await SendRawAsync(
            "GET /v1/jobs?metadata%5Ba%5D=b&_sort=name&_order=ASC&q=back&_start=0&_end=10 HTTP/1.1" + headers
        );
        foreach (var path in new[] { "/busy", "/leader", "/members", "/isleader", "/jobs/backup/executions" })
            Assert.Equal(200, (await SendRawAsync($"GET /v1{path} HTTP/1.1" + headers)).Status);

        Assert.Equal((201, 200, 200, "[]"), (created.Status, run.Status, listed.Status, listed.Body));
    }

    [Fact]
    public async Task The_Ruby_client_can_POST_to_jobs_and_to_busy()
    {
        const string headers =
            "\nHost: {host}\nUser-Agent: Swagger-Codegen/1.0.0/ruby\nContent-Type: application/json\nAccept: application/json\nExpect: ";
        Assert.Equal(
            201,
            (
                await SendRawAsync(
                    "POST /v1/jobs?runoncreate=true HTTP/1.1" + headers + "\nContent-Length: {length}",
                    MinimalJob
                )
            ).Status
        );
        Assert.Equal(200, (await SendRawAsync("POST /v1/busy HTTP/1.1" + headers + "\nContent-Length: 0")).Status);
    }

    [Fact]
    public async Task Terraform_reads_back_exactly_what_it_wrote()
    {
        var created = await SendRawAsync(
            "POST /v1/jobs HTTP/1.1\nHost: {host}\nUser-Agent: Go-http-client/1.1\nContent-Length: {length}\nContent-Type: application/json\nAccept-Encoding: gzip",
            TerraformJob
        );
        var read = await SendRawAsync(
            "GET /v1/jobs/tf-job HTTP/1.1\nHost: {host}\nUser-Agent: Go-http-client/1.1\nAccept-Encoding: gzip"
        );

        Assert.Equal((201, "tf-job"), (created.Status, created.Json.GetProperty("name").GetString()));
        var sent = System.Text.Json.JsonDocument.Parse(TerraformJob).RootElement;
        foreach (
            var field in new[]
            {
                "name",
                "parent_job",
                "schedule",
                "timezone",
                "owner",
                "owner_email",
                "retries",
                "executor",
                "executor_config",
                "concurrency",
                "tags",
                "dependent_jobs",
                "processors",
            }
        )
            Assert.True(
                System.Text.Json.JsonElement.DeepEquals(sent.GetProperty(field), read.Json.GetProperty(field)),
                $"{field}: {read.Json.GetProperty(field)}"
            );
    }

    [Fact]
    public async Task Terraform_gets_a_validation_error_as_plain_text()
    {
        var answer = await SendRawAsync(
            "POST /v1/jobs HTTP/1.1\nHost: {host}\nUser-Agent: Go-http-client/1.1\nContent-Length: {length}\nContent-Type: application/json",
            TerraformJob.Replace("0 */5", "*/5", StringComparison.Ordinal)
        );

        Assert.Equal(
            (
                400,
                "Job validation failed: can't parse job schedule: expected exactly 6 fields, found 5: [*/5 * * * *]."
            ),
            (answer.Status, answer.Body)
        );
    }

    [Fact]
    public async Task The_Java_client_can_send_null_for_every_optional_field()
    {
        var answer = await SendRawAsync(
            "POST /v1/jobs HTTP/1.1\nHost: {host}\nUser-Agent: Java/17.0.9\nContent-Type: application/json\nAccept: application/json, application/*+json\nContent-Length: {length}",
            """{"name":"spring-job","displayname":null,"schedule":"@every 10s","timezone":null,"owner":null,"owner_email":null,"disabled":null,"tags":null,"metadata":null,"retries":null,"parent_job":null,"processors":null,"concurrency":null,"executor":"http","executor_config":{"method":"POST","url":"http://localhost:9999/hook","headers":null,"body":null,"timeout":null,"expectCode":null,"expectBody":null,"debug":null},"status":null,"ephemeral":null,"expires_at":null}"""
        );

        Assert.Equal((201, "allow"), (answer.Status, answer.Json.GetProperty("concurrency").GetString()));
    }

    [Fact]
    public async Task An_exporter_can_list_a_thousand_jobs_and_executions_without_output()
    {
        await CreateAsync(MinimalJob);
        var jobs = await SendRawAsync(
            "GET /v1/jobs?_start=0&_end=1000&_sort=id&_order=ASC HTTP/1.1\nHost: {host}\nUser-Agent: Go-http-client/1.1"
        );
        var executions = await SendRawAsync(
            "GET /v1/jobs/backup/executions?output_size_limit=0 HTTP/1.1\nHost: {host}\nUser-Agent: Go-http-client/1.1"
        );

        Assert.Equal((200, "1", 200), (jobs.Status, jobs.Headers["X-Total-Count"], executions.Status));
    }

    [Fact]
    public async Task The_Dkron_web_UI_can_list_edit_run_and_toggle_jobs()
    {
        const string headers =
            "\nHost: {host}\nOrigin: http://localhost:3000\nAuthorization: Bearer undefined\nAccept: application/json\nContent-Type: application/json";
        var created = await SendRawAsync("POST /v1/jobs HTTP/1.1" + headers + "\nContent-Length: {length}", MinimalJob);
        var list = await SendRawAsync("GET /v1/jobs?_end=10&_order=ASC&_sort=id&_start=0 HTTP/1.1" + headers);
        var edited = await SendRawAsync(
            "PUT /v1/jobs/backup HTTP/1.1" + headers + "\nContent-Length: {length}",
            list.Json[0].GetRawText().Replace("\"retries\":0", "\"retries\":1", StringComparison.Ordinal)
        );
        var members = await SendRawAsync("GET /v1/members?_end=10&_order=ASC&_sort=id&_start=0 HTTP/1.1" + headers);
        var executions = await SendRawAsync(
            "GET /v1/jobs/backup/executions?_end=25&_order=DESC&_sort=started_at&_start=0&jobs=backup&output_size_limit=200 HTTP/1.1"
                + headers
        );
        var busy = await SendRawAsync("GET /v1/busy?_end=10&_order=ASC&_sort=id&_start=0 HTTP/1.1" + headers);

        Assert.Equal("backup", created.Json.GetProperty("id").GetString());
        Assert.Equal((201, 1), (edited.Status, edited.Json.GetProperty("retries").GetInt32()));
        Assert.All(new[] { list, members, executions, busy }, a =>
            Assert.True(a.Status == 200 && a.Headers.ContainsKey("X-Total-Count"))
        );
    }
}
