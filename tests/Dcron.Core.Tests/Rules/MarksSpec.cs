using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Findings;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Rules;

/// <summary>Marking a due time as succeeded.</summary>
public sealed class MarksSpec
{
    private readonly Chain chain = Chain.CreateFourStepPipeline();
    private int markCount;

    [Theory]
    [InlineData(Outcome.Failed)]
    [InlineData(Outcome.TimedOut)]
    [InlineData(Outcome.Lost)]
    [InlineData(Outcome.Cancelled)]
    [InlineData(Outcome.Skipped)]
    public void Marking_a_run_as_succeeded_triggers_dependent_jobs_without_rerunning_its_command(Outcome outcome)
    {
        chain.At(60).FinishAll("extract", outcome);
        var before = chain.Find("extract");

        Assert.Equal(JobChange.Updated, AcceptedChange(Mark("extract", 60)));
        chain.FinishAll("transform");
        chain.FinishAll("load");

        var after = chain.Find("extract");
        Assert.Equal(chain.Id("report", 60), Assert.Single(chain.Find("report").Open).Id);
        Assert.Empty(after.Open);
        Assert.Equal((before.Counters, before.Recent, 0), (after.Counters, after.Recent, after.ConsecutiveFailures));
        Assert.Equal("marked as succeeded by ada: loaded manually", after.Last[0].Reason);
        Assert.Equal(before.Last[0], after.Last[1]);
    }

    [Fact]
    public void A_job_with_several_failed_upstream_jobs_waits_until_all_are_marked_as_succeeded()
    {
        chain.PutAfter("rates", "extract");
        chain.PutAfter("join", "transform", "rates");
        chain.At(60).FinishAll("extract");
        chain.FinishAll("transform", Outcome.Failed);
        chain.FinishAll("rates", Outcome.Failed);

        Mark("rates", 60);
        Assert.Empty(chain.Find("join").Open);
        Mark("transform", 60);

        Assert.Single(chain.GetDecisions("join", 60), "runs");
    }

    [Fact]
    public void A_job_marked_as_succeeded_does_not_run_when_its_upstream_job_is_rerun_later()
    {
        chain.At(60).FinishAll("extract", Outcome.Failed);

        Mark("transform", 60);
        chain.Rerun(chain.Id("extract", 60));
        chain.FinishAll("extract");

        Assert.DoesNotContain("runs", chain.GetDecisions("transform", 60));
        Assert.Single(chain.GetDecisions("load", 60), "runs");
    }

    [Fact]
    public void A_paused_job_stays_paused_and_a_paused_dependent_job_waits()
    {
        chain.At(60).FinishAll("extract", Outcome.Failed);
        foreach (var job in new[] { "extract", "transform" })
            chain.Ask(new JobCommand.Pause(JobId.Parse(job), "broken"));

        Assert.Equal(JobChange.Updated, AcceptedChange(Mark("extract", 60)));
        Assert.Empty(chain.Find("transform").Open);
        chain.Ask(new JobCommand.Resume(JobId.Parse("transform")));

        Assert.NotNull(chain.Find("extract").Pause);
        Assert.Single(chain.Find("transform").Open);
    }

    [Fact]
    public void Dependent_jobs_get_the_inputs_of_a_marked_manual_run()
    {
        var day = new JobInput("day", InputKind.Text) { Default = "today" };
        foreach (var job in new[] { "extract", "load" })
            chain.Ask(new JobCommand.Put(chain.Find(job).Definition with { Inputs = [day] }));
        var given = RunOverrides.None with { Environment = RunOverrides.None.Environment.Add(day.Variable, "monday") };
        chain.Ask(new JobCommand.Run(JobId.Parse("extract"), "m1") { Overrides = given });
        chain.FinishAll("extract", Outcome.Failed);

        Mark("extract", 0, "m1");
        chain.FinishAll("transform");

        Assert.Equal("monday", Assert.Single(chain.Find("load").Open).Overrides!.Environment[day.Variable]);
    }

    [Fact]
    public void Marking_a_backfill_run_as_succeeded_triggers_dependent_jobs_with_the_backfill_ID()
    {
        var due = chain.Id("extract", -60);
        chain.Ask(new JobCommand.Backfill(due.Job, "b1", 1, due.Due, due.Due, [due.Due], 1));
        chain.FinishAll("extract", Outcome.Failed);

        chain.Ask(Command("extract", -60) with { BackfillId = "b1" });

        Assert.Equal(chain.Id("transform", -60, "b1"), Assert.Single(chain.Find("transform").Open).Id);
    }

    [Fact]
    public void A_repeated_request_changes_nothing()
    {
        chain.At(60).FinishAll("extract", Outcome.Failed);
        var mark = Command("extract", 60);
        chain.Ask(mark);
        var events = chain.Events.Count;

        Assert.Equal(JobChange.None, AcceptedChange(chain.Ask(mark)));
        Assert.Equal(events, chain.Events.Count);
    }

    [Fact]
    public void Rejects_running_future_and_just_finished_executions()
    {
        chain.At(60);
        Assert.Contains("still running or queued", Refusal(Mark("extract", 60)));
        Assert.Contains("not due yet", Refusal(Mark("extract", 120)));

        chain.FinishAll("extract", Outcome.Failed);
        var outdated = Command("extract", 60);
        chain.At(61).Rerun(chain.Id("extract", 60));
        Assert.Contains("still running or queued", Refusal(chain.Ask(outdated)));
        chain.FinishAll("extract");

        Assert.Contains("has just finished", Refusal(chain.Ask(outdated)));
        Assert.Empty(chain.Events.OfType<JobEvent.MarkedSucceeded>());
    }

    [Fact]
    public void Refuses_an_execution_that_is_waiting_to_retry()
    {
        var job = chain.Find("extract").Definition;
        chain.Ask(new JobCommand.Put(job with { Retry = job.Retry with { Attempts = 2 } }));
        chain.At(60).FinishAll("extract", Outcome.Failed);

        Assert.Contains("still running or queued", Refusal(Mark("extract", 60)));
    }

    [Theory]
    [InlineData(120, true)]
    [InlineData(60, false)]
    public void The_alert_resolves_unless_a_later_due_time_has_failed_too(int marked, bool resolves)
    {
        chain.At(60).FinishAll("extract", Outcome.Failed);
        chain.At(120).FinishAll("extract", Outcome.Failed);
        var firing = Assert.Single(EvaluateAlerts(null).Watches);

        chain.At(130);
        Mark("extract", marked);

        Assert.Equal(resolves, EvaluateAlerts(firing).Alerts.Any(alert => alert.Kind == AlertKind.Recovered));
    }

    private AlertEntry EvaluateAlerts(Watch? known)
    {
        var job = chain.Find("extract");
        return JobAlerts.Evaluate(
            new JobAlertFacts(job.Definition, job.CreatedAt, job.UpdatedAt, job.Last),
            known,
            Story.Noon,
            chain.Now
        );
    }

    private JobReply Mark(string job, int due, string suffix = "") => chain.Ask(Command(job, due, suffix));

    private JobCommand.MarkSucceeded Command(string job, int due, string suffix = "") =>
        new(chain.Id(job, due, suffix), $"s{++markCount}", "loaded manually")
        {
            RequestedBy = "ada",
            LatestCheckedResultAt = chain.Now,
        };

    private static JobChange AcceptedChange(JobReply reply) => Assert.IsType<JobReply.Accepted>(reply).Change;

    private static string Refusal(JobReply reply) => Assert.IsType<JobReply.Refused>(reply).Reason;
}
