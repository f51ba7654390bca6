using System.Text;
using System.Text.Json;
using CsCheck;

namespace Dcron.Api.Tests.Dkron;

public sealed class DkronFuzzSpec : DkronSpec
{
    private static readonly Gen<string> Words = Gen.OneOf(
        "backup",
        "@daily",
        "@every 1s",
        "@at 2026-11-24T07:00:00Z",
        "0 0 ~ * * *",
        "0 0 0 13 * 5",
        "TZ=",
        "TZ=UTC 0 * * * * *",
        "Europe/Berlin",
        "Local",
        "shell",
        "http",
        "kafka",
        "x:1",
        "x:",
        "",
        "allow",
        "forbid",
        "[\"a: b\"]",
        "\u0000",
        "é",
        "1h",
        "2xx"
    );

    private static readonly Gen<string> Texts = Gen.OneOf(Words, Words, Gen.String.Where(t => !t.Any(char.IsSurrogate)))
        .Select(t => JsonSerializer.Serialize(t));

    private static readonly Gen<string> Maps = Gen.Select(
            Gen.OneOf(
                "command",
                "shell",
                "env",
                "timeout",
                "mem_limit",
                "su",
                "payload",
                "url",
                "method",
                "headers",
                "expectCode",
                "expectBody",
                "dc",
                "role",
                ""
            ),
            Texts,
            (k, v) => $"\"{k}\":{v}"
        )
        .Array[0, 5]
        .Select(members => "{" + string.Join(',', members) + "}");

    private static readonly Gen<string> JsonValues = Gen.OneOf(
        Texts,
        Maps,
        Gen.OneOf(
            "null",
            "true",
            "-1",
            "1e400",
            "[]",
            "[null,\"a\"]",
            "\"\\ud800\"",
            "{\"log\":{\"forward\":\"true\"}}"
        )
    );

    private static readonly Gen<string> Fields = Gen.OneOf(
        "displayname",
        "timezone",
        "owner",
        "success_count",
        "last_success",
        "disabled",
        "tags",
        "metadata",
        "retries",
        "dependent_jobs",
        "parent_job",
        "processors",
        "concurrency",
        "status",
        "next",
        "ephemeral",
        "starts_at",
        "expires_at",
        "Executor",
        "id",
        "unknown"
    );

    private static readonly Gen<string> Schedules = Gen.OneOf(
        Gen.OneOf("\"@daily\"", "\"0 0 ~ * * *\"", "\"0 0 0 13 * 5\"", "\"TZ=Asia/Tokyo 0 * * * * *\""),
        Texts
    );

    private static readonly Gen<string> Bodies = Gen.Select(
        Schedules,
        Gen.OneOf("shell", "http", "kafka", ""),
        Maps,
        Gen.Select(Fields, JsonValues, (f, v) => $"\"{f}\":{v}").Array[0, 2],
        (schedule, executor, config, more) =>
            $"{{\"name\":\"backup\",\"schedule\":{schedule},\"executor\":\"{executor}\",\"executor_config\":{config}{string.Concat(more.Select(m => "," + m))}}}"
    );

    [Fact]
    public async Task Saving_any_job_causes_no_server_error_and_saved_jobs_round_trip()
    {
        var saves = 0;
        await Bodies
            .Seeded()
            .SampleAsync(
                async body =>
                {
                    var saved = await PostAsync("/v1/jobs", body);
                    Assert.True(saved.Status is 201 or 400 or 404, $"{saved.Status}: {saved.Text}");
                    if (saved.Status != 201)
                        return;

                    saves++;
                    var read = await GetAsync("/v1/jobs/backup");
                    var again = await SendAsync(HttpMethod.Put, "/v1/jobs/backup", read.Text);
                    Assert.True(again.Status == 201, $"{read.Text}\n{again.Status}: {again.Text}");
                    Assert.Equal(read.Text, (await GetAsync("/v1/jobs/backup")).Text);
                    await SendAsync(HttpMethod.Delete, "/v1/jobs/backup");
                },
                iter: 600,
                threads: 1
            );
        Assert.True(saves > 60, $"only {saves} of the jobs were acceptable");
    }

    private static readonly Gen<string> Names = Gen.OneOf(Words, Gen.String, Gen.Const("1795519518000741100-n1"))
        .Select(name => Uri.EscapeDataString(name.Replace("\0", "%00")));

