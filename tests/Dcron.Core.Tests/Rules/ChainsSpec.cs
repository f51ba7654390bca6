using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Rules;

/// <summary>How the outcome of a due time propagates down a dependency chain.</summary>
public sealed class ChainsSpec
{
    [Fact]
    public void A_failure_skips_all_downstream_jobs_and_names_the_root_cause()
    {
        var chain = Chain.CreateFourStepPipeline().At(60);
        chain.FinishAll("extract");

        chain.FinishAll("transform", Outcome.Failed);

        Assert.Equal(["after: 'transform' failed, so 'load' did not run"], chain.GetDecisions("load", 60));
        Assert.Equal(["after: 'transform' failed, so 'report' did not run"], chain.GetDecisions("report", 60));
        Assert.Equal(
            (chain.Id("report", 60), Outcome.Skipped),
            (chain.Find("report").Last[0].Execution, Assert.Single(chain.Find("report").Recent))
        );
    }

    // These cases match the table in the manual.
    [Theory]
    [InlineData(Outcome.Succeeded, "success done")]
    [InlineData(Outcome.Failed, "failure done")]
    [InlineData(Outcome.TimedOut, "failure done")]
    [InlineData(Outcome.Lost, "failure done")]
    [InlineData(Outcome.Cancelled, "done")]
    public void The_upstream_outcome_decides_which_dependency_conditions_are_met(Outcome outcome, string runs)
    {
        var chain = AddDependentPerCondition("load", Chain.CreateFourStepPipeline()).At(60);
        chain.FinishAll("extract");
        chain.FinishAll("transform");

        chain.FinishAll("load", outcome);

        Assert.Equal(runs, GetTriggeredConditions(chain));
    }

    [Fact]
    public void An_upstream_skip_caused_by_a_failure_satisfies_only_the_done_condition()
    {
        var chain = AddDependentPerCondition("load", Chain.CreateFourStepPipeline()).At(60);

        chain.FinishAll("extract", Outcome.Failed);

        Assert.Equal("done", GetTriggeredConditions(chain));
        Assert.Equal(
            ["after: 'extract' failed, so 'on-failure' did not run: it runs on failure"],
            chain.GetDecisions("on-failure", 60)
        );
    }

    [Fact]
    public void A_paused_root_job_causes_no_downstream_runs_or_recorded_skips()
    {
        var chain = AddDependentPerCondition("load", Chain.CreateFourStepPipeline()).At(30);
        chain.Ask(new JobCommand.Pause(JobId.Parse("extract"), ""));
        chain.At(200).Ask(new JobCommand.Resume(JobId.Parse("extract")));

        Assert.Equal("", GetTriggeredConditions(chain, 60));
        Assert.Contains(
            "'extract' was skipped (misfire: the job was paused",
            Assert.Single(chain.GetDecisions("report", 60))
        );
        Assert.Empty(chain.Find("report").Recent);
    }

    [Fact]
    public void Skips_downstream_jobs_with_the_reason_when_the_root_has_no_node()
    {
        var chain = Chain.CreateFourStepPipeline();
        chain.Nodes.Clear();

        chain.At(60).At(75);

        foreach (var job in (string[])["transform", "load", "report"])
        {
            Assert.StartsWith(
                "after: 'extract' was skipped (no eligible node",
                Assert.Single(chain.GetDecisions(job, 60))
            );
            Assert.Equal([Outcome.Skipped], chain.Find(job).Recent);
        }
    }

    // After the outage, the root job catches up only its latest due time and skips the earlier ones.
    [Fact]
    public void A_due_time_missed_in_an_outage_is_recorded_for_downstream_jobs()
    {
        var chain = Chain.CreateFourStepPipeline().At(200);

        Assert.Contains(
            $"'extract' was skipped (misfire: {Planning.SchedulerUnavailableCause}",
            Assert.Single(chain.GetDecisions("report", 60))
        );
        Assert.Equal([chain.Id("report", 60)], chain.Find("report").Last.Select(l => l.Execution));
    }

    [Fact]
    public void A_skip_event_from_an_older_release_replays_as_an_expected_skip()
    {
        var chain = Chain.CreateFourStepPipeline();
        var skipped = new JobEvent.DueTimesSkipped(
            JobId.Parse("extract"),
            chain.Now,
            chain.Now,
            Story.Noon.AddSeconds(60),
            "no node"
        )
        {
            Dependents = [JobId.Parse("transform")],
            NotifiedDueTimes = [Story.Noon.AddSeconds(60)],
        };

        var after = JobState.Apply(chain.Find("extract"), skipped)!;

        Assert.True(Assert.Single(after.ParentOutbox.Undelivered).Cause!.Expected);
    }

