using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Tests.Jobs;

public sealed class JobFormatterSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(Outcome.Succeeded, "ok")]
    [InlineData(Outcome.Skipped, "ok")]
    [InlineData(Outcome.Cancelled, "ok")]
    [InlineData(Outcome.Failed, "bad")]
    [InlineData(Outcome.TimedOut, "bad")]
    [InlineData(Outcome.Lost, "bad")]
    public void Status_is_bad_only_if_the_last_run_failed(Outcome last, string kind)
    {
        var name = JobId.Parse("a");
        var job = new JobView(
            new JobDefinition
            {
                Name = name,
                Schedule = ScheduleParser.Parse("@daily", null, name),
                Work = new NoopWork(),
            },
            1,
            Noon,
            Noon,
            null,
            Noon,
            [Noon.AddDays(1)],
            [],
            [new LastOutcome(ExecutionId.Scheduled(name, Noon), last, "overlap: a@1 was still open", Noon)]
        );

        Assert.Equal(kind, JobFormatter.GetStatusBadge(job).Kind);
        Assert.Equal(
            last == Outcome.Cancelled ? "killed; listed until a run succeeds" : "",
            JobFormatter.DescribeActivity(job, Noon)
        );
    }

    [Theory]
    [InlineData("sfsfsf", true)]
    [InlineData("s-fs-ffssfs", true)]
    [InlineData("fsfsf", false)]
    [InlineData("sffffff", false)]
    [InlineData("s-s-s-s-", false)]
    public void A_job_is_shown_as_flapping_after_three_recoveries(string latestFirst, bool flaps) =>
        Assert.Equal(
            flaps,
            RecentOutcomes
                .FromOutcomes(
                    latestFirst.Select(c =>
                        c switch
                        {
                            's' => Outcome.Succeeded,
                            'f' => Outcome.Failed,
                            _ => Outcome.Skipped,
                        }
                    )
                )
                .IsFlapping()
        );

    [Fact]
    public void A_job_that_cannot_run_is_not_shown_as_healthy()
    {
        var name = JobId.Parse("a");
        var job = new JobView(
            new JobDefinition
            {
                Name = name,
                Schedule = ScheduleParser.Parse("@daily", null, name),
                Work = new NoopWork(),
            },
            1,
            Noon,
            Noon,
            null,
            Noon,
            [Noon.AddDays(1)],
            [],
            []
        );

        Assert.Equal(
            ("warn", "Cannot run"),
            JobFormatter.GetStatusBadge(job, new JobProblem(MissReason.NoNode, "none of 3 executors has gpu=a100"))
        );
        Assert.Equal(("ok", "Scheduled"), JobFormatter.GetStatusBadge(job));
        Assert.Equal(("stopped", "Upstream job paused"), JobFormatter.GetStatusBadge(job, isUpstreamPaused: true));
        Assert.Equal(
            ("bad", "Missed deadline"),
            JobFormatter.GetStatusBadge(job with { Alerts = [new JobAlert("overdue", Noon, "")] })
        );
    }
}
