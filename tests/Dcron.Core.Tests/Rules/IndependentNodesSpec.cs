using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using static Dcron.Core.Tests.Rules.GroupStory;

namespace Dcron.Core.Tests.Rules;

public sealed class IndependentNodesSpec
{
    private static readonly JobDefinition Job = OnAll with { Target = OnAll.Target with { Independent = true } };

    [Theory]
    [InlineData(OverlapPolicy.Skip, "", "c120")]
    [InlineData(OverlapPolicy.Queue, "c120", "")]
    [InlineData(OverlapPolicy.Replace, "c120", "")]
    public void A_hung_node_delays_only_itself(OverlapPolicy overlap, string armedAfterwards, string skipped)
    {
        var story = Start(Job with { Overlap = overlap });
        story.At(60).End("ab");
        Assert.Equal("c60 a120 b120", story.At(105).Plan().Armed());

        story.At(120).End("ab");
        story.At(125).End("c");

        Assert.Equal((armedAfterwards, skipped), (story.Armed(), story.Skipped("overlap")));
        Assert.Equal(
            overlap == OverlapPolicy.Replace ? ["c"] : [],
            story.Events.OfType<JobEvent.ExecutionKilled>().Select(e => e.Node)
        );
    }

    [Fact]
    public void A_node_that_finishes_just_in_time_is_not_skipped()
    {
        var story = Start(Job with { Overlap = OverlapPolicy.Skip });
        story.At(60).End("ab");
        story.At(119).End("c");

        Assert.Equal("a120 b120 c120", story.Armed());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_backlog_of_a_hung_or_absent_node_is_bounded(bool isAbsent)
    {
        var story = Start(Job with { Overlap = OverlapPolicy.Queue, Misfire = new(CatchUp.All, TimeSpan.FromDays(1)) });
        if (isAbsent)
            story.RemoveNode("c");
        for (var t = 1; t <= 110; t++)
            story.At(60 * t).End("ab");

        Assert.InRange(story.Plan().Job.Open.Length, 100, 101);
        Assert.Equal(220, story.Job.Counters.Succeeded);
    }

    [Theory]
    [InlineData(CatchUp.Skip, "", "c600 c1200")]
    [InlineData(CatchUp.Latest, "c1200", "c600")]
    [InlineData(CatchUp.All, "c600 c1200", "")]
    public void A_returning_node_follows_the_misfire_policy(CatchUp policy, string armed, string skipped)
    {
        var story = Start(
            Job with
            {
                Schedule = Story.Definition("@every 10m").Schedule,
                Misfire = new(policy, TimeSpan.FromHours(1)),
            }
        );
        story.RemoveNode("c");
        for (var t = 600; t <= 1500; t += 100)
            story.At(t).End("ab");
        story.Return("c");

        Assert.Equal((armed, skipped), (story.Armed(), story.Skipped("absent")));
    }

    // The queue is older than the misfire window.
    [Theory]
    [InlineData(OverlapPolicy.Queue, CatchUp.Latest, true)]
    [InlineData(OverlapPolicy.Queue, CatchUp.Latest, false)]
    [InlineData(OverlapPolicy.Queue, CatchUp.Skip, true)]
    [InlineData(OverlapPolicy.Queue, CatchUp.Skip, false)]
    [InlineData(OverlapPolicy.Allow, CatchUp.Skip, false)]
    public void A_node_keeps_its_queue_through_a_restart(OverlapPolicy overlap, CatchUp policy, bool crashes)
    {
        var story = StartWithQueueOnC(
            Job with
            {
                Overlap = overlap,
                PauseAfterFailures = overlap == OverlapPolicy.Allow ? 1 : 0,
                Misfire = new(policy, TimeSpan.FromMinutes(1)),
            }
        );
        if (crashes)
            story.RemoveNode("c");
        else
            story.Nodes.RemoveAll(node => node.Name == "c");
        story.At(270).End("c");
        story.At(300).End("ab");

        story.At(305).Return("c");
        foreach (var due in new[] { 120, 180, 240, 300 })
        {
            Assert.Equal($"c{due}", story.Armed());
            story.End("c");
        }
    }

    [Theory]
    [InlineData(CatchUp.Latest, "c300 c360 c420 c480", "c120")]
    [InlineData(CatchUp.Skip, "c120 c180 c240 c300 c360 c420 c480", "c540")]
    public void The_queue_of_an_absent_node_does_not_grow_or_wait_forever(CatchUp policy, string skipped, string armed)
    {
        var story = StartWithQueueOnC(
            Job with
            {
                Overlap = OverlapPolicy.Queue,
                Misfire = new(policy, TimeSpan.FromHours(1)),
            }
        );
        story.RemoveNode("c");
        for (var t = 300; t <= 540; t += 60)
            story.At(t).End("ab");

        story.At(545).Return("c");

        Assert.Equal((skipped, armed), (story.Skipped("absent"), story.Armed()));
    }

    [Theory]
    [InlineData(null, 8, 2)]
    [InlineData(null, 12, 1)]
    [InlineData(40, 30, 2)]
    public void The_rerun_of_a_lost_attempt_waits_for_its_node_although_later_runs_are_due(
        int? waitSeconds,
        int awaySeconds,
        int armedNumber
    )
    {
        var story = StartWithQueueOnC(
            Job with
            {
                Overlap = OverlapPolicy.Queue,
                OnLost = OnLost.Rerun,
                Target = Job.Target with { Wait = waitSeconds is { } wait ? TimeSpan.FromSeconds(wait) : null },
            }
        );
        story.RemoveNode("c");

        story.At(250 + awaySeconds).Plan().Return("c");

        Assert.Equal(armedNumber, Assert.Single(story.ArmedAttempts()).Number);
    }

    // Node c goes away with the attempt due at 60, and returns at 430 to report what became of it.
    [Theory]
    [InlineData(CatchUp.Skip, 70, "c420")]
    [InlineData(CatchUp.Skip, null, "c420")]
    [InlineData(CatchUp.Skip, 190, "c120 c180 c420")]
    [InlineData(CatchUp.Latest, 70, "c420")]
    [InlineData(CatchUp.All, 70, "c120 c180 c240 c300 c360 c420")]
    [InlineData(CatchUp.All, 70, "c420", 11)]
    [InlineData(CatchUp.All, 70, "", 10)]
    public void Only_the_due_times_before_the_end_of_an_adopted_run_were_queued(
        CatchUp policy,
        int? endsAt,
        string ran,
        int? wait = null
    )
    {
        var story = Start(
            Job with
            {
                Target = Job.Target with { Wait = wait * TimeSpan.FromSeconds(1) },
                Overlap = OverlapPolicy.Queue,
                Misfire = new(policy, TimeSpan.FromHours(1)),
            }
        );
        story.At(60).End("ab");
        story.Nodes.RemoveAll(node => node.Name == "c");
        for (var t = 120; t <= 420; t += 60)
            story.At(t).End("ab");

        story.At(430).Nodes.Add(Story.Node("c", 9) with { AvailableSince = story.Now });
        story.FinishWith(
            story.FirstAttempt(60, "c"),
            endsAt is { } end
                ? new(Outcome.Succeeded, 0, "", Story.Noon.AddSeconds(60), Story.Noon.AddSeconds(end))
                : new(Outcome.Skipped, null, "misfire: it was too late", null, story.Now)
        );

        List<string> started = [];
        for (; story.Armed() is { Length: > 0 } next; story.End("c"))
            started.Add(next);
        Assert.Equal(ran, string.Join(' ', started));
    }

    [Fact]
    public void A_node_that_restarts_keeps_the_runs_that_waited_for_a_slot()
    {
        var story = Start(Job with { Overlap = OverlapPolicy.Queue }, limit: 1, nodeCount: 2);
        for (var t = 60; t <= 180; t += 60)
            story.At(t).Plan().GrantSlots();
        var waiting = story.Armed() == "a60" ? "b" : "a";
        story.At(190).GrantSlots().RemoveNode(waiting);

        story.At(195).Plan().Return(waiting);

        Assert.Equal("", story.Skipped());
    }

    [Fact]
    public void A_rerun_does_not_replace_a_run_that_is_queued_on_an_absent_node()
    {
        var story = StartWithQueueOnC(Job with { Overlap = OverlapPolicy.Queue });
        story.RemoveNode("c");

        var reply = story.Send(
            new JobCommand.Run(story.Job.Name, "m1") { InPlaceOf = story.FirstAttempt(120).Execution }
        );
        story.Return("c");

        Assert.IsType<JobReply.Refused>(reply);
        Assert.Equal(("c120", ""), (story.Armed(), story.Skipped()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_retry_does_not_wait_for_a_retired_node(bool independent)
    {
        var target = Job.Target with { Independent = independent, Wait = TimeSpan.FromMinutes(10) };
        var story = Start(Job with { Retry = OneRetry, Target = target });
        story.At(60).End("ab");
        story.End("c", Outcome.Failed);
        story.DrainNode("c");
        story.DisarmAll();
        Assert.Equal("", story.At(95).Plan().Skipped());

        story.Retired.Add("c");

        Assert.Equal("c60", story.Plan().Skipped());
    }

    [Fact]
    public void A_queue_outlasts_the_retry_that_it_waited_for()
    {
        var retry = OneRetry with { Delay = TimeSpan.FromSeconds(200) };
        var story = Start(Job with { Overlap = OverlapPolicy.Queue, Retry = retry });
        story.At(60).End("c", Outcome.Failed);
        for (var t = 60; t <= 240; t += 60)
            story.At(t).End("ab");
        story.RemoveNode("c");

        story.At(280).Plan().Return("c");

        Assert.Equal(("c60", "c120"), (story.Skipped("absent"), story.Armed()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_failing_node_is_paused_alone_until_a_resume_or_a_successful_manual_run(bool resumes)
    {
        var story = Start(Job with { PauseAfterFailures = 2, Retry = OneRetry });
        for (var t = 60; t <= 180; t += 60)
        {
            story.At(t).End("ab");
            story.End("c", Outcome.Failed);
            story.At(t + 20).End("c", Outcome.Failed);
        }

        Assert.Equal(("c180", null), (story.Skipped("pauseAfterFailures"), story.Job.Pause));
        if (resumes)
            story.Resume();
        else
            story.RunOn("c");
        story.End("c");

        Assert.Equal("a240 b240 c240", story.At(230).Plan().Armed());
    }

    [Fact]
    public void A_manual_run_goes_ahead_of_armed_runs_and_skips_only_busy_nodes()
    {
        var story = Start(Job with { Overlap = OverlapPolicy.Skip });
        story.At(60).End("ab");
        story.At(110).Plan().Run("m1");
        story.DisarmAll();

        Assert.Equal(("c60 a110 b110", "c110"), (story.Armed(), story.Skipped("overlap")));
    }

    [Theory]
    [InlineData(false, "c60")]
    [InlineData(true, "")]
    public void Only_an_explicit_wait_for_an_absent_node_delays_dependent_jobs(bool waits, string skipped)
    {
        var story = Start(Job with { Target = Job.Target with { Wait = waits ? TimeSpan.FromMinutes(1) : null } });
        story.Dependents = [JobId.Parse("next")];
        story.RemoveNode("c");

        story.At(60).End("ab");

        Assert.Equal(skipped, story.Skipped("absent"));
    }

    [Theory]
    [InlineData(100, "c60")]
    [InlineData(125, "c120")]
    public void A_rerun_keeps_an_absent_node_s_catch_up_until_the_next_due_time(int returnsAt, string armed)
    {
        var story = Start(Job with { Misfire = new(CatchUp.Latest, TimeSpan.FromHours(1)) });
        story.RemoveNode("c");
        story.At(60).End("ab", Outcome.Failed);

        story
            .At(70)
            .Send(
                new JobCommand.Run(story.Job.Name, "m1")
                {
                    InPlaceOf = story.FirstAttempt(60).Execution,
                    Overrides = RunOverrides.None with { Nodes = ["a", "c"] },
                }
            );
        story.At(returnsAt).End("ab");
        story.Return("c");

        Assert.Equal(armed, story.Armed());
    }

    // At 250 s, node c still runs the due time 60, and three more wait behind it.
    private static Story StartWithQueueOnC(JobDefinition job)
    {
        var story = Start(job);
        for (var t = 60; t <= 240; t += 60)
            story.At(t).End("ab");
        story.MarkStarted(story.FirstAttempt(60, "c"));
        return story.At(250);
    }
}
