using Dcron.Api.Http;
using Dcron.Core.Health;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Api.Tests;

public sealed class ClientConcurrencyLimitSpec : ApiSpec
{
    private protected override ApiSettings? Settings =>
        ApiSettings.Loopback with
        {
            MaxConcurrentRequestsPerClient = 1,
        };

    [Fact]
    public async Task Limits_concurrent_requests_per_client_without_counting_event_streams()
    {
        using var watched = await Host.Http.GetAsync("/api/events", HttpCompletionOption.ResponseHeadersRead);
        Client.Attempts["a"] = new NodeAttempts([], 1, 0, 0);
        var drainRequest = Host.SendAsync(HttpMethod.Post, "/api/nodes/a/drain?wait=10m");
        // Once the drain is set, its request stays open and waits for the node.
        while (Client.Nodes[0].Drain is null)
            await Task.Yield();

        var refused = await Host.GetAsync("/api/nodes");

        Assert.Contains(
            "limit of 1 concurrent requests (dcron.http.requests-per-client)",
            refused.AssertProblem(429, "too-many-requests")
        );
        Assert.Equal("1", refused.Headers.RetryAfter!.ToString());
        Assert.Equal(
            "1 requests from this address are being worked on, the most that are (dcron.http.requests-per-client). "
                + "Wait for their answers before you send more.",
            (await Host.GetAsync("/v1/jobs")).AssertProblem(429, "too-many-requests")
        );
        Client.Attempts["a"] = new NodeAttempts([], 0, 0, 0);
        var clock = (FakeTimeProvider)Host.Services.GetRequiredService<TimeProvider>();
        while (!drainRequest.IsCompleted)
        {
            clock.Advance(TimeSpan.FromMilliseconds(500));
            await Task.Yield();
        }

        Assert.Equal(200, (await drainRequest).Status);
    }
}
