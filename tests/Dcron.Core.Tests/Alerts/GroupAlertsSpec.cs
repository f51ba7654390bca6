using Dcron.Core.Alerts;
using Dcron.Core.Executions;
using Dcron.Core.Findings;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Tests.Executions;
using Dcron.Core.Tests.Rules;
using static Dcron.Core.Tests.Rules.GroupStory;

namespace Dcron.Core.Tests.Alerts;

/// <summary>The alerts and explanations of a job on the nodes a, b and c, which is due every minute.</summary>
public sealed class GroupAlertsSpec
{
    private readonly List<string> notifications = [];
    private readonly List<DateTimeOffset> recoveryTimes = [];
    private readonly Dictionary<string, ExecutionView> runs = [];
    private Story story = Start(OnAll);
    private Watch? watch;

    [Theory]
    [InlineData(80, Outcome.Succeeded, "80 Failed")]
    [InlineData(80, Outcome.TimedOut, "80 Failed")]
    [InlineData(100, Outcome.Succeeded, "91 Failed")]
    [InlineData(100, Outcome.Failed, "91 Failed")]
    [InlineData(100, Outcome.TimedOut, "91 Failed,100 Failed")]
    public void A_slow_node_does_not_delay_the_alert_and_its_end_notifies_only_of_a_new_cause(
        int endsAt,
        Outcome outcome,
        string expected
    )
    {
        End(60, "a", Outcome.Failed);
        End(60, "b");
        for (var second = 61; second < endsAt; second++)
            End(second, "");
        End(endsAt, "c", outcome);

        Assert.Equal(expected, string.Join(',', notifications));
        Assert.DoesNotContain("unfinished", Assert.Single(watch!.Open).Cause, StringComparison.Ordinal);
    }

    [Fact]
    public void A_success_while_the_failed_execution_is_unfinished_causes_no_second_alert()
    {
        End(60, "ab", Outcome.Failed);
        End(91, "");
        story.RunOn("a", "b");
        End(92, "ab");
        End(100, "c");
        End(120, "abc");

        Assert.Equal(["91 Failed", "92 Recovered"], notifications);
    }

    [Theory]
    [InlineData(2, 1)]
    [InlineData(1, 2)]
    public void A_pending_retry_or_a_threshold_prevents_an_early_alert(int attempts, int threshold)
    {
        story = Start(
            OnAll with
            {
                Retry = OneRetry with { Attempts = attempts },
                Alerts = OnAll.Alerts with { AfterFailures = threshold },
            }
        );
        End(60, "a", Outcome.Failed);
        End(100, "");

        Assert.Empty(notifications);
    }

    [Theory]
    [InlineData(false, "60 Failed")]
    [InlineData(true, "60 Skipped")]
    public void Runs_on_named_nodes_resolve_the_alert_once_they_have_covered_every_bad_node(
        bool areAbsent,
        string alert
    )
    {
        string[] bad = ["a", "b"];
        foreach (var node in bad.Where(_ => areAbsent))
            story.RemoveNode(node);
        End(60, "ab", Outcome.Failed);
        End(60, "c");
        foreach (var (i, node) in bad.Index())
        {
            if (areAbsent)
                story.Return(node);
            story
                .At(70 + i)
                .Send(
                    new JobCommand.Run(story.Job.Name, $"m{i}")
                    {
                        Overrides = RunOverrides.None with { Nodes = [node] },
                    }
                );
            End(70 + i, node);
        }

        Assert.Equal([alert, "71 Recovered"], notifications);
    }

    [Fact]
    public void A_pause_in_mid_run_leaves_nodes_to_rerun_but_raises_no_alert()
    {
        story = Start(OnAll, limit: 1);
        story.At(60).Plan().GrantSlots().End("a");
        story.Pause();
        End(61, "");

        Assert.Equal("stopped by a pause: 1 succeeded, 2 skipped", story.Job.Last[0].Reason);
        Assert.Empty(notifications);
    }

