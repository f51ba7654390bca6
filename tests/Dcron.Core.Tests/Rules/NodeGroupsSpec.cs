using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using static Dcron.Core.Tests.Rules.GroupStory;

namespace Dcron.Core.Tests.Rules;

public sealed class NodeGroupsSpec
{
    private static readonly JobDefinition Waiting = OnAll with
    {
        Target = OnAll.Target with { Wait = TimeSpan.FromSeconds(90) },
    };

    private const string NamedNodeIsUnavailable =
        "no eligible node: the named nodes are down, drained or outside the target (c)";

    private const string GaveWay = $"{NamedNodeIsUnavailable}, and the next run is due";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_retry_stays_with_its_node_across_a_restart(bool otherNode)
    {
        var story = Start(OnAll with { Retry = OneRetry with { OtherNode = otherNode } });
        story.At(60).End("ab");
        story.End("c", Outcome.Failed);
        Assert.Equal("c60", story.Armed());

        story.At(62).RemoveNode("c");
        Assert.Equal("", story.At(70).Plan().Armed());
        story.Return("c");

        Assert.Equal([story.FirstAttempt(60, "c") with { Number = 2 }], story.ArmedAttempts());
    }

    [Fact]
    public void A_lost_attempt_stays_lost_if_its_node_does_not_return_for_the_rerun()
    {
        var story = Start(OnAll with { OnLost = OnLost.Rerun });
        story.At(60).End("ab");
        story.RemoveNode("c");

        Assert.Equal("", story.At(65).Plan().Armed());
        Assert.Equal(Outcome.Lost, story.At(71).Plan().EndedExecutions.Single().Outcome);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(50)]
    public void An_absent_node_is_named_and_does_not_change_the_outcome(int leavesAt)
    {
        var story = Start(OnAll);
        story.At(leavesAt).Plan().RemoveNode("c");
        Assert.Equal("", story.At(59).Plan().Skipped());

        story.At(60).End("ab");

        Assert.Equal("c60", story.Skipped("absent"));
        Assert.Equal(Outcome.Succeeded, story.EndedExecutions.Single().Outcome);
    }

    [Theory]
    [InlineData(55, "c60 c120", "")]
    [InlineData(149, "c60 c120", "")]
    [InlineData(150, "c120", "c60")]
    public void An_absent_node_catches_up_within_the_wait(int returnsAt, string armed, string skipped)
    {
        var story = Start(Waiting);
        story.RemoveNode("c");
        for (var t = 1; t < 160; t++)
        {
            story.At(t).End("ab");
            if (t == returnsAt)
                story.Return("c");
        }

        Assert.Equal((armed, skipped), (story.Armed(), story.Skipped("absent")));
    }

    [Theory]
    [InlineData(OverlapPolicy.Skip, 0)]
    [InlineData(OverlapPolicy.Queue, 0)]
    [InlineData(OverlapPolicy.Replace, 0)]
    [InlineData(OverlapPolicy.Allow, 1)]
    public void The_wait_for_one_node_does_not_cost_the_others_their_next_run(OverlapPolicy overlap, int failures)
    {
        var story = Start(Waiting with { Overlap = overlap, PauseAfterFailures = failures });
        story.RemoveNode("c");
        story.At(60).End("ab");

        Assert.Equal("", story.At(119).Plan().Skipped());
        Assert.Equal(("a120 b120", "c60"), (story.At(120).Plan().Armed(), story.Skipped("absent")));
    }

    [Fact]
    public void A_retired_node_is_not_awaited()
    {
        var story = Start(Waiting);
        story.RemoveNode("c");
        story.At(60).End("ab");
        story.Expected.RemoveAt(2);

        Assert.Equal("c60", story.At(61).Plan().Skipped("retired"));
    }

