using Dcron.Core.History;

namespace Dcron.Api.Tests.Description;

/// <summary>Sends every example in the OpenAPI document. <see cref="ApiHost"/> validates each response against its
/// schema.</summary>
public sealed class ApiExamplesSpec : ApiSpec
{
    [Fact]
    public async Task Every_example_is_a_request_that_succeeds()
    {
        foreach (var example in Host.Contract.Operations.SelectMany(ApiExample.ForOperation))
        {
            ApiWorld.Reset(Client);
            // The examples that show or cancel a backfill need a running backfill. Cancel it for the examples that
            // start one.
            if ($"{example}".StartsWith("POST /api/jobs/{name}/backfill", StringComparison.Ordinal))
                await Host.SendAsync(HttpMethod.Delete, "/api/jobs/backup/backfill");
            // The example execution is running, as a kill requires, but marking it as succeeded needs a failed one.
            if ($"{example}".Contains("/mark-succeeded", StringComparison.Ordinal))
                Client.Entries = [Client.Entries[0] with { Due = FakeClient.Now, Outcome = DueTimeOutcome.Failed }];
            var answer = await example.SendAsync(Host);
            Assert.True(
                answer.Status < 300,
                $"{example}: the example was answered by {answer.Status}: {answer.Text}\nWhat it speaks of has to be put there by {nameof(ApiWorld)}."
            );
        }
    }
}
