using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Http;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Runners.Tests.Http;

public sealed class HttpConnectionsSpec
{
    private const int Requests = 4 * HttpConnections.BusyRequestThreshold;

    private readonly HttpRunner runner = new();
    private readonly FakeTimeProvider clock = new();

    [Fact]
    public async Task Reuses_connections_only_while_the_request_rate_is_high()
    {
        await using var server = new OneAnswerServer(AnswerAsync) { KeepsAlive = true };
        var work = new HttpWork { Url = server.Url };

        for (var i = 0; i < Requests; i++)
            Assert.Equal(RunEnd.Succeeded(200), await SendAsync(work));
        var whileBusy = server.Connections;
        clock.Advance(TimeSpan.FromSeconds(2));
        for (var i = 0; i < 3; i++)
            await SendAsync(work);

        Assert.InRange(whileBusy, HttpConnections.BusyRequestThreshold, Requests / 2);
        Assert.Equal(whileBusy + 3, server.Connections);
    }

    [Fact]
    public async Task A_job_that_disables_connection_reuse_or_has_other_TLS_options_gets_a_new_connection()
    {
        await using var server = new OneAnswerServer(AnswerAsync) { KeepsAlive = true };
        var work = new HttpWork { Url = server.Url };
        for (var i = 0; i < Requests; i++)
            await SendAsync(work);
        var before = server.Connections;

        await SendAsync(work with { NewConnection = true });
        await SendAsync(work with { Tls = HttpTls.Default with { SkipVerify = true } });

        Assert.Equal(before + 2, server.Connections);
    }

    [Theory]
    [InlineData("GET", null)]
    [InlineData("POST", null)]
    [InlineData("POST", "{}")]
    public async Task A_request_on_a_dropped_shared_connection_fails_without_a_retry(string method, string? body)
    {
        await using var server = new OneAnswerServer(DropAsync) { KeepsAlive = true };
        var work = new HttpWork
        {
            Url = server.Url,
            Method = method,
            Body = body,
        };
        for (var i = 0; i < Requests; i++)
            await SendAsync(work);

        var end = await SendAsync(work with { Url = server.Url + "drop" });

        Assert.Equal(Outcome.Failed, end.Outcome);
        Assert.Equal(Requests + 1, server.Requests.Count);

        static Task DropAsync(OneAnswerServer.Request request, Stream to) =>
            request.Line.Contains("/drop", StringComparison.Ordinal)
                ? to.DisposeAsync().AsTask()
                : AnswerAsync(request, to);
    }

    [Theory]
    [InlineData("Expect=100-continue", null)]
    [InlineData("expect=100-Continue", "{}")]
    [InlineData("Connection=close", null)]
    [InlineData("Connection=keep-alive", "{}")]
    [InlineData("Upgrade=h2c", null)]
    [InlineData("Content-Length=0", null)]
    [InlineData("Authorization=Negotiate", "{}")]
    public async Task A_request_is_sent_only_once_regardless_of_the_headers_of_the_job(string header, string? body)
    {
        await using var server = new OneAnswerServer((_, to) => to.DisposeAsync().AsTask());

        var end = await SendAsync(
            new HttpWork
            {
                Url = server.Url,
                Method = "POST",
                Body = body,
                Headers = ConfiguredNode.ParsePairs(header),
            }
        );

        Assert.Equal((Outcome.Failed, 1), (end.Outcome, server.Connections));
    }

    [Theory]
    [InlineData(HttpRequestError.ConnectionError, "could not connect to the proxy proxy:3128 for example.org")]
    [InlineData(HttpRequestError.NameResolutionError, "could not connect to the proxy proxy:3128 for example.org")]
    [InlineData(HttpRequestError.ProxyTunnelError, "(through the proxy proxy:3128)")]
    public void The_failure_reason_of_a_proxied_request_names_the_proxy(HttpRequestError error, string reason) =>
        Assert.Contains(
            reason,
            HttpFailures.DescribeFailure(
                new Uri("https://example.org/"),
                "proxy:3128",
                new HttpRequestException(error)
            ),
            StringComparison.Ordinal
        );

    private static Task AnswerAsync(OneAnswerServer.Request request, Stream to) =>
        to.WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"u8.ToArray()).AsTask();

    private async Task<RunEnd> SendAsync(HttpWork work) =>
        await Runs.RunToEndAsync(runner, Runs.Create(work) with { Clock = clock });
}
