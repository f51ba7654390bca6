using Dcron.Application.Dkron;

namespace Dcron.Cli.Tests;

/// <summary>Commands warn about cron expressions of other schedulers, and describe schedules in English on a
/// terminal.</summary>
public sealed class ScheduleWarningsSpec : ApiSpec
{
    private const string Document = """{"name":"a","schedule":"0 12 * * ? *","work":{"kind":"noop"}}""";

    [Theory]
    [InlineData("job create a --schedule '0 12 * * ? *' -- true")]
    [InlineData("job apply -f -")]
    [InlineData("job apply -f - --dry-run")]
    [InlineData("preview '0 12 * * ? *'")]
    public async Task Warns_of_an_AWS_cron_expression_on_standard_error(string line)
    {
        var run = await RunAsync(line, isTerminal: false);

        Assert.Equal(0, run.ExitCode);
        Assert.Matches(
            @"Warning: .*schedule: '0 12 \* \* \? \*' looks like an AWS cron expression.* write '0 12 \* \* \*' \(every day at 12:00\)",
            run.Error
        );
        Assert.DoesNotContain("every", run.Out);
    }

    [Theory]
    [InlineData(
        "job create a --schedule '0 3 * * 1-5' --timezone Asia/Tokyo -- true",
        "created a (on weekdays at 03:00, Asia/Tokyo)\n"
    )]
    [InlineData("job create a --after b -- true", "created a\n")]
    [InlineData("job apply -f -", "created a (every hour at :12, UTC)\n")]
    [InlineData(
        "preview '@every 2w from 2027-01-08' -n 1",
        "2027-01-08T00:00:00Z\nSchedule: every 14 days from 8 January 2027 at 00:00, UTC\n"
    )]
    public async Task Describes_the_schedule_in_English_on_a_terminal(string line, string expected)
    {
        var run = await RunAsync(line, isTerminal: true);

        Assert.StartsWith(expected, run.Out + run.Error);
    }

    [Fact]
    public async Task Preview_describes_an_H_range_schedule_by_the_time_that_it_resolves_to()
    {
        var run = await RunAsync("preview 'H(0-59) H(0-23) * * *' -n 1", isTerminal: true);

        Assert.Equal($"Schedule: every day at {run.Out[11..16]}, UTC\n", run.Error);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_job_list_shortens_a_warning_only_on_a_terminal(bool isTerminal)
    {
        await RunAsync("job apply -f -", isTerminal: false);

        var run = await RunAsync("job list", isTerminal);

        Assert.Contains("schedule: '0 12 * * ? *'", run.Out);
        Assert.Equal(!isTerminal, run.Out.Contains("AWS cron expression", StringComparison.Ordinal));
    }

    private Task<CliRun> RunAsync(string line, bool isTerminal) =>
        CliRun.RunAsync([.. ShellWords.Split(line, out _)], Document, Host.Http.BaseAddress!.ToString(), terminal =>
            terminal with
            {
                OutIsTerminal = isTerminal,
            }
        );
}
