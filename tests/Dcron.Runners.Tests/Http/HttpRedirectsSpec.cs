using System.Collections.Immutable;
using System.Text;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Http;

namespace Dcron.Runners.Tests.Http;

/// <summary>Tests which redirects are followed, and which headers and bodies are forwarded.</summary>
public sealed class HttpRedirectsSpec
{
    private static readonly ImmutableSortedDictionary<string, string> JobHeaders = new Dictionary<string, string>
    {
        ["Authorization"] = "Bearer hush",
        ["Cookie"] = "session=hush",
        ["PRIVATE-KEY"] = "hush",
        ["Accept"] = "text/csv",
        ["Content-Type"] = "text/x",
    }.ToImmutableSortedDictionary();

    private readonly HttpRunner runner = new();

    [Theory]
    [InlineData("301 Moved", "POST", "GET")]
    [InlineData("302 Found", "POST", "GET")]
    [InlineData("302 Found", "PUT", "PUT")]
    [InlineData("303 See Other", "PUT", "GET")]
    [InlineData("303 See Other", "HEAD", "HEAD")]
    [InlineData("307 Temporary Redirect", "POST", "POST")]
    [InlineData("308 Permanent Redirect", "PATCH", "PATCH")]
    public async Task A_redirect_to_the_same_server_forwards_all_headers(
        string status,
        string method,
        string redirectedMethod
    )
    {
        await using var server = StartRedirectingServer("/there", status);

        Assert.Equal(
            RunEnd.Succeeded(200),
            await Runs.RunToEndAsync(
                runner,
                Runs.Create(
                    new HttpWork
                    {
                        Url = server.Url,
                        Method = method,
                        Headers = JobHeaders,
                        Body = "the body",
                    }
                )
            )
        );

        var last = server.Requests[^1];
        Assert.Equal(
            ($"{redirectedMethod} /there HTTP/1.1", method == redirectedMethod ? "the body" : ""),
            (last.Line, last.Body)
        );
        foreach (var name in (string[])["Authorization", "Cookie", "PRIVATE-KEY", "Accept"])
            Assert.Equal(JobHeaders[name], last.Headers[name]);
    }

    [Fact]
    public async Task A_redirect_to_another_server_drops_and_reports_sensitive_headers()
    {
        await using var other = new OneAnswerServer(OneAnswerServer.FormatResponse("arrived"));
        await using var server = StartRedirectingServer(other.Url + "there", "307 Temporary Redirect");
        var run = Runs.Create(
            new HttpWork
            {
                Url = server.Url.Replace("://", "://me:hush@", StringComparison.Ordinal),
                Method = "POST",
                Headers = JobHeaders.Remove("Authorization"),
                Body = "the body",
            }
        );

        Assert.Equal(RunEnd.Succeeded(200), await Runs.RunToEndAsync(runner, run));

        var last = Assert.Single(other.Requests);
        Assert.Equal(
            ("POST /there HTTP/1.1", "the body", "text/csv", "text/x", "backup"),
            (last.Line, last.Body, last.Headers["Accept"], last.Headers["Content-Type"], last.Headers["X-Dcron-Job"])
        );
        Assert.DoesNotContain(last.Headers, h =>
            h.Value.Contains("hush", StringComparison.Ordinal) || h.Key is "Authorization"
        );
        Assert.Equal(
            $"[redirected to localhost:{other.Port}, without the job's headers Cookie, PRIVATE-KEY, Authorization]\nHTTP/1.1 200 OK\n\narrived",
            run.Output.ToText()
        );
    }

    // A redirect issued by another server is not trusted with the credentials either.
    [Fact]
    public async Task Dropped_headers_are_not_restored_on_a_redirect_back_to_the_origin()
    {
        OneAnswerServer? first = null;
        await using var other = new OneAnswerServer(
            (_, to) =>
                to.WriteAsync(
                        Encoding.ASCII.GetBytes(
                            OneAnswerServer.FormatResponse("", "307 Back", $"Location: {first!.Url}there\r\n")
                        )
                    )
                    .AsTask()
        );
        await using var server = first = StartRedirectingServer(other.Url, "307 Away");

        Assert.Equal(
            RunEnd.Succeeded(200),
            await Runs.RunToEndAsync(runner, Runs.Create(new HttpWork { Url = server.Url, Headers = JobHeaders }))
        );

        Assert.DoesNotContain("Authorization", server.Requests[^1].Headers.Keys);
    }

    [Fact]
    public async Task Stops_a_redirect_loop_after_ten_redirects()
    {
        await using var server = new OneAnswerServer(
            OneAnswerServer.FormatResponse("", "302 Found", "Location: /\r\n")
        );
        var end = await Runs.RunToEndAsync(runner, Runs.Create(new HttpWork { Url = server.Url }));
        Assert.Equal(302, end.ExitCode);
        Assert.Contains("redirects are followed 10 times at most", end.Reason, StringComparison.Ordinal);
        Assert.Equal(11, server.Requests.Count);
    }

    [Fact]
    public async Task Does_not_follow_a_redirect_whose_status_is_expected()
    {
        await using var server = StartRedirectingServer("/there", "301 Moved");
        Assert.Equal(
            RunEnd.Succeeded(301),
            await Runs.RunToEndAsync(runner, Runs.Create(new HttpWork { Url = server.Url, ExpectedStatus = [301] }))
        );
    }

    private static OneAnswerServer StartRedirectingServer(string to, string status) =>
        new(
            (request, stream) =>
                stream
                    .WriteAsync(
                        Encoding.ASCII.GetBytes(
                            request.Line.Contains("/there", StringComparison.Ordinal)
                                ? OneAnswerServer.FormatResponse("")
                                : OneAnswerServer.FormatResponse("", status, $"Location: {to}\r\n")
                        )
                    )
                    .AsTask()
        );
}