    [Theory]
    [InlineData(null, false, 0)]
    [InlineData(null, true, 0)]
    [InlineData(null, false, 1)]
    [InlineData(1, false, 0)]
    [InlineData(1, false, 1)]
    public void A_run_does_not_wait_for_a_named_node_that_is_retired(int? nodes, bool independent, int limit)
    {
        var target = Waiting.Target with { Nodes = nodes, Independent = independent };
        var story = Start(Story.Definition("@every 24h") with { Target = target }, limit);
        RunOnUnavailableNode(story.At(1), wasArmed: false);
        Assert.Empty(story.At(20).Plan().GrantSlots().EndedExecutions);

        story.Expected.RemoveAt(2);
        story.Retired.Add("c");

        var run = Assert.Single(story.Plan().EndedExecutions);
        Assert.Equal(
            (Outcome.Skipped, "no eligible node: the named nodes were retired (c)"),
            (run.Outcome, run.Reason)
        );
    }

    [Theory]
    [InlineData(false, 189, "")]
    [InlineData(false, 190, "b60")]
    [InlineData(true, 189, "")]
    [InlineData(true, 190, "b60")]
    public void Each_node_of_a_restarting_group_gets_the_wait_after_its_shutdown(
        bool independent,
        int returnsAt,
        string skipped
    )
    {
        var job = Story.Definition("1 12 * * *") with { Target = Waiting.Target with { Independent = independent } };
        var story = Start(job, nodeCount: 2);
        story.Stopped = [.. story.Nodes.Select(node => new StoppedNode(node, Story.Noon.AddSeconds(100)))];
        story.At(50).Plan().DrainNode("a");
        story.DrainNode("b");
        story.Expected.AddRange(story.Stopped.Select(stopped => stopped.Node));
        story.DisarmAll();
        story.At(160).Return("a");
        story.End("a");

        story.At(returnsAt).Plan().Return("b");

        Assert.Equal((skipped == "" ? "b60" : "", skipped), (story.Armed(), story.Skipped()));
    }

    [Fact]
    public void A_failover_restarts_the_wait_for_an_absent_node()
    {
        var story = Start(Story.Definition("1 12 * * *") with { Target = Waiting.Target });
        story.RemoveNode("c");
        story.At(60).End("ab");
        story.ActiveSince = Story.Noon.AddSeconds(100);

        Assert.Equal("", story.At(189).Plan().Skipped());
        Assert.Equal("c60", story.At(190).Plan().Skipped("absent"));
    }

    [Fact]
    public void A_named_node_that_joins_again_keeps_its_run_while_its_record_is_still_retired()
    {
        var story = Start(Story.Definition("@every 24h") with { Target = Waiting.Target }, limit: 1);
        RunOnUnavailableNode(story.At(1), wasArmed: false);
        story.Retired.Add("c");

        story.Return("c");

        Assert.Equal(("c1", ""), (story.GrantSlots().Armed(), story.Skipped()));
    }

    [Fact]
    public void Runs_on_a_new_node_that_replaces_the_whole_group()
    {
        var story = Start(OnAll, nodeCount: 1);
        story.At(50).Plan().RemoveNode("a");
        story.At(65).Plan().Return("b");

        Assert.Equal("b60", story.Armed());
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(null, true)]
    [InlineData(40, false)]
    public void A_limit_rolls_through_all_nodes_however_long_it_takes(int? nodes, bool independent)
    {
        var job = Story.Definition("@every 24h") with
        {
            Target = Target.AnyOneNode with { Nodes = nodes, Independent = independent },
            Overlap = OverlapPolicy.Skip,
        };
        var story = Start(job, limit: 2, nodeCount: 40);
        story.Now = story.Job.NextDue!.Value;
        var ran = new HashSet<string>();
        for (var left = 40; left > 0; left--)
        {
            var armed = story.Plan().GrantSlots().ArmedAttempts();
            Assert.Equal(Math.Min(left, 2), armed.Count);
            Assert.True(ran.Add(armed[0].Node));
            story.Now += TimeSpan.FromMinutes(10);
            story.Finish(armed[0], Outcome.Succeeded);
        }

        Assert.Equal(Outcome.Succeeded, story.EndedExecutions.Single().Outcome);
    }