    [Fact]
    public void Why_shows_the_progress_of_a_run_that_waits_for_a_node()
    {
        story = Start(OnAll with { Target = OnAll.Target with { Independent = true } });
        story.RemoveNode("c");
        End(60, "ab");
        var job = ExecutionSamples.Job(open: [.. runs.Values]);

        var sentences = WhyExplainer.ExplainBlockers(job, CandidateHistory.Empty(job), _ => null, story.Now);

        Assert.EndsWith(
            "is in progress (2 succeeded, 1 awaited): waiting for node c to become available.",
            sentences[^1],
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Why_does_not_advise_itself() =>
        Assert.All(Enum.GetValues<MissReason>(), reason =>
            Assert.DoesNotContain(
                "dcron why",
                WhyExplainer.OmitAdviceToAskWhy(reason.GetRemedy("j")),
                StringComparison.Ordinal
            )
        );

    [Fact]
    public void Retiring_the_last_failed_node_ends_the_alert_but_hides_no_later_failure()
    {
        End(60, "ab", Outcome.Failed);
        End(60, "c");
        story.At(65).RunOn("a");
        End(65, "a");

        story.DrainNode("b");
        End(70, "");
        End(120, "a", Outcome.Failed);
        End(120, "c");

        Assert.Equal(["60 Failed", "70 Recovered", "120 Failed"], notifications);
    }

    [Fact]
    public void A_node_that_its_failures_paused_has_not_recovered_until_it_succeeds()
    {
        story = Start(OnAll with { Target = OnAll.Target with { Independent = true }, PauseAfterFailures = 1 });
        End(60, "a", Outcome.Failed);
        End(60, "bc");
        End(120, "bc");
        Assert.Equal(["60 Failed", "120 Skipped"], notifications);

        story.At(180).Plan().End("bc");
        story.At(190).RunOn("a");
        End(190, "a");

        Assert.Empty(watch!.Open);
        Assert.Equal([story.Now], recoveryTimes.Distinct());
    }

    private void End(int second, string nodes, Outcome outcome = Outcome.Succeeded)
    {
        var before = story.At(second).Plan().Job;
        story.End(nodes, outcome);
        foreach (var open in before.Open)
            runs[$"{open.Id}"] = ExecutionViews.MergeWithRecord(
                new(open.Id, open.Trigger, 1, [.. open.Attempts.Select(attempt => ToView(open, attempt))]),
                null
            );

        var facts = new JobAlertFacts(story.Job.Definition, Story.Noon, Story.Noon, story.Job.Last)
        {
            EarlyFailures = EarlyFailures.Find(story.Job, story.Now),
            NodesToRepair = story.Job.NodesToRepair,
            AreFailedNodesSettled = RepairedNodes.CoverAllFailures(story.Job, name =>
                !story.Expected.Exists(node => node.Name == name)
            ),
        };
        var entry = JobAlerts.Evaluate(facts, watch, Story.Noon, story.Now, (alert, _) =>
            AlertFormatter.WithSummary(alert, runs[alert.Execution], quotesOutput: true)
        );
        watch = entry.Watches.SingleOrDefault() ?? watch;
        recoveryTimes.AddRange(
            entry.Alerts.Where(alert => alert.Kind == AlertKind.Recovered).Select(alert => alert.At)
        );
        notifications.AddRange(entry.Alerts.Select(alert => $"{second} {alert.Kind}"));
    }

    private AttemptView ToView(OpenExecution open, OpenAttempt attempt)
    {
        if (
            story.Events.OfType<JobEvent.AttemptFinished>().FirstOrDefault(e => e.Attempt == attempt.Id)?.Result is
            { } result
        )
            return new(attempt.Id, AttemptState.Ended, null, open.Due, result with { Reason = $"{result.Outcome}" });
        return attempt.Phase == AttemptPhase.Unplaced
            ? new(attempt.Id, AttemptState.Unplaced, null, null, null)
            {
                Reason = PendingPlacement.WhyUnplaced(story.Job, story.PlanningContext, open, attempt),
            }
            : new(attempt.Id, AttemptState.Running, null, open.Due, null);
    }
}
