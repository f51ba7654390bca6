namespace Dcron.Api.Tests.Description;

/// <summary>Does what the API's document shows. <see cref="ApiHost"/> holds every answer against the described schema.</summary>
public sealed class ApiExamplesSpec : ApiSpec
{
    [Fact]
    public async Task Every_example_is_a_request_that_succeeds()
    {
        foreach (var example in Host.Contract.Operations.SelectMany(ApiExample.Of))
        {
            ApiWorld.Fill(Client);
            // The examples that show and cancel a backfill need one under way, and those that begin one need none.
            if ($"{example}".StartsWith("POST /api/jobs/{name}/backfill", StringComparison.Ordinal))
                await Host.SendAsync(HttpMethod.Delete, "/api/jobs/backup/backfill");
            // The execution of the examples is running, which a kill needs and a mark refuses.
            if ($"{example}".Contains("/mark-succeeded", StringComparison.Ordinal))
                Client.Entries = [Client.Entries[0] with { Due = FakeClient.Now, Outcome = "Failed" }];
            var answer = await example.SendAsync(Host);
            Assert.True(answer.Status < 300, $"{example}: the example was answered by {answer.Status}: {answer.Text}\nWhat it speaks of has to be put there by {nameof(ApiWorld)}.");
        }
    }
}
