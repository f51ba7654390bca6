using Dcron.Contracts.Client;
using Dcron.Contracts.Errors;

namespace Dcron.Contracts.Tests;

/// <summary>The client's public behaviour. The CLI specs cover the requests that it sends.</summary>
public sealed class DcronApiClientSpec
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Keeps_unknown_members_and_reads_missing_ones_as_empty()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (200, """{"name":"a","revision":3,"paused":{"reason":"disk","novelty":[1]}}""")
        );
        using var client = new DcronApiClient(new Uri(server.Url), "secret");

        var job = await client.GetJobAsync("a", Cancel);

        Assert.Equal(
            ("a", 3, "disk", "", 0),
            (job.Value.Name, job.Value.Revision, job.Value.Paused?.Reason, job.Value.State, job.Value.Warnings.Count)
        );
        Assert.Equal("[1]", job.Json.GetProperty("paused").GetProperty("novelty").GetRawText());
        Assert.Equal("Bearer secret", server.Headers["Authorization"]);
    }

    [Theory]
    [InlineData("münchen")]
    [InlineData("a\r\nX-Other: b")]
    public async Task Rejects_an_idempotency_key_that_is_not_a_valid_header_value(string key)
    {
        await using var server = await FakeServer.StartAsync(_ => (202, "{}"));
        using var client = new DcronApiClient(new Uri(server.Url));

        var thrown = await Assert.ThrowsAsync<DcronApiException>(() =>
            client.RunJobAsync("a", new RunRequest { IdempotencyKey = key }, Cancel)
        );

        Assert.Equal((ApiError.Refused, null), (thrown.Error, thrown.Status));
    }

    [Theory]
    [InlineData(400, ApiError.Refused)]
    [InlineData(401, ApiError.NoCredentials)]
    [InlineData(503, ApiError.Unavailable)]
    public async Task The_exception_carries_the_status_type_and_field_errors_of_a_problem(int status, ApiError error)
    {
        var type = ProblemKind.InvalidDocument.Type;
        await using var server = await FakeServer.StartAsync(_ =>
            (status, $$$"""{"type":"{{{type}}}","title":"No","errors":{"work":["is missing"]}}""")
        );
        using var client = new DcronApiClient(new Uri(server.Url));

        var thrown = await Assert.ThrowsAsync<DcronApiException>(() => client.PutJobAsync("a", "{}", cancel: Cancel));

        Assert.Equal((error, status, type), (thrown.Error, thrown.Status, thrown.ProblemType));
        Assert.Equal(["work: is missing"], thrown.Details);
    }

    [Fact]
    public async Task Escapes_or_rejects_job_names_that_would_change_the_URL_path()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, "{}"));
        using var client = new DcronApiClient(new Uri(server.Url));

        foreach (var name in (string[])["", ".", ".."])
            await Assert.ThrowsAsync<ArgumentException>(() => client.DeleteJobAsync(name, Cancel));
        await client.DeleteJobAsync("../b?c", Cancel);

        Assert.Equal("DELETE /api/jobs/..%2Fb%3Fc", Assert.Single(server.Requests).Request);
    }

    [Fact]
    public void Does_not_print_the_credentials_of_an_endpoint() =>
        Assert.Equal(
            "https://node:8080",
            new ApiEndpoint(new Uri("https://ada:password@node:8080"), "token").ToString()
        );
}
