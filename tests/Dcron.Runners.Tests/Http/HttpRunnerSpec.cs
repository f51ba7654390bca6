using System.Collections.Immutable;
using System.Text;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Http;

namespace Dcron.Runners.Tests.Http;

public sealed class HttpRunnerSpec
{
    private readonly HttpRunner runner = new();

    [Fact]
    public async Task Succeeds_with_the_status_as_exit_code_and_the_response_as_output()
    {
        await using var server = new OneAnswerServer(OneAnswerServer.FormatResponse("hallo ü"));
        var run = Runs.Create(new HttpWork { Url = server.Url });
        Assert.Equal(RunEnd.Succeeded(200), await Runs.RunToEndAsync(runner, run));
        Assert.Equal("HTTP/1.1 200 OK\n\nhallo ü", run.Output.ToText());
    }

    [Fact]
    public async Task Writes_the_Remark_of_the_work_to_the_output_before_the_response()
    {
        await using var server = new OneAnswerServer(OneAnswerServer.FormatResponse("hallo"));
        var run = Runs.Create(
            new HttpWork
            {
                Url = server.Url,
                Remark = "the headers cannot be read: the request is sent without headers",
            }
        );
        Assert.Equal(RunEnd.Succeeded(200), await Runs.RunToEndAsync(runner, run));
        Assert.Equal(
            "the headers cannot be read: the request is sent without headers\nHTTP/1.1 200 OK\n\nhallo",
            run.Output.ToText()
        );
    }

    [Fact]
    public async Task Verbose_mode_shows_request_and_response_headers_with_secrets_masked()
    {
        await using var server = new OneAnswerServer(OneAnswerServer.FormatResponse("hallo"));
        var run = Runs.Create(
            new HttpWork
            {
                Url = server.Url + "a?b=c",
                Verbose = true,
                Headers = Headers(("Authorization", "Bearer hush"), ("X-Api-Token", "hush"), ("X-Name", "ann")),
            }
        );
        Assert.Equal(RunEnd.Succeeded(200), await Runs.RunToEndAsync(runner, run));

        var output = run.Output.ToText();
        Assert.StartsWith($"GET {server.Url}a?b=c\n", output, StringComparison.Ordinal);
        foreach (
            var line in new[]
            {
                "Authorization: ***\n",
                "X-Api-Token: ***\n",
                "X-Name: ***\n",
                "\nHTTP/1.1 200 OK\n",
                "Content-Length: 5\n",
            }
        )
            Assert.Contains(line, output, StringComparison.Ordinal);
        Assert.EndsWith("\n\nhallo", output, StringComparison.Ordinal);
        Assert.DoesNotContain("hush", output, StringComparison.Ordinal);
    }

    // The server keeps each connection open but serves no second request on it.
    [Fact]
    public async Task Sends_each_request_on_a_new_connection()
    {
        var idle = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var server = new OneAnswerServer(
            async (_, to) =>
            {
                await to.WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray());
                await idle.Task;
            }
        );
        for (var i = 0; i < 3; i++)
            Assert.Equal(
                RunEnd.Succeeded(200),
                await Runs.RunToEndAsync(runner, Runs.Create(new HttpWork { Url = server.Url }))
            );
        idle.SetResult();

