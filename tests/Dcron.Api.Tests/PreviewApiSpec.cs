using Dcron.Core.Calendars;

namespace Dcron.Api.Tests;

public sealed class PreviewApiSpec : ApiSpec
{
    [Fact]
    public async Task Previews_the_due_times_and_candidate_nodes_of_a_job()
    {
        Client.Calendars[CalendarId.Parse("wednesdays")] = new CalendarDefinition
        {
            Name = CalendarId.Parse("wednesdays"),
            Weekly = [DayOfWeek.Wednesday],
        };

        var answer = await PreviewAsync(
            """{"schedule": "0 3 * * *", "timezone": "Europe/Berlin", "calendars": ["wednesdays"], "target": {"tags": {"dc": "eu"}}}""",
            "?count=2"
        );

        Assert.Equal(200, answer.Status);
        var items = answer.Json.GetProperty("items");
        Assert.Equal(
            ("2026-11-25T02:00:00Z", "calendar 'wednesdays': Wednesday"),
            (items[0].GetProperty("due").GetString(), items[0].GetProperty("excluded").GetString())
        );
        Assert.Equal(
            ("2026-11-26T02:00:00Z", null),
            (items[1].GetProperty("due").GetString(), items[1].GetProperty("excluded").GetString())
        );
        var candidates = answer.Json.GetProperty("candidates");
        Assert.Equal("a", Assert.Single(candidates.GetProperty("nodes").EnumerateArray()).GetString());
        Assert.Equal(
            "b",
            Assert.Single(candidates.GetProperty("others").EnumerateArray()).GetProperty("node").GetString()
        );
    }

    [Fact]
    public async Task Accepts_a_complete_job_document() =>
        Assert.Equal(
            200,
            (
                await PreviewAsync(
                    """{"name": "backup", "schedule": "H 3 * * *", "jitter": "5m", "work": {"kind": "shell", "command": "backup.sh"}}"""
                )
            ).Status
        );

    [Fact]
    public async Task Treats_null_fields_as_omitted() =>
        Assert.Equal(200, (await PreviewAsync("""{"work": null, "schedule": "H 3 * * *", "name": null}""")).Status);

    [Theory]
    [InlineData("{}", "schedule")]
    [InlineData("""{"schedule": "@daily", "\ud800": 1}""", "body")]
    [InlineData("""{"schedule": "@daily", "work": "noop"}""", "work")]
    [InlineData("""{"schedule": "@daily", "calendars": ["holidays"]}""", "calendars")]
    [InlineData("""{"schedule": "@daily", "colour": "red"}""", "colour")]
    public async Task Rejects_an_invalid_document_and_names_the_field(string document, string field) =>
        (await PreviewAsync(document)).AssertField(field);

    private Task<BufferedResponse> PreviewAsync(string document, string query = "") =>
        Host.SendAsync(HttpMethod.Post, "/api/preview" + query, document);
}