    [Fact]
    public void A_grant_for_one_node_does_not_start_two()
    {
        var story = Start(OnAll with { Target = OnAll.Target with { Nodes = 2 } }, limit: 2, nodeCount: 1);
        var waiting = story.At(60).Plan().Job.Open.Single().Attempts.Single();
        story.Return("b");

        story.Slots.GrantSlot(waiting.Id, count: 1);
        Assert.Equal("", story.Plan().Armed());
        story.Slots.ClearGrants();

        Assert.Equal(2, story.GrantSlots().ArmedAttempts().Count);
    }

    [Fact]
    public void A_node_keeps_its_turn_through_a_restart_and_a_failover()
    {
        var story = Start(OnAll, limit: 1);
        story.At(60).Plan().GrantSlots().RemoveNode("b");
        story.At(80).Plan().ActiveSince = story.Now;
        story.Nodes.RemoveAll(node => node.Name == "c");
        story.At(85).End("a");
        story.Return("c");
        story.Return("b");

        Assert.Equal(("b60", ""), (story.GrantSlots().Armed(), story.Skipped()));
    }

    [Fact]
    public void A_pause_during_a_rolling_run_names_the_nodes_that_did_not_run()
    {
        var story = Start(OnAll, limit: 1);
        story.At(60).Plan().GrantSlots().End("a");
        story.Pause();

        Assert.Equal("b60 c60", story.Skipped("the job was paused"));
    }

    [Fact]
    public void An_attempt_that_finds_no_second_node_does_not_claim_that_none_is_up()
    {
        var story = Start(OnAll with { Target = OnAll.Target with { Nodes = 2 } }, nodeCount: 2);
        story.At(50).Plan().DrainNode("b");
        story.DisarmAll();

        Assert.Equal(
            "b60",
            story.At(70).Plan().Skipped("every matching node is down, is drained or already has an attempt")
        );
    }

    [Theory]
    [InlineData(Outcome.Succeeded, false)]
    [InlineData(Outcome.Succeeded, true)]
    [InlineData(Outcome.Lost, false)]
    [InlineData(Outcome.Cancelled, true)]
    public void A_retry_does_not_move_to_a_node_whose_own_result_is_final(Outcome final, bool otherNode)
    {
        var job = OnAll with
        {
            Target = OnAll.Target with { Nodes = 2 },
            Retry = OneRetry with { OtherNode = otherNode },
        };
        var story = Start(job, nodeCount: 2);
        story.At(60).End("a", final);
        story.End("b", Outcome.Failed);
        Assert.Equal("b60", story.Armed());

        story.At(62).RemoveNode("b");

        Assert.Equal("", story.At(80).Plan().Armed());
        Assert.Equal(Outcome.Failed, story.At(91).Plan().EndedExecutions.Single().Outcome);
    }

    [Theory]
    [InlineData(Outcome.Failed)]
    [InlineData(Outcome.Lost)]
    public void A_retry_does_not_move_to_a_node_that_waits_for_its_turn(Outcome outcome)
    {
        var job = Story.Definition("@every 24h") with
        {
            Target = Target.AnyOneNode with { Nodes = 2 },
            Retry = OneRetry with { OtherNode = true },
            OnLost = OnLost.Rerun,
        };
        var story = Start(job, limit: 1, nodeCount: 2);
        story.Now = story.Job.NextDue!.Value;
        List<AttemptId> ran = [];
        for (var turn = 0; turn < 3; turn++)
        {
            ran.Add(Assert.Single(story.Plan().GrantSlots().ArmedAttempts()));
            story.Finish(ran[^1], turn == 0 ? outcome : Outcome.Succeeded);
            story.Now += OneRetry.Delay;
        }

        Assert.Equal(ran[0].Node, Assert.Single(ran, attempt => attempt.Number == 2).Node);
        Assert.Equal(Outcome.Succeeded, story.EndedExecutions.Single().Outcome);
    }