        Assert.Equal(3, server.Requests.Count);
    }

    [Fact]
    public async Task Identifies_the_attempt_in_request_headers()
    {
        await using var server = new OneAnswerServer(OneAnswerServer.FormatResponse(""));
        await Runs.RunToEndAsync(runner, Runs.Create(new HttpWork { Url = server.Url }));
        var request = Assert.Single(server.Requests);
        Assert.Equal("GET / HTTP/1.1", request.Line);
        Assert.Equal("backup", request.Headers["X-Dcron-Job"]);
        Assert.Equal("backup.20261124T070000Z", request.Headers["X-Dcron-Execution-Id"]);
        Assert.Equal("backup.20261124T070000Z", request.Headers["Idempotency-Key"]);
        Assert.Equal("2", request.Headers["X-Dcron-Attempt"]);
        Assert.Equal("2026-11-24T07:00:00Z", request.Headers["X-Dcron-Due-Time"]);
        Assert.Equal("dcron", request.Headers["User-Agent"]);
        Assert.Equal("gzip, deflate, br", request.Headers["Accept-Encoding"]);
    }

    [Fact]
    public async Task Sends_the_configured_method_headers_and_body()
    {
        await using var server = new OneAnswerServer(OneAnswerServer.FormatResponse(""));
        var work = new HttpWork
        {
            Method = "PATCH",
            Url = server.Url.Replace("://", "://me:s%40fe@", StringComparison.Ordinal) + "a?b=c",
            Headers = Headers(
                ("Content-Type", "application/json"),
                ("X-Name", "ünë"),
                ("Idempotency-Key", "mine"),
                ("User-Agent", "mine too")
            ),
            Body = "{\"ü\":1}",
        };
        Assert.Equal(RunEnd.Succeeded(200), await Runs.RunToEndAsync(runner, Runs.Create(work)));
        var request = Assert.Single(server.Requests);
        Assert.Equal(("PATCH /a?b=c HTTP/1.1", "{\"ü\":1}"), (request.Line, request.Body));
        Assert.Equal("application/json", request.Headers["Content-Type"]);
        Assert.Equal("ünë", request.Headers["X-Name"]);
        Assert.Equal("mine", request.Headers["Idempotency-Key"]);
        Assert.Equal("mine too", request.Headers["User-Agent"]);
        Assert.Equal("Basic " + Convert.ToBase64String("me:s@fe"u8), request.Headers["Authorization"]);
    }

    [Theory]
    [InlineData("503 Service Unavailable", new int[0], "status 503, expected 200 to 299")]
    [InlineData("204 No Content", new[] { 200, 201 }, "status 204, expected 200, 201")]
    [InlineData("204 No Content", new int[0], "")]
    [InlineData("404 Not Found", new[] { 404 }, "")]
    public async Task Checks_the_status_against_the_expected_codes(string status, int[] expected, string reason)
    {
        await using var server = new OneAnswerServer(OneAnswerServer.FormatResponse("", status));
        var end = await Runs.RunToEndAsync(
            runner,
            Runs.Create(new HttpWork { Url = server.Url, ExpectedStatus = [.. expected] })
        );
        Assert.Equal(
            new RunEnd(reason is "" ? Outcome.Succeeded : Outcome.Failed, int.Parse(status[..3]), reason),
            end
        );
    }

    [Theory]
    [InlineData("^ok \\d+$", "")]
    [InlineData("^nok", "the body does not match '^nok'")]
    [InlineData("(", "the expected body is no regular expression")]
    [InlineData("(([o ]|[k 4])+)+x", "the body does not match")]
    [InlineData("(o)\\1", "can be used here")]
    public async Task Checks_the_body_against_the_expected_pattern(string pattern, string reason)
    {
        var body = pattern.StartsWith("((", StringComparison.Ordinal)
            ? string.Concat(Enumerable.Repeat("ok 4", 20))
            : "ok 42";
        await using var server = new OneAnswerServer(OneAnswerServer.FormatResponse(body));
        var end = await Runs.RunToEndAsync(
            runner,
            Runs.Create(new HttpWork { Url = server.Url, ExpectedBody = pattern })
        );
        Assert.Equal((reason is "" ? Outcome.Succeeded : Outcome.Failed, 200), (end.Outcome, end.ExitCode));
        Assert.Contains(reason, end.Reason, StringComparison.Ordinal);
    }

    // By default .NET sends the request up to four times, which could repeat the server's work.
    [Theory]
    [InlineData("GET")]
    [InlineData("POST")]
    public async Task Does_not_retry_when_the_server_closes_without_a_response(string method)
    {
        await using var server = new OneAnswerServer((_, _) => Task.CompletedTask);

        Assert.Equal(
            Outcome.Failed,
            (await Runs.RunToEndAsync(runner, Runs.Create(new HttpWork { Method = method, Url = server.Url }))).Outcome
        );

        Assert.Single(server.Requests);
    }

    [Fact]
    public async Task Shares_no_cookies_between_jobs()
    {
        await using var server = new OneAnswerServer(
            OneAnswerServer.FormatResponse("", headers: "Set-Cookie: session=1\r\n")
        );
        await Runs.RunToEndAsync(runner, Runs.Create(new HttpWork { Url = server.Url }));
        await Runs.RunToEndAsync(runner, Runs.Create(new HttpWork { Url = server.Url }));
        Assert.DoesNotContain("Cookie", server.Requests[1].Headers.Keys);
    }

    [Fact]
    public Task Reports_a_refused_connection() =>
        AssertFailsAsync(new HttpWork { Url = "http://127.0.0.1:1/" }, "could not connect to 127.0.0.1:1: ");

    [Fact]
    public Task Reports_an_unknown_host() =>
        AssertFailsAsync(
            new HttpWork { Url = "http://no-such-host.invalid/" },
            "the host of no-such-host.invalid was not found"
        );

    [Fact]
    public async Task Reports_a_connection_closed_without_a_response()
    {
        await using var server = new OneAnswerServer("");
        await AssertFailsAsync(new HttpWork { Url = server.Url }, "closed the connection without a whole answer");
    }

    [Fact]
    public async Task Reports_a_truncated_response()
    {
        await using var server = new OneAnswerServer("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nhalf");
        var run = Runs.Create(new HttpWork { Url = server.Url });
        var end = await Runs.RunToEndAsync(runner, run);
        Assert.Equal((Outcome.Failed, 200), (end.Outcome, end.ExitCode));
        Assert.StartsWith("the answer broke off after 4 bytes", end.Reason, StringComparison.Ordinal);
        Assert.EndsWith("half", run.Output.ToText(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("deflate")]
    [InlineData("br")]
    public async Task Reports_a_response_that_does_not_match_its_Content_Encoding(string encoding)
    {
        await using var server = new OneAnswerServer(
            $"HTTP/1.1 200 OK\r\nContent-Encoding: {encoding}\r\nContent-Length: 19\r\n\r\nnot compressed text"
        );
        var end = await Runs.RunToEndAsync(runner, Runs.Create(new HttpWork { Url = server.Url }));
        Assert.Equal((Outcome.Failed, 200), (end.Outcome, end.ExitCode));
        Assert.StartsWith("the response cannot be decoded after 0 bytes", end.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ftp://example.com", "GET", "X", "v", "is not an absolute http or https URL")]
    [InlineData("no url", "GET", "X", "v", "is not an absolute http or https URL")]
    [InlineData("http://localhost:1", "GE T", "X", "v", "'GE T' is not an HTTP method")]
    [InlineData("http://localhost:1", "GET", "X Y", "v", "'X Y' is not a header's name")]
    [InlineData("http://localhost:1", "GET", "X", "a\r\nEvil: b", "the value of the header 'X' contains a line end")]
    public Task Rejects_an_invalid_URL_method_or_header(
        string url,
        string method,
        string header,
        string value,
        string reason
    ) =>
        AssertFailsAsync(
            new HttpWork
            {
                Url = url,
                Method = method,
                Headers = Headers((header, value)),
            },
            reason
        );

    [Theory]
    [InlineData("", "stopped before the answer came", null)]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nhalf", "stopped while the answer was being read", 200)]
    public async Task Aborts_the_request_when_the_attempt_is_stopped(string sent, string reason, int? status)
    {
        using var stop = new CancellationTokenSource();
        var waiting = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var server = new OneAnswerServer(
            async (_, to) =>
            {
                await to.WriteAsync(Encoding.ASCII.GetBytes(sent));
                await to.FlushAsync();
                await waiting.Task;
            }
        );
        var run = Runs.Create(new HttpWork { Url = server.Url });
        var ending = Runs.RunToEndAsync(runner, run, stop.Token);
        await Runs.Until(
            () => sent is "" ? server.Requests.Count > 0 : run.Output.BytesWritten > 0,
            "the request is under way"
        );
        await stop.CancelAsync();
        Assert.Equal(RunEnd.Failed(reason, status), await ending);
        waiting.SetResult();
    }

    private static ImmutableSortedDictionary<string, string> Headers(params (string Name, string Value)[] headers) =>
        headers.ToImmutableSortedDictionary(h => h.Name, h => h.Value);

    private async Task AssertFailsAsync(HttpWork work, string reason)
    {
        var end = await Runs.RunToEndAsync(runner, Runs.Create(work));
        Assert.Equal((Outcome.Failed, null), (end.Outcome, end.ExitCode));
        Assert.Contains(reason, end.Reason, StringComparison.Ordinal);
    }
}