    [Fact]
    public void An_unneeded_failure_handler_records_no_skipped_execution()
    {
        var chain = Chain.CreateFourStepPipeline();
        chain.PutAfter("alert", AfterOn.Failure, AfterJoin.All, "extract");
        chain.At(60).FinishAll("extract");

        Assert.Equal(
            ["after: 'extract' succeeded, so 'alert' did not run: it runs on failure"],
            chain.GetDecisions("alert", 60)
        );
        Assert.Empty(chain.Find("alert").Recent);
    }

    [Theory]
    [InlineData(AfterJoin.All, 1)]
    [InlineData(AfterJoin.Any, 0)]
    public void Join_any_skips_only_after_every_upstream_job_has_failed(AfterJoin join, int skippedAtOnce)
    {
        var chain = Chain.CreateFourStepPipeline();
        chain.PutAfter("stock", AfterOn.Success, join, "load", "extract", "slow");
        chain.Put("slow", "@every 60s");
        chain.At(60).FinishAll("extract", Outcome.Failed);

        Assert.Equal(skippedAtOnce, chain.GetDecisions("stock", 60).Count());
        chain.FinishAll("slow", Outcome.Failed);

        Assert.Contains("failed, so 'stock' did not run", Assert.Single(chain.GetDecisions("stock", 60)));
    }

    [Theory]
    [InlineData("gone", "there is no job 'gone'")]
    [InlineData("daily", "'daily' is not due then")]
    [InlineData("after-gone", "there is no job 'gone'")]
    [InlineData("paused", "'paused' is paused")]
    [InlineData("deleted", "there is no job 'deleted'")]
    [InlineData("after-daily", "'daily' is not due then")]
    public void Does_not_wait_for_an_upstream_job_that_will_never_report(string parent, string why)
    {
        var chain = Chain.CreateFourStepPipeline();
        chain.Put("daily", "@daily");
        chain.PutAfter("after-gone", "gone");
        chain.PutAfter("after-daily", "daily");
        chain.Put("deleted", "@every 1h");
        chain.Ask(
            new JobCommand.Put(
                Story.Definition("@every 60s") with
                {
                    Name = JobId.Parse("paused"),
                    Misfire = new MisfirePolicy(CatchUp.Skip, TimeSpan.FromHours(1)),
                }
            )
        );
        chain.Ask(new JobCommand.Pause(JobId.Parse("paused"), ""));
        chain.PutAfter("stock", "extract", parent);
        chain.At(60).FinishAll("extract");
        if (parent == "deleted")
            chain.Ask(new JobCommand.Delete(JobId.Parse(parent)));

        Assert.Empty(chain.GetDecisions("stock", 60));
        chain.CheckAwaitedResults();

        Assert.Equal([$"after: {why}, so 'stock' did not run"], chain.GetDecisions("stock", 60));
    }

    [Fact]
    public void Waits_for_an_upstream_job_that_is_pending_or_will_catch_up()
    {
        var chain = Chain.CreateFourStepPipeline();
        chain.Put("slow", "@every 60s");
        chain.PutAfter("after-slow", "slow");
        chain.Put("paused", "@every 60s");
        chain.Ask(new JobCommand.Pause(JobId.Parse("paused"), ""));
        chain.PutAfter("one", "extract", "after-slow");
        chain.PutAfter("two", "extract", "paused");
        chain.At(60).FinishAll("extract");

        chain.CheckAwaitedResults();
        Assert.Empty(chain.GetDecisions("one", 60).Concat(chain.GetDecisions("two", 60)));
        chain.FinishAll("slow");
        chain.FinishAll("after-slow");
        chain.Ask(new JobCommand.Resume(JobId.Parse("paused")));
        chain.FinishAll("paused");

        Assert.Equal(["runs", "runs"], chain.GetDecisions("one", 60).Concat(chain.GetDecisions("two", 60)));
    }