    [Fact]
    public void A_manual_run_uses_only_the_named_nodes()
    {
        var story = Start(OnAll);
        story.RemoveNode("c");
        story.RunOn("b", "c");

        Assert.Equal(("b0", "c0"), (story.Plan().Armed(), story.Skipped("absent")));
        Assert.Contains("idempotency key", Assert.IsType<JobReply.Refused>(story.RunOn("a")).Reason);
    }

    [Theory]
    [InlineData(null, "a x", "cannot run on x")]
    [InlineData(null, "c", "no named node is connected")]
    [InlineData(1, "a b", "target.nodes is 1")]
    public void Refuses_nodes_that_cannot_run_the_job(int? count, string names, string reason)
    {
        var story = Start(OnAll with { Target = OnAll.Target with { Nodes = count } });
        story.RemoveNode("c");

        Assert.Contains(reason, Assert.IsType<JobReply.Refused>(story.RunOn(names.Split(' '))).Reason);
    }

    [Fact]
    public void A_run_on_a_named_node_does_not_overlap_the_run_that_is_armed_elsewhere()
    {
        var story = Start(Story.Definition("@every 60s") with { Overlap = OverlapPolicy.Skip });
        var other = story.At(50).Plan().Armed() == "a60" ? "b" : "a";
        story.RunOn(other);
        story.DisarmAll();

        Assert.Equal($"{other}50 {other}60", story.Armed());
    }

