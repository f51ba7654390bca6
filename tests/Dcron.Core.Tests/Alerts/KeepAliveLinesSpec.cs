using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Findings;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Tests.Rules;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Alerts;

public sealed class KeepAliveLinesSpec
{
    private const string Locked = "flock -n /run/a.lock serve";

    [Theory]
    [InlineData("* * * * *", false)]
    [InlineData("*/5 8-18 * * 1-5", false)]
    [InlineData("0 */12 * * *", false)]
    [InlineData("@reboot", false)]
    [InlineData("30 2 * * *", true)]
    [InlineData("@weekly", true)]
    public void An_endless_first_run_under_a_lock_is_a_hang_if_the_line_is_due_at_most_daily(
        string schedule,
        bool isHung
    )
    {
        var breach = DefaultDurationLimit.GetBreachReason(
            Line(schedule, Locked),
            default(Durations),
            TimeSpan.FromHours(25),
            Story.Noon
        );

        Assert.Equal(isHung, breach is not null);
    }

    [Theory]
    [InlineData(Locked, 0, true, false)]
    [InlineData(Locked, 0, false, true)]
    [InlineData(Locked, 1, true, true)]
    [InlineData("backup", 0, true, true)]
    public void Only_the_graceful_shutdown_of_a_keep_alive_line_is_no_loss(
        string command,
        int successes,
        bool isGraceful,
        bool isProblem
    )
    {
        var line = Line("* * * * *", command);
        var reason = isGraceful ? CutOff.FormatReason("a") : "node a has reported no result";
        var lost = new LastOutcome(
            ExecutionId.Scheduled(line.Name, Story.Noon),
            Outcome.Lost,
            reason,
            Story.Noon.AddSeconds(9)
        );
        var story = new AlertStory(AlertStory.Channel("ops"))
        {
            Job = new(line, Story.Noon, Story.Noon, [lost])
            {
                MayBeKeepAlive = LineConditions.MayBeKeepAlive(line, successes),
            },
        };
        var view = new JobView(line, 1, Story.Noon, Story.Noon, null, Story.Noon, [], [], [])
        {
            LastOutcomes = [lost],
            Counters = Counters.None with { Durations = new(null, default, successes) },
        };

        Assert.Equal(isProblem ? ["1 ops: j@a was lost"] : [], story.Play("..").Sent);
        Assert.Equal(isProblem, JobFindings.Evaluate(view, null) is not null);
    }

    private static JobDefinition Line(string schedule, string command) =>
        Story.Definition(schedule) with
        {
            Work = new ShellWork { Command = command },
            Crontab = new()
            {
                File = "/etc/crontab",
                Line = 1,
                Key = "j",
                Digest = "",
                Nodes = ["a"],
                IsLocal = true,
            },
        };
}