    // An indefinitely paused upstream job reports its skips when it is resumed.
    [Fact]
    public void A_late_upstream_skip_does_not_trigger_a_second_decision()
    {
        var chain = Chain.CreateFourStepPipeline();
        chain.Put("slow", "@every 60s");
        chain.Ask(
            new JobCommand.Put(
                Story.Definition("@every 60s") with
                {
                    Name = JobId.Parse("paused"),
                    Misfire = new MisfirePolicy(CatchUp.Skip, TimeSpan.FromHours(1)),
                }
            )
        );
        chain.Ask(new JobCommand.Pause(JobId.Parse("paused"), ""));
        chain.PutAfter("stock", AfterOn.Success, AfterJoin.Any, "extract", "slow", "paused");
        chain.At(60).FinishAll("extract", Outcome.Failed);
        chain.CheckAwaitedResults();
        chain.FinishAll("slow");

        chain.Ask(new JobCommand.Resume(JobId.Parse("paused")));

        Assert.Equal(["runs"], chain.GetDecisions("stock", 60));
    }

    [Fact]
    public void A_manual_run_of_a_middle_job_skips_dependents_that_also_need_other_upstream_jobs()
    {
        var chain = CreatePipelineWithJoin().At(60);
        chain.FinishAll("extract");
        chain.FinishAll("transform");

        chain.Run("load");
        chain.FinishAll("load");
        chain.CheckAwaitedResults();

        Assert.Equal(
            ["after: 'extract' has no part in this run, so 'stock' did not run"],
            chain.GetDecisions("stock", 60, "m1")
        );
    }

    [Fact]
    public void Rerunning_a_failed_execution_runs_its_skipped_downstream_jobs()
    {
        var chain = CreatePipelineWithJoin().At(60);
        chain.FinishAll("extract");
        chain.FinishAll("transform", Outcome.Failed);
        Assert.Single(chain.GetDecisions("stock", 60));

        chain.At(90).Rerun(chain.Id("transform", 60));
        foreach (var job in (string[])["transform", "load", "report", "stock"])
            chain.FinishAll(job);

        foreach (var job in (string[])["load", "report", "stock"])
            Assert.Equal("runs", chain.GetDecisions(job, 60).Last());
        Assert.Equal([Outcome.Succeeded, Outcome.Skipped], chain.Find("report").Recent);
    }

    [Fact]
    public void An_upstream_rerun_does_not_repeat_completed_downstream_runs()
    {
        var chain = CreatePipelineWithJoin().At(60);
        foreach (var job in (string[])["extract", "transform", "load", "stock", "report"])
            chain.FinishAll(job);

        foreach (var again in (string[])["transform", "extract", "load", "transform"])
        {
            chain.Rerun(chain.Id(again, 60));
            chain.FinishAll(again);
        }

        foreach (var job in (string[])["load", "report", "stock"])
            Assert.Equal(["runs"], chain.GetDecisions(job, 60));
    }

    [Theory]
    [InlineData(-60, "b1")]
    [InlineData(60, "")]
    public void The_rerun_of_a_failed_backfill_continues_the_chain_once(int due, string suffix)
    {
        var chain = CreatePipelineWithBackfill(due, Outcome.Failed);

        foreach (var outcome in (Outcome[])[Outcome.Failed, Outcome.Succeeded, Outcome.Succeeded])
        {
            chain.Rerun(chain.Id("extract", due));
            chain.FinishAll("extract", outcome);
            chain.FinishAll("transform");
            chain.FinishAll("load");
        }

        Assert.Equal(
            [chain.Id("transform", due, suffix), chain.Id("load", due, suffix), chain.Id("report", due, suffix)],
            GetTriggeredRuns(chain)
        );
    }

    [Theory]
    [InlineData(-60, "")]
    [InlineData(-60, "b1")]
    [InlineData(60, "")]
    [InlineData(60, "b1")]
    public void The_rerun_of_a_failed_backfill_leaves_a_dependent_job_that_was_run_manually(int due, string suffix)
    {
        var chain = CreatePipelineWithBackfill(due, Outcome.Failed);
        chain.Rerun(chain.Id("transform", due, suffix));
        chain.FinishAll("transform");

        chain.Rerun(chain.Id("extract", due));
        chain.FinishAll("extract");

        Assert.Equal(["load"], GetTriggeredRuns(chain).Select(id => id.Job.Value));
    }

    [Theory]
    [InlineData(Outcome.Succeeded)]
    [InlineData(Outcome.Failed)]
    public void A_rerun_does_not_repeat_a_dependent_job_that_a_backfill_ran_or_that_was_marked(Outcome backfilled)
    {
        var chain = CreatePipelineWithBackfill(60, backfilled);
        chain.FinishAll("transform");
        if (backfilled == Outcome.Failed)
            chain.Ask(
                new JobCommand.MarkSucceeded(chain.Id("transform", 60, "b1"), "s1", "done by hand")
                {
                    LatestCheckedResultAt = chain.Now,
                }
            );
        var before = GetTriggeredRuns(chain).ToList();

        chain.Rerun(chain.Id("extract", 60));
        chain.FinishAll("extract");

        Assert.Contains(chain.Id("load", 60, "b1"), before);
        Assert.Equal(before, GetTriggeredRuns(chain));
    }