    [Fact]
    public void Later_due_times_do_not_overtake_a_queued_run_on_a_named_node()
    {
        var story = Start(Story.Definition("@every 60s") with { Overlap = OverlapPolicy.Queue });
        var busy = story.At(60).Plan().Job.Open[0].Attempts[0].Id.Node;
        var other = busy == "a" ? "b" : "a";
        story.MarkStarted(story.FirstAttempt(60, busy));
        story.At(70).RunOn(other);

        Assert.Equal($"{busy}60", story.At(120).Plan().Plan().Armed());
        story.Finish(story.FirstAttempt(60, busy), Outcome.Succeeded);
        Assert.Equal($"{other}70 {other}120", story.Plan().Armed());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Later_runs_do_not_prolong_the_wait_for_a_named_node(int secondsPerRun)
    {
        var story = Start(Story.Definition("@every 2s") with { Overlap = OverlapPolicy.Queue });
        story.At(2).Plan();
        var busy = story.Job.Open[0].Attempts[0].Id.Node;
        var named = busy == "a" ? "b" : "a";
        story.RunOn(named);
        story.DrainNode(named);
        story.DisarmAll();

        for (var second = 3; second < 30; second += secondsPerRun)
            foreach (
                var due in story.At(second).Plan().ArmedAttempts().Where(id => id.Execution.Due < story.Now).Take(1)
            )
                story.Finish(due, Outcome.Succeeded);

        var run = Assert.Single(story.EndedExecutions, ended => ended.Execution.Suffix == "m1");
        Assert.Equal(
            (Outcome.Skipped, $"no eligible node: the named nodes are down, drained or outside the target ({named})"),
            (run.Outcome, run.Reason)
        );
    }

    [Theory]
    [InlineData(false, "a", 91)]
    [InlineData(false, "c", 150)]
    [InlineData(true, "a", 91)]
    [InlineData(true, "c", 150)]
    public void Only_a_shutdown_of_the_named_node_restarts_the_wait_for_it(bool wasArmed, string stopped, int endsAt)
    {
        var story = Start(Story.Definition("@every 24h") with { Target = Waiting.Target });
        RunOnUnavailableNode(story.At(1), wasArmed);
        story.Stopped = [new StoppedNode(Story.Node(stopped, 1), Story.Noon.AddSeconds(60))];

        Assert.Empty(story.At(endsAt - 1).Plan().EndedExecutions);
        Assert.Equal(NamedNodeIsUnavailable, Assert.Single(story.At(endsAt).Plan().EndedExecutions).Reason);
    }

    [Theory]
    [InlineData(1, OverlapPolicy.Skip, 0, 0, true)]
    [InlineData(1, OverlapPolicy.Queue, 0, 0, false)]
    [InlineData(1, OverlapPolicy.Queue, 5, 0, true)]
    [InlineData(1, OverlapPolicy.Allow, 0, 0, false)]
    [InlineData(1, OverlapPolicy.Allow, 0, 1, true)]
    [InlineData(2, OverlapPolicy.Queue, 0, 0, true)]
    [InlineData(null, OverlapPolicy.Skip, 0, 0, true)]
    [InlineData(null, OverlapPolicy.Queue, 0, 0, true)]
    [InlineData(null, OverlapPolicy.Allow, 0, 0, false)]
    public void The_wait_for_a_named_node_ends_only_if_it_would_hold_back_the_next_run(
        int? nodes,
        OverlapPolicy overlap,
        int limit,
        int failures,
        bool ends
    )
    {
        var target = Waiting.Target with { Nodes = nodes };
        foreach (var wasArmed in (bool[])[false, true])
        {
            var story = Start(OnAll with { Target = target, Overlap = overlap, PauseAfterFailures = failures }, limit);
            RunOnUnavailableNode(story, wasArmed);
            Assert.Empty(story.At(59).Plan().EndedExecutions);

            story.At(60).Plan().GrantSlots().Plan().GrantSlots();

            Assert.Equal(ends ? [GaveWay] : [], story.EndedExecutions.Select(ended => ended.Reason));
            Assert.Contains("60", story.Armed());
        }
    }

    [Theory]
    [InlineData(OverlapPolicy.Skip)]
    [InlineData(OverlapPolicy.Queue)]
    public void A_run_keeps_waiting_for_its_named_node_if_no_node_could_take_the_next_run(OverlapPolicy overlap)
    {
        var story = Start(Waiting with { Overlap = overlap }, nodeCount: 1);
        story.RemoveNode("a");
        story.RunOn("a");

        story.At(60).Plan().At(70).Plan().Return("a");

        Assert.Equal("a0", story.Armed());
    }

    [Theory]
    [InlineData(false, "")]
    [InlineData(true, "c52 c60")]
    public void A_run_waits_for_its_named_node_until_the_armed_run_is_due(bool returns, string armedOnC)
    {
        var story = Start(Waiting with { Target = Waiting.Target with { Nodes = 1 }, Overlap = OverlapPolicy.Skip });
        story.RemoveNode("c");
        story.At(50).Plan().At(52).RunOn("c");
        story.DisarmAll();
        Assert.Empty(story.At(53).Plan().At(59).Plan().EndedExecutions);
        if (returns)
            story.Return("c");

        story.At(60).Plan();

        Assert.Equal(returns ? [] : [GaveWay], story.EndedExecutions.Select(ended => ended.Reason));
        Assert.Equal(armedOnC, string.Join(' ', story.Armed().Split(' ').Where(attempt => attempt[0] == 'c')));
        Assert.EndsWith("60", story.Armed());
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(1, 2)]
    [InlineData(null, 1)]
    [InlineData(null, 2)]
    public void The_wait_for_a_named_node_begins_when_the_run_ahead_has_ended(int? nodes, int requestedAt)
    {
        var target = Waiting.Target with { Nodes = nodes };
        var story = Start(Story.Definition("@every 24h") with { Target = target, Overlap = OverlapPolicy.Queue });
        var onC = RunOverrides.None with { Nodes = ["c"] };
        story.At(1).Send(new JobCommand.Run(story.Job.Name, "m2") { Overrides = onC });
        var ahead = Assert.Single(story.ArmedAttempts());
        story.MarkStarted(ahead);
        story.At(requestedAt).RunOn("c");
        story.DrainNode("c");
        story.DisarmAll();

        Assert.Empty(story.At(200).Plan().EndedExecutions);
        story.Finish(ahead, Outcome.Succeeded);

        Assert.Equal("", story.At(289).Plan().Skipped());
        Assert.Equal(NamedNodeIsUnavailable, story.At(290).Plan().EndedExecutions.Last().Reason);
    }

    [Fact]
    public void A_run_whose_named_node_has_returned_names_the_run_that_overtook_it()
    {
        var story = Start(
            Story.Definition("@every 60s") with
            {
                Overlap = OverlapPolicy.Queue,
                Target = Target.AnyOneNode with { Wait = TimeSpan.FromHours(1) },
            }
        );
        story.At(30).RemoveNode("c");
        story.RunOn("c");
        var later = Assert.Single(story.At(60).Plan().Plan().ArmedAttempts());

        story.Return("c");

        var run = story.Job.Open.Single(open => open.IsManual);
        Assert.Equal(
            $"overlap: waiting for {later.Execution} to finish",
            PendingPlacement.WhyUnplaced(story.Job, story.PlanningContext, run, run.Attempts[0])
        );
    }

    [Theory]
    [InlineData(59, "a60 b60 c60")]
    [InlineData(60, "a60 b60")]
    public void A_new_node_joins_an_armed_run_until_it_is_due(int arrivesAt, string armed)
    {
        var story = Start(OnAll, nodeCount: 2);
        story.At(50).Plan().At(arrivesAt).Return("c");

        story.ApplyRule(decision => NodeGroups.HandleNodesArrived(decision, ["a", "c"]));

        Assert.Equal(armed, story.Plan().Armed());
    }

    [Theory]
    [InlineData(true, "b c", "c60")]
    [InlineData(true, "b", "")]
    [InlineData(true, "x", "")]
    [InlineData(false, "b c", "")]
    public void An_accepted_rerun_takes_over_the_wait_for_absent_nodes(
        bool haveOthersEnded,
        string nodes,
        string skipped
    )
    {
        var story = Start(Waiting with { Overlap = OverlapPolicy.Skip });
        story.RemoveNode("c");
        story.At(60).End(haveOthersEnded ? "ab" : "b", Outcome.Failed);

        var reply = story.Send(
            new JobCommand.Run(story.Job.Name, "m1")
            {
                InPlaceOf = story.FirstAttempt(60, "b").Execution,
                Overrides = RunOverrides.None with { Nodes = [.. nodes.Split(' ')] },
            }
        );
        story.Return("c");

        Assert.Equal((skipped, skipped.Length > 0), (story.Skipped("absent"), reply is JobReply.RunAccepted));
        Assert.Single(story.ArmedAttempts(), attempt => attempt.Node == "c");
    }

    [Fact]
    public void The_rerun_of_a_waiting_rerun_replaces_the_original_execution()
    {
        var story = Start(OnAll with { Target = OnAll.Target with { Wait = TimeSpan.FromMinutes(5) } });
        story.RemoveNode("c");
        story.At(60);
        foreach (var suffix in (string[])["r1", "r2"])
        {
            story.End("ab", Outcome.Failed);
            story.Send(new JobCommand.Run(story.Job.Name, suffix) { InPlaceOf = story.Job.Open.Single().Id });
        }

        Assert.Equal([("r2", "")], story.Job.Open.Select(open => (open.Id.Suffix, open.InPlaceOf!)));
    }

    private static void RunOnUnavailableNode(Story story, bool wasArmed)
    {
        if (!wasArmed)
            story.RemoveNode("c");
        story.RunOn("c");
        if (!wasArmed)
            return;
        story.GrantSlots().DrainNode("c");
        story.DisarmAll();
    }
}
