using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Rules;

/// <summary>Manual runs: overlap policy, forcing, overrides, idempotency and kills.</summary>
public sealed class RunsSpec
{
    private static readonly JobDefinition EveryTenSeconds = Story.Definition("@every 10s");
    private static readonly JobId Job = JobId.Parse("j");
    private static readonly RunOverrides DebugOverrides = new(
        ImmutableSortedDictionary<string, string>.Empty.Add("LEVEL", "debug"),
        ["--full"]
    );

    [Theory]
    [InlineData(OverlapPolicy.Skip)]
    [InlineData(OverlapPolicy.Queue)]
    [InlineData(OverlapPolicy.Replace)]
    public void A_manual_run_uses_the_node_of_the_next_armed_attempt_so_that_overlap_is_detected(OverlapPolicy overlap)
    {
        for (var i = 0; i < 10; i++)
        {
            var story = Story.OnThreeNodes(EveryTenSeconds with { Overlap = overlap });
            story.At(5).Run($"m{i}");

            Assert.Equal([5.0, 10], story.OpenDueTimes);
            Assert.Single(story.Job.Open.SelectMany(o => o.Attempts).Select(a => a.On).Distinct());
        }
    }

    [Fact]
    public void Masks_overrides_with_secret_names_in_the_history()
    {
        var overrides = new RunOverrides(
            ImmutableSortedDictionary<string, string>.Empty.Add("DB_PASSWORD", "hush").Add("LEVEL", "debug"),
            ["--full"]
        );
        var open = new OpenExecution(
            ExecutionId.Scheduled(JobId.Parse("a"), DateTimeOffset.UnixEpoch),
            Trigger.Manual,
            1,
            []
        )
        {
            Overrides = overrides,
        };

        var request = RunRequests.FromExecution(open)!;

        Assert.Equal(
            "DB_PASSWORD=***,LEVEL=debug",
            string.Join(',', request.Overrides.Environment.Select(e => $"{e.Key}={e.Value}"))
        );
        Assert.Equal(["--full"], request.Overrides.Arguments);
        Assert.Null(RunRequests.FromExecution(open with { Overrides = null }));
        Assert.True(RunRequests.FromExecution(open with { Overrides = null, Forced = true })!.Forced);
    }

    [Fact]
    public void Records_the_user_who_requested_the_run()
    {
        var story = Story.OnThreeNodes(EveryTenSeconds);

        var run = Assert
            .IsType<JobReply.RunAccepted>(story.Send(new JobCommand.Run(Job, "m1") { By = "ada" }))
            .Execution;

        var open = story.Job.FindOpenExecution(run)!;
        Assert.Equal("ada", open.By);
        Assert.Equal("ada", RunRequests.FromExecution(open)!.By);
        Assert.Null(RunRequests.FromExecution(story.Job.Open.First(o => o.Id != run)));
    }

    [Fact]
    public void Is_rejected_by_the_skip_overlap_policy_unless_forced()
    {
        var story = Story.OnThreeNodes(EveryTenSeconds with { Overlap = OverlapPolicy.Skip });
        story.At(11).Plan();

        Assert.Contains("force", Assert.IsType<JobReply.Refused>(story.Run("m1")).Reason, StringComparison.Ordinal);
        var forced = Assert
            .IsType<JobReply.RunAccepted>(story.Send(new JobCommand.Run(Job, "m1") { Force = true }))
            .Execution;
        var open = story.Job.FindOpenExecution(forced)!;
        Assert.True(open.Forced);
        Assert.Equal(OverlapPolicy.Allow, OverlapRules.GetExecutorOverlapPolicy(story.Job.Definition, open));
        Assert.Equal(
            OverlapPolicy.Skip,
            OverlapRules.GetExecutorOverlapPolicy(story.Job.Definition, story.Job.Open[0])
        );
        Assert.Equal(story.Job.Open[0].Attempts[0].On, open.Attempts[0].On);
    }

    [Fact]
    public void A_manual_run_waiting_for_a_node_revokes_no_attempts_if_overlap_is_allowed()
    {
        var story = Story.Create(
            EveryTenSeconds with
            {
                Target = Target.AnyOneNode with { Wait = TimeSpan.FromMinutes(10) },
            }
        );
        story.Nodes = [];

        Assert.IsType<JobReply.RunAccepted>(story.At(5).Run("m1"));

        Assert.Empty(story.Events.OfType<JobEvent.AttemptsRevoked>());
    }

    [Fact]
    public void A_manual_run_goes_before_a_later_execution_already_armed_on_several_nodes()
    {
        var story = Story.OnThreeNodes(
            EveryTenSeconds with
            {
                Overlap = OverlapPolicy.Queue,
                Target = Target.AnyOneNode with { Nodes = 2 },
            }
        );
        story.At(5).Run("m1");
        Assert.All(story.Job.Open[0].Attempts, a => Assert.Equal(AttemptPhase.Revoking, a.Phase));
        story.DisarmAll();

        Assert.Equal(
            2,
            story.Job.Open.Single(o => o.Trigger == Trigger.Manual).Attempts.Count(a => a.Phase == AttemptPhase.Armed)
        );
        Assert.All(story.Job.Open[0].Attempts, a => Assert.NotEqual(AttemptPhase.Armed, a.Phase));
        foreach (var attempt in story.Job.Open.Single(o => o.Trigger == Trigger.Manual).Attempts)
            story.Finish(attempt.Id, Outcome.Succeeded);
        Assert.Equal(2, story.Job.Open.Single().Attempts.Count(a => a.Phase == AttemptPhase.Armed));
    }

