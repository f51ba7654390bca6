using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Health;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Tests.Rules;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Health;

/// <summary>The job is due each minute, first at 60 s. Work is late after 15 s.</summary>
public sealed class WorkSamplerSpec
{
    private const string CgroupError =
        "not started: the limits of dcron.executor.limits could not be set in /sys/fs/cgroup: denied";

    private static readonly JobDefinition Minutely = Story.Definition("* * * * *");
    private static readonly Incarnation Process = new(1);

    private readonly WorkSampler sampler = new(new StallThresholds(TimeSpan.FromSeconds(30)));
    private readonly Dictionary<AttemptId, DateTimeOffset> started = [];

    [Theory]
    [InlineData(74, 0, false, "")]
    [InlineData(75, 0, false, "Waiting")]
    [InlineData(80, 70, false, "")]
    [InlineData(85, 70, false, "Waiting")]
    [InlineData(85, 0, true, "")]
    public void Lateness_is_measured_from_the_due_time_or_failover_unless_the_attempt_may_have_started(
        int now,
        int failover,
        bool inDoubt,
        string expected
    ) => Assert.Equal(expected, States(Sample(Armed(Minutely).At(now), failover, inDoubt)));

    [Theory]
    [InlineData(null, 74, "")]
    [InlineData(null, 9000, "Running")]
    [InlineData(20, 99, "Running")]
    [InlineData(20, 100, "RunningPastTimeout")]
    public void A_running_attempt_overruns_after_its_timeout_and_kill_grace(int? timeout, int now, string expected)
    {
        var story = Armed(
            Minutely with
            {
                Timeout = timeout is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
                KillGrace = TimeSpan.FromSeconds(5),
            }
        );
        Start(story.At(60), 60);

        Assert.Equal(expected, States(Sample(story.At(now))));
    }

    [Fact]
    public void A_timeout_that_was_added_after_the_start_does_not_count()
    {
        var story = Armed(Minutely);
        Start(story.At(60), 60);
        story.At(61).Put(Minutely with { Timeout = TimeSpan.FromSeconds(1) });

        Assert.Equal("Running", States(Sample(story.At(110))));
    }

    [Fact]
    public void An_overlap_wait_counts_only_after_the_previous_run_ends()
    {
        var story = Armed(Minutely with { Overlap = OverlapPolicy.Queue });
        Start(story.At(60), 60);
        story.At(110).Plan();

        Assert.Equal("Running", States(Sample(story.At(140))));
        started.Clear();
        story.Finish(story.FirstAttempt(60), Outcome.Succeeded);
        Assert.Equal("", States(Sample(story.At(154))));
        Assert.Equal("Waiting", States(Sample(story.At(155))));
    }

    [Fact]
    public void Waiting_for_a_concurrency_limit_is_not_sampled_as_late()
    {
        var story = new Story { Slots = new SlotState(new SlotLimits(1, [])) };
        story.Put(Minutely);
        story.At(60).Plan();

        Assert.NotEmpty(story.Job.Open);
        Assert.Equal("", States(Sample(story.At(110))));
    }

    [Theory]
    [InlineData("pause", "")]
    [InlineData("delete", "")]
    [InlineData("edit", "Waiting")]
    [InlineData("drain", "Waiting")]
    public void An_unconfirmed_revocation_counts_only_if_it_holds_up_due_work(string change, string expected)
    {
        var story = Armed(Minutely);
        switch (change)
        {
            case "pause":
                story.Pause();
                break;
            case "delete":
                story.Delete();
                break;
            case "edit":
                story.Put(Minutely with { Work = new NoopWork() });
                break;
            default:
                story.DrainNode("a");
                break;
        }

        Assert.True(story.Job.IsRevoking);
        Assert.Equal(expected, States(Sample(story.At(80))));
    }

    [Theory]
    [InlineData(true, SlotPool.Commands)]
    [InlineData(false, SlotPool.Requests)]
    public void Reports_the_slot_pool_that_an_attempt_waits_for(bool isShell, SlotPool expected)
    {
        var story = Armed(
            Minutely with
            {
                Work = isShell ? new ShellWork { Command = "true" } : new HttpWork { Url = "http://api/" },
            }
        );

        Assert.Equal(expected, Assert.Single(Sample(story.At(75)).Items).Pool);
        sampler.RecordReport(Process, new Report.Started(story.FirstAttempt(60), story.Now), story.Now);
        Assert.Equal(("a", expected), Assert.Single(Sample(story).ProgressingQueues));
    }

    [Theory]
    [InlineData("started", 70, true)]
    [InlineData("started", 61, false)]
    [InlineData("dropped", 70, false)]
    public void A_queue_counts_as_moving_when_a_delayed_attempt_starts(string what, int now, bool moves)
    {
        var story = Armed(Minutely);
        Sample(story.At(now));

        Report report =
            what == "started"
                ? new Report.Started(story.FirstAttempt(60), story.Now)
                : new Report.Finished(
                    story.FirstAttempt(60),
                    new AttemptResult(Outcome.Skipped, null, "misfire", null, story.Now)
                );
        sampler.RecordReport(Process, report, story.Now);

        Assert.Equal(
            moves,
            Sample(story.At(now + 15)).ProgressingQueues.Contains(("a", SlotPools.ForWork(Minutely.Work)))
        );
        Assert.Empty(Sample(story.At(now + 16)).ProgressingQueues);
    }

    [Theory]
    [InlineData(CgroupError, "", "FailedToStart")]
    [InlineData("not started: the node could not make a pipe: Too many open files", "", "FailedToStart")]
    [InlineData("not started: the program 'x' was not found on node a", "", "")]
    [InlineData("exit code 1", "", "")]
    [InlineData(CgroupError, "succeeds", "")]
    [InlineData(CgroupError, "pause", "")]
    [InlineData(CgroupError, "restart", "")]
    public void A_node_start_failure_counts_until_a_success_pause_or_restart(
        string reason,
        string then,
        string expected
    )
    {
        var story = Armed(Minutely).At(60);
        var failure = new AttemptResult(Outcome.Failed, null, reason, story.Now, story.Now);
        sampler.RecordReport(Process, new Report.Finished(story.FirstAttempt(60), failure), story.Now);
        story.FinishWith(story.FirstAttempt(60), failure);

        if (then == "succeeds")
            sampler.RecordReport(
                Process,
                new Report.Finished(story.FirstAttempt(120), failure with { Outcome = Outcome.Succeeded }),
                story.Now
            );
        if (then == "pause")
            story.Pause();
        if (then == "restart")
            story.Nodes = [Story.Node("a", 2)];

        Assert.Equal(expected, States(Sample(story.At(90))));
    }

    private static Story Armed(JobDefinition job) => Story.Create(job).At(50).Plan();

    private static string States(WorkSample sample) => string.Join(' ', sample.Items.Select(item => item.State));

    private void Start(Story story, int due)
    {
        story.MarkStarted(story.FirstAttempt(due));
        started[story.FirstAttempt(due)] = story.Now;
    }

    private WorkSample Sample(Story story, int failover = 0, bool inDoubt = false) =>
        sampler.TakeSample(
            [story.Job],
            new SampleContext(
                story.Now,
                Story.Noon.AddSeconds(failover),
                started,
                story.Nodes,
                _ => story.Job,
                _ => inDoubt
            )
        );
}
