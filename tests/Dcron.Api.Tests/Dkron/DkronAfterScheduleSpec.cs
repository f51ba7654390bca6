using Dcron.Application.Dkron;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Api.Tests.Dkron;

/// <summary>Dkron's <c>@after</c> schedule. The clock is fixed at 07:00:00.</summary>
public sealed class DkronAfterScheduleSpec : DkronSpec
{
    private const string LateSchedule = "@after 2026-11-24T06:50:00Z <PT30M";

    private IEnumerable<JobCommand.Run> Runs => Client.Commands.OfType<JobCommand.Run>();

    [Theory]
    [InlineData("PT30M", 30 * 60)]
    [InlineData("PT1H0.5S", 3601)]
    [InlineData("P1M1D", 31 * 86_400)]
    [InlineData("P1Y", 365 * 86_400)]
    [InlineData("P5Y", 366 * 86_400)]
    public async Task Becomes_a_one_off_job_whose_misfire_window_is_the_grace_period(string grace, int window)
    {
        var schedule = $"@after 2027-01-01T10:00:00+01:00 <{grace}";
        await CreateAsync(Job(schedule));

        Assert.Equal("@at 2027-01-01T09:00:00Z", LastSavedDefinition("once").Schedule.Text);
        Assert.Equal(
            new MisfirePolicy(CatchUp.Latest, TimeSpan.FromSeconds(window)),
            LastSavedDefinition("once").Misfire
        );
        Assert.Equal(schedule, (await GetAsync("/v1/jobs/once")).Json.GetProperty("schedule").GetString());
        Assert.Empty(Runs);
    }

    [Theory]
    [InlineData("@after 2027-01-01T09:00:00Z", "must have a time and a grace period")]
    [InlineData("@after 2027-01-01T09:00:00Z PT30M", "must have a time and a grace period")]
    [InlineData("@after tomorrow <PT30M", "'tomorrow' after @after is not an RFC 3339 timestamp")]
    [InlineData("@after 2027-01-01T09:00:00Z <P1W", "'P1W' is not a positive ISO 8601 duration")]
    [InlineData("@after 2027-01-01T09:00:00Z <PT0S", "'PT0S' is not a positive")]
    [InlineData("@after 2027-01-01T09:00:00Z <-PT1H", "'-PT1H' is not a positive")]
    [InlineData("@after 2027-01-01T09:00:00Z <P99999999999Y", "is not a positive")]
    public void The_error_names_the_invalid_part_of_the_schedule(string schedule, string message) =>
        Assert.Contains(
            message,
            Assert
                .Throws<DkronRefusal>(() => DkronSchedule.ToSchedule(schedule, "", JobId.Parse("once"), parent: ""))
                .Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData(LateSchedule, "", true)]
    [InlineData("@after 2026-11-24T07:00:00Z <PT1S", "", true)]
    [InlineData("@after 2026-11-24T06:30:00Z <PT30M", "", true)]
    [InlineData("@after 2026-11-24T06:29:59Z <PT30M", "", false)]
    [InlineData("@at 2026-11-24T06:50:00Z", "", false)]
    [InlineData(LateSchedule, ""","disabled":true""", false)]
    [InlineData(LateSchedule, ""","expires_at":"2026-11-24T06:55:00Z" """, false)]
    [InlineData(LateSchedule, ""","starts_at":"2026-11-24T08:00:00Z" """, false)]
    [InlineData(LateSchedule, ""","last_success":"2026-11-24T06:50:01Z" """, false)]
    [InlineData(LateSchedule, ""","last_error":"2026-11-24T06:50:01Z" """, false)]
    [InlineData(LateSchedule, ""","last_success":"2026-11-23T06:50:01Z" """, true)]
    public async Task A_late_job_runs_within_its_grace_period_unless_inactive_or_already_run(
        string schedule,
        string more,
        bool runs
    )
    {
        var answer = await PostAsync("/v1/jobs", Job(schedule, more));

        Assert.Equal((201, runs ? 1 : 0), (answer.Status, Runs.Count()));
        var notes = answer.Headers.TryGetValues("X-Dcron-Note", out var sent) ? string.Join('\n', sent) : "";
        Assert.Equal(!runs, notes.Contains("has passed", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_retry_after_a_lost_response_requests_the_same_run()
    {
        Client.LosesNextReply = true;
        Assert.Equal(503, (await PostAsync("/v1/jobs", Job(LateSchedule))).Status);

        await CreateAsync(Job(LateSchedule));
        await CreateAsync(Job(LateSchedule));

        Assert.Single(Runs.Select(run => run.Suffix).Distinct());
    }

    [Fact]
    public async Task A_job_that_was_migrated_as_disabled_does_not_run_when_it_is_enabled()
    {
        await CreateAsync(Job(LateSchedule, ""","disabled":true"""));

        await CreateAsync(Job(LateSchedule));
        await CreateAsync(Job(LateSchedule));

        Assert.Empty(Runs);
    }

    [Fact]
    public async Task A_dry_run_starts_nothing()
    {
        Assert.Equal(200, (await PostAsync("/v1/jobs?dryrun", Job(LateSchedule))).Status);

        Assert.Empty(Runs);
    }

    [Fact]
    public async Task Editing_to_a_late_schedule_runs_the_job_and_a_later_schedule_drops_the_grace_period()
    {
        await CreateAsync(Job("@daily"));

        await CreateAsync(Job(LateSchedule));
        await CreateAsync(Job("@daily"));

        Assert.Single(Runs);
        Assert.Equal(MisfirePolicy.Default, LastSavedDefinition("once").Misfire);
    }

    [Fact]
    public async Task The_native_API_warns_about_a_time_in_the_past()
    {
        const string Document =
            """{"name":"once","schedule":"@at 2026-11-24T06:59:58Z","work":{"kind":"shell","command":"true"}}""";

        string[] answers =
        [
            (await Host.PutJobAsync("once", Document)).Text,
            (await GetAsync("/api/jobs/once")).Text,
            (await GetAsync("/api/jobs")).Text,
        ];

        Assert.All(answers, text =>
            Assert.Contains("schedule: 2026-11-24T06:59:58Z has passed", text, StringComparison.Ordinal)
        );
    }

    private static string Job(string schedule, string more = "") =>
        $$"""{"name":"once","schedule":"{{schedule}}"{{more}},"executor":"shell","executor_config":{"command":"true"} }""";
}