    private static readonly Gen<string> Paths = Gen.Select(
        Gen.OneOf(
            "/v1",
            "/v1/{0}",
            "/v1/members",
            "/v1/leader",
            "/v1/isleader",
            "/v1/leave",
            "/v1/busy",
            "/v1/pause",
            "/v1/unpause",
            "/v1/restore",
            "/v1/jobs",
            "/v1/jobs/{0}",
            "/v1/jobs/{0}/run",
            "/v1/jobs/{0}/toggle",
            "/v1/jobs/backup/toggle",
            "/v1/jobs/{0}/executions",
            "/v1/jobs/backup/executions",
            "/v1/jobs/backup/executions/{0}",
            "/v1/executions/{0}",
            "/health",
            "/debug/vars"
        ),
        Names,
        Gen.OneOf("", "", "/"),
        (path, name, end) => string.Format(path, name) + end
    );

    private static readonly Gen<string> Queries = Gen.Select(
            Gen.OneOf(
                "_sort",
                "_order",
                "_start",
                "_end",
                "q",
                "status",
                "disabled",
                "metadata[a]",
                "metadata[",
                "metadata[]",
                "output_size_limit",
                "pretty",
                "runoncreate",
                "dryrun",
                "%00",
                ""
            ),
            Gen.OneOf(
                Words,
                Gen.OneOf("DESC", "ASC", "id", "next", "-1", "99999999999999999999"),
                Gen.Int.Select(i => i.ToString())
            ),
            (k, v) => $"{k}={Uri.EscapeDataString(v)}"
        )
        .Array[0, 4]
        .Select(parts => parts.Length == 0 ? "" : "?" + string.Join('&', parts));

    private static readonly Gen<(string Name, string Value)> Headers = Gen.Select(
        Gen.OneOf(
            "Accept",
            "Accept-Encoding",
            "Authorization",
            "X-Dkron-Token",
            "Origin",
            "Access-Control-Request-Headers",
            "Access-Control-Request-Private-Network",
            "Expect",
            "Cookie",
            "If-Match",
            "Range",
            "X-Http-Method-Override",
            "Referer"
        ),
        Gen.OneOf(
            "",
            "*/*",
            "text/html",
            "application/json;q=x",
            "Bearer undefined",
            "null",
            "http://localhost:1",
            "http://attacker.example",
            "bytes=0-1",
            "DELETE",
            "a=b; c",
            new string('x', 4000)
        )
    );

    private static readonly Gen<string> ContentTypes = Gen.OneOf(
        "application/json",
        "application/x-www-form-urlencoded",
        "text/plain; charset=utf-16",
        "multipart/form-data; boundary=b",
        "multipart/form-data",
        "image/png"
    );

    private static readonly Gen<string> Contents = Gen.OneOf(
        Bodies,
        JsonValues,
        Gen.String,
        Gen.Const(""),
        Gen.Const(new string('[', 5000)),
        Gen.OneOf(Bodies, JsonValues)
            .Select(job =>
                $"--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"jobs.json\"\r\n\r\n[{job}]\r\n--b--\r\n"
            )
    );

    [Fact]
    public async Task No_request_causes_an_unexpected_server_error()
    {
        await CreateAsync(MinimalJob);
        var requests = Gen.Select(
            Gen.OneOf("GET", "GET", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "HEAD"),
            Paths,
            Queries,
            Headers.Array[0, 3],
            ContentTypes,
            Contents
        );
        await requests
            .Seeded()
            .SampleAsync(
                async request =>
                {
                    var (method, path, query, headers, type, body) = request;
                    var content = method is "GET" or "HEAD" ? null : ApiHost.Json(Encoding.UTF8.GetBytes(body), type);
                    var answer = await Host.SendAsync(HttpMethod.Parse(method), path + query, content, message =>
                    {
                        foreach (var (name, value) in headers)
                            message.Headers.TryAddWithoutValidation(name, value);
                    });
                    // A 5xx is expected only if an earlier request has paused job submissions.
                    var isExpected = answer.Status < 500 || answer.Text == "New job submissions are currently paused";
                    Assert.True(isExpected, $"{method} {path}{query} was answered by {answer.Status}: {answer.Text}");
                },
                iter: 800,
                threads: 1
            );
    }
}