    [Fact]
    public void The_rerun_of_a_due_time_does_not_continue_a_manual_run_of_the_same_second()
    {
        var chain = Chain.CreateFourStepPipeline().At(60);
        chain.FinishAll("extract");
        chain.Run("extract");
        chain.FinishAll("extract", Outcome.Failed);

        chain.Rerun(chain.Id("extract", 60));
        chain.FinishAll("extract");

        Assert.Equal([chain.Id("transform", 60)], GetTriggeredRuns(chain));
    }

    [Fact]
    public void A_failed_rerun_changes_nothing_and_a_successful_one_continues_the_chain()
    {
        var chain = Chain.CreateFourStepPipeline().At(60);
        chain.FinishAll("extract");
        chain.FinishAll("transform", Outcome.Failed);

        chain.Rerun(chain.Id("transform", 60));
        chain.FinishAll("transform", Outcome.TimedOut);
        Assert.Single(chain.GetDecisions("load", 60));
        chain.Rerun(chain.Id("transform", 60));
        chain.FinishAll("transform");

        Assert.Equal("runs", chain.GetDecisions("load", 60).Last());
    }

    [Fact]
    public void A_manually_rerun_dependent_job_is_not_triggered_again_by_its_upstream()
    {
        var chain = Chain.CreateFourStepPipeline().At(60);
        chain.FinishAll("extract");
        chain.FinishAll("transform", Outcome.Failed);

        chain.Rerun(chain.Id("load", 60));
        chain.FinishAll("load");
        Assert.Equal("runs", chain.GetDecisions("report", 60).Last());
        chain.Rerun(chain.Id("transform", 60));
        chain.FinishAll("transform");

        Assert.Single(chain.GetDecisions("load", 60));
        Assert.Equal(2, chain.GetDecisions("report", 60).Count());
    }

    [Fact]
    public void Rejects_a_rerun_of_an_execution_that_is_unfinished_not_yet_due_or_of_another_job()
    {
        var chain = Chain.CreateFourStepPipeline().At(60);

        Assert.Contains("still running or queued", Refusal(chain.Rerun(chain.Id("extract", 60))));
        Assert.Contains("is not due yet", Refusal(chain.Rerun(chain.Id("extract", 120))));
        Assert.Contains(
            "not an execution of job",
            Refusal(chain.Ask(new JobCommand.Run(JobId.Parse("load"), "m9") { InPlaceOf = chain.Id("extract", 0) }))
        );
    }

    private static string Refusal(JobReply reply) => Assert.IsType<JobReply.Refused>(reply).Reason;

    private static Chain CreatePipelineWithJoin()
    {
        var chain = Chain.CreateFourStepPipeline();
        chain.PutAfter("stock", "load", "extract");
        return chain;
    }

    private static Chain AddDependentPerCondition(string parent, Chain chain)
    {
        foreach (var on in Enum.GetValues<AfterOn>())
            chain.PutAfter("on-" + ConditionName(on), on, AfterJoin.All, parent);
        return chain;
    }

    private static string GetTriggeredConditions(Chain chain, double due = 60) =>
        string.Join(
            ' ',
            Enum.GetValues<AfterOn>()
                .Select(ConditionName)
                .Where(word => chain.GetDecisions("on-" + word, due).Contains("runs"))
        );

    private static string ConditionName(AfterOn on) => on.ToString().ToLowerInvariant();

    // The due time at second 60 is skipped first. Earlier ones are from before the jobs existed.
    private static Chain CreatePipelineWithBackfill(int second, Outcome outcome)
    {
        var chain = Chain.CreateFourStepPipeline().At(60);
        chain.FinishAll("extract", Outcome.Skipped);
        var id = chain.Id("extract", second);
        chain.Ask(new JobCommand.Backfill(id.Job, "b1", 1, id.Due, id.Due, [id.Due], 1));
        chain.FinishAll("extract", outcome);
        return chain;
    }

    private static IEnumerable<ExecutionId> GetTriggeredRuns(Chain chain) =>
        chain
            .Events.OfType<JobEvent.ExecutionPlanned>()
            .Where(e => e.Trigger == Trigger.After)
            .Select(e => e.Execution);
}
