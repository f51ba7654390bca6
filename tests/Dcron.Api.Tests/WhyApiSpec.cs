using Dcron.Core.History;

namespace Dcron.Api.Tests;

public sealed class WhyApiSpec : ApiSpec
{
    private const string Nightly = """{"schedule":"0 3 * * *","work":{"kind":"noop"}}""";

    [Fact]
    public async Task Returns_the_current_blockers_and_the_outcomes_of_past_due_times()
    {
        await Host.PutJobAsync("backup", Nightly);
        Client.CreateWhyAnswer = job => new WhyAnswer(
            job,
            FakeClient.Now.AddHours(20),
            ["It is paused."],
            [new AccountingEntry(FakeClient.Now, DueTimeOutcome.Skipped, "The job was paused", null, null)]
        );

        var answer = await Host.GetAsync("/api/jobs/backup/why");

        Assert.Equal(
            """
            {"job":"backup","schedule":"0 3 * * *","timezone":"UTC","next":"2026-11-25T03:00:00Z","notNow":["It is paused."],"at":null,"nothingDue":[],
            "items":[{"due":"2026-11-24T07:00:00Z","suffix":"","outcome":"Skipped","reason":"The job was paused","node":null,"executionId":null,"startedAt":null,"late":null,"decidedAt":null,"candidates":null}]}
            """.ReplaceLineEndings(""),
            answer.Text
        );
        Assert.Equal(new WhyQuestion(null, null, null), Client.LastWhyQuestion);
    }

    [Fact]
    public async Task Explains_why_nothing_was_due_at_a_given_time()
    {
        await Host.PutJobAsync("backup", Nightly);
        Client.CreateWhyAnswer = job => new WhyAnswer(job, null, [], [])
        {
            RequestedInstant = FakeClient.Now,
            NothingDueReasons = ["It did not exist."],
        };

        var answer = await Host.GetAsync("/api/jobs/backup/why?at=2026-11-24T08:00:00%2B01:00");

        Assert.Equal("2026-11-24T07:00:00Z", answer.Json.GetProperty("at").GetString());
        Assert.Equal("It did not exist.", answer.Json.GetProperty("nothingDue")[0].GetString());
        Assert.Equal(FakeClient.Now, Client.LastWhyQuestion!.At);
    }

    [Theory]
    [InlineData("at=yesterday", "at")]
    [InlineData("at=2026-11-24T07:00:00Z&from=2026-11-24T07:00:00Z", "at")]
    [InlineData("from=2026-11-24T07:00:01Z&to=2026-11-24T07:00:00Z", "from")]
    [InlineData("form=2026-11-24T07:00:00Z", "form")]
    public async Task Rejects_an_invalid_query(string query, string field)
    {
        await Host.PutJobAsync("backup", Nightly);

        (await Host.GetAsync("/api/jobs/backup/why?" + query)).AssertField(field, "invalid-query");
    }

    [Fact]
    public async Task Rejects_an_oversized_range_and_an_unknown_or_invalid_job()
    {
        await Host.PutJobAsync("backup", Nightly);
        Client.MaxAccountingRange = TimeSpan.FromHours(3);

        (await Host.GetAsync("/api/jobs/backup/why?from=2026-11-23T07:00:00Z&to=2026-11-24T07:00:00Z")).AssertField(
            "from",
            "invalid-query"
        );
        (await Host.GetAsync("/api/jobs/other/why")).AssertProblem(404, "job-not-found");
        (await Host.GetAsync("/api/jobs/Other/why")).AssertField("name", "invalid-name");
    }
}