    [Fact]
    public void A_manual_run_keeps_its_overrides_when_retried()
    {
        var story = Story.OnThreeNodes(
            EveryTenSeconds with
            {
                Schedule = Story.Definition("@manually").Schedule,
                Retry = RetryPolicy.None with { Attempts = 2 },
            }
        );
        var run = Assert
            .IsType<JobReply.RunAccepted>(story.Send(new JobCommand.Run(Job, "m1") { Overrides = DebugOverrides }))
            .Execution;
        story.At(1).Finish(story.Job.Open[0].Attempts[0].Id, Outcome.Failed);

        Assert.Equal(DebugOverrides, story.Job.FindOpenExecution(run)!.Overrides);
        var work = Assert.IsType<ShellWork>(
            DebugOverrides.Apply(
                new ShellWork
                {
                    Command = "x",
                    Environment = DebugOverrides.Environment.SetItem("LEVEL", "info").Add("A", "b"),
                }
            )
        );
        Assert.Equal(("x", "debug", "b"), (work.Command, work.Environment["LEVEL"], work.Environment["A"]));
        Assert.Equal(["--full"], work.Arguments);
    }

    [Fact]
    public void Accepts_overrides_only_for_shell_jobs()
    {
        var story = Story.OnThreeNodes(EveryTenSeconds with { Work = new HttpWork { Url = "http://localhost" } });

        Assert.Contains(
            "type is http",
            Assert
                .IsType<JobReply.Refused>(story.Send(new JobCommand.Run(Job, "m1") { Overrides = DebugOverrides }))
                .Reason,
            StringComparison.Ordinal
        );
        Assert.IsType<JobReply.RunAccepted>(story.Run("m1"));
    }

    [Fact]
    public void An_idempotency_key_returns_the_same_run_and_rejects_different_options()
    {
        var story = Story.OnThreeNodes(Story.Definition("@manually"));
        var first = story.Run("k1");
        for (var i = 0; i < 20; i++)
        {
            foreach (var open in story.Job.Open)
                story.Finish(open.Attempts[0].Id, Outcome.Succeeded);
            story.At(60 * (i + 1)).Run($"m{i}");
        }

        Assert.Equal(first, story.Run("k1"));
        Assert.Contains(
            "another key",
            Assert
                .IsType<JobReply.Refused>(story.Send(new JobCommand.Run(Job, "k1") { Overrides = DebugOverrides }))
                .Reason,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "another key",
            Assert.IsType<JobReply.Refused>(story.Send(new JobCommand.Run(Job, "k1") { Force = true })).Reason,
            StringComparison.Ordinal
        );
        story.At(25 * 3600).Run("m99");
        Assert.NotEqual(first, story.Run("k1"));
    }

    [Fact]
    public void A_kill_is_recorded_once_and_prevents_retries()
    {
        var story = Story.OnThreeNodes(EveryTenSeconds with { Retry = RetryPolicy.None with { Attempts = 5 } });
        story.At(11).Plan();
        var open = story.Job.Open[0];
        Assert.Equal([open.Attempts[0].Id.Node], Assert.IsType<JobReply.KillAccepted>(Kill(story, open.Id)).Nodes);
        Kill(story, open.Id);

        Assert.Single(story.Events.OfType<JobEvent.ExecutionKilled>());
        Assert.Equal("killed by ada", story.Job.FindOpenExecution(open.Id)!.KillReason);
        story.Finish(open.Attempts[0].Id, Outcome.Failed);
        Assert.Null(story.Job.FindOpenExecution(open.Id));
        Assert.IsType<JobReply.NotFound>(Kill(story, open.Id));
    }

    [Fact]
    public void A_kill_immediately_cancels_an_unplaced_execution()
    {
        var story = Story.OnThreeNodes(
            EveryTenSeconds with
            {
                Overlap = OverlapPolicy.Queue,
                Target = Target.AnyOneNode with { Nodes = 2 },
            }
        );
        story.At(10).Plan().At(20).Plan();
        Kill(story, story.Job.Open[1].Id);

        Assert.Equal([10.0], story.OpenDueTimes);
        Assert.Equal((Outcome.Cancelled, "killed by ada"), (story.Job.Last[0].Outcome, story.Job.Last[0].Reason));
    }

    [Fact]
    public void An_execution_killed_early_is_not_replanned_after_a_pause_or_edit()
    {
        var story = Story.Create(EveryTenSeconds);
        Kill(story, story.Job.Open[0].Id);
        story.At(1).Finish(story.FirstAttempt(10), Outcome.Cancelled);
        story.At(2).Pause();
        story.At(3).Resume();
        story.Put(EveryTenSeconds with { Timeout = TimeSpan.FromMinutes(1) });

        Assert.Equal([10.0, 20], story.At(14).Plan().Planned.Select(p => Story.Seconds(p.Execution.Due)));
    }

    [Fact]
    public void A_running_execution_of_a_deleted_job_can_be_killed()
    {
        var story = Story.Create(EveryTenSeconds);
        story.At(11).MarkStarted(story.FirstAttempt(10));
        story.Delete();

        Assert.IsType<JobReply.KillAccepted>(Kill(story, story.FirstAttempt(10).Execution));
    }

    [Fact]
    public void A_killed_execution_is_not_moved_when_its_node_is_lost()
    {
        var story = Story.OnThreeNodes(EveryTenSeconds with { OnLost = OnLost.Rerun });
        var first = story.Job.Open[0];
        Kill(story, first.Id);
        story.RemoveNode(first.Attempts[0].Id.Node);

        Assert.Equal((Outcome.Cancelled, "killed by ada"), (story.Job.Last[0].Outcome, story.Job.Last[0].Reason));
    }

    private static JobReply Kill(Story story, ExecutionId id) => story.Send(new JobCommand.Kill(id, "killed by ada"));
}
