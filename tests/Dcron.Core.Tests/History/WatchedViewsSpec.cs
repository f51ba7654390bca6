using System.Collections.Immutable;
using Dcron.Core.Alerts;
using Dcron.Core.Changes;
using Dcron.Core.Executions;
using Dcron.Core.Findings;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.RunReports;
using static Dcron.Core.Tests.Changes.ForecastSamples;

namespace Dcron.Core.Tests.History;

/// <summary>Reports, forecasts and alerts for the jobs of watched crontabs. Nodes a and b are up.</summary>
public sealed class WatchedViewsSpec
{
    private static readonly DateTimeOffset Later = Now.AddMinutes(111);
    private static readonly ImmutableArray<NodeView> Nodes = ClusterWith().Nodes;

    [Fact]
    public void Past_due_times_not_yet_reported_by_the_node_show_as_unreported_and_cannot_be_rerun()
    {
        var fates = GetFates(WatchedJob("a"));

        Assert.Equal([Fate.Unknown, Fate.Open], fates.Select(due => due.Fate));
        Assert.All(fates, due =>
            Assert.Equal((DueTimeOutcome.Pending, "not reported yet by node a"), (due.Entry.Outcome, due.Entry.Reason))
        );
        Assert.False((fates[0] with { Fate = Fate.Failed }).CanRunAgain);
    }

    [Fact]
    public void A_due_time_without_a_node_record_is_unknown_rather_than_skipped()
    {
        var job = WatchedJob("a") with { ScheduleCursor = Later };
        var gap = new SkipRecord(
            job.Definition.Name,
            Now,
            Later,
            "node a has no record of this due time; it may have run",
            "0 * * * *",
            null,
            Later
        );

        Assert.Equal(
            [DueTimeOutcome.Unknown, DueTimeOutcome.Unknown],
            Accounting.BuildEntries(job, new RecordedRange([], [gap]), Now, Later, Later).Select(entry => entry.Outcome)
        );
    }

    [Fact]
    public void The_run_report_names_each_node_that_has_not_reported_results()
    {
        JobView[] jobs = [WatchedJob("web1"), WatchedJob("web2")];
        var chains = new VisibleJobGraph(name => Array.Find(jobs, job => job.Definition.Name == name));

        var groups = RootCauses.GroupByCause([.. jobs.Select(job => GetFates(job)[0])], chains, _ => null);

        Assert.Equal(
            ["not reported yet by node web1", "not reported yet by node web2"],
            groups.Select(group => group.Cause)
        );
    }

    [Theory]
    [InlineData("a", false, 54, null)]
    [InlineData("a", false, 56, "unreported: not reported yet by node a: runs due since 2026-11-24T13:00:00Z")]
    [InlineData("c", false, 1, "unreported: not reported yet by node c: the node is not connected")]
    [InlineData("b", false, 56, null)]
    [InlineData("a", true, 56, null)]
    [InlineData("c", true, 1, "cannot run: no node with this crontab line is up (c)")]
    public void Health_depends_only_on_the_nodes_that_have_the_line(
        string node,
        bool once,
        int minutes,
        string? expected
    )
    {
        NodeView[] nodes = [Nodes[0], Nodes[1] with { Drain = new Drain("b", "", "", Now) }];

        var health = JobsHealth.Evaluate(
            [Job("other", "@hourly"), WatchedJob(node, once)],
            new JobBlockers(nodes, _ => true, Now.AddMinutes(minutes))
        );

        Assert.Equal(
            expected,
            health.FailingJobs.Select(job => $"{job.StatusText}: {job.Finding.Cause}").SingleOrDefault()
        );
    }

    [Theory]
    [InlineData(false, "Results are not reported yet by node c: runs due since 2026-11-24T13:00:00Z.")]
    [InlineData(true, "No node can run the job: c: it was not connected.")]
    public void The_why_command_names_the_missing_node(bool once, string expected)
    {
        var job = WatchedJob("c", once) with { NextDueTimes = [Later.AddMinutes(59)] };
        var roster = Roster.None.Add([new RosterChange(Now, "a", NodeStanding.Able, Nodes[0].Tags)]);

        Assert.StartsWith(
            expected,
            Assert.Single(
                WhyExplainer.ExplainBlockers(job, new CandidateHistory(job, roster, ["api"]), _ => null, Later)
            )
        );
    }

    [Fact]
    public void A_drain_affects_only_the_lines_of_that_node()
    {
        JobView[] jobs = [WatchedJob("a"), WatchedJob("b")];

        var impact = Assert.Single(
            Forecast.Compute(
                ClusterWith(jobs),
                Proposal.Drain("b", "", ""),
                Now,
                cancel: TestContext.Current.CancellationToken
            )
        );

        Assert.Equal(ImpactKind.LosesNode, impact.Kind);
        Assert.Equal([JobId.Parse("php-b")], PinnedJobs.FindJobsPinnedTo(Nodes[1], Nodes, jobs));
    }

    [Fact]
    public void Bulk_changes_can_pause_watched_jobs_but_not_edit_or_delete_them()
    {
        JobView[] jobs = [WatchedJob("a", once: true)];
        var spread = LoadSpreadPlan.Compute(ClusterWith(jobs), jobs, _ => true, Now.AddMinutes(50), Now);

        Assert.All(
            [Proposal.EditJob(jobs, Edit("'timeout': '1m'")), Proposal.Delete(jobs), spread.Proposal],
            proposal =>
            {
                Assert.Empty(proposal.Steps);
                Assert.Contains("/etc/cron.d/php:3 on a", Assert.Single(proposal.SkippedJobs).Text);
            }
        );
        Assert.Single(Proposal.Pause(jobs, "", "", until: null).Steps);
    }

    [Theory]
    [InlineData("Failed Succeeded Failed Succeeded", true, "")]
    [InlineData("Failed Succeeded Lost Failed Cancelled", true, "failed")]
    [InlineData("Failed Succeeded Failed Failed", false, "failed recovered failed")]
    public void Only_the_last_of_the_results_uploaded_after_an_outage_can_raise_an_alert(
        string outcomes,
        bool isUpload,
        string expected
    )
    {
        var all = outcomes.Split(' ');
        var raised = new List<Alert>();
        var watch = (Watch?)null;
        var reconnected = Now.AddHours(all.Length).AddMinutes(30);
        var job = new JobAlertFacts(WatchedJob("a").Definition, isUpload ? reconnected : Now, Now, []);
        foreach (var (i, outcome) in all.Index())
        {
            var at = Now.AddHours(i + 1);
            job = job with
            {
                LastOutcomes = [new(new(job.Name, at, ""), Enum.Parse<Outcome>(outcome), "", at), .. job.LastOutcomes],
                FirstUnreportedDueTime = at.AddHours(1),
            };
            var now = isUpload ? reconnected : at;
            var found = JobAlerts.Evaluate(job, watch, now.AddHours(-1), now);
            raised.AddRange(found.Alerts);
            watch = found.Watches.SingleOrDefault() ?? watch;
            Assert.True(
                JobAlerts.Evaluate(job, watch, now.AddHours(-1), now).IsEmpty,
                "A new scheduler would repeat it."
            );
        }

        Assert.Equal(expected, string.Join(' ', raised.Select(alert => alert.Kind.ToName())));
    }

    [Fact]
    public void The_same_failure_on_many_machines_is_one_section_of_a_notification()
    {
        var alerts =
            from node in Nodes
            let job = WatchedJob(node.Name).Definition
            let failure = new LastOutcome(new(job.Name, Later, ""), Outcome.Failed, "exit code 1", Later)
            select Assert.Single(
                JobAlerts.Evaluate(new JobAlertFacts(job, Now, Now, [failure]), null, Now, Later).Alerts
            );

        Assert.Equal(
            "2 jobs failed",
            AlertFormatter.FormatTitle(Assert.Single(AlertFormatter.GroupByReason(alerts)), 0)
        );
        Assert.EndsWith("@a failed", AlertFormatter.FormatHeadline(alerts.First()));
    }

    private static List<DueFate> GetFates(JobView job) =>
        [
            .. DueFate.FromEntries(
                job,
                Accounting.BuildEntries(job, new RecordedRange([], []), Now, Later, Later),
                Later
            ),
        ];

    private static JobView WatchedJob(string node, bool once = false) =>
        Job(
            $"php-{node}",
            "0 * * * *",
            $"'crontab': {{'file': '/etc/cron.d/php', 'line': 3, 'nodes': ['{node}'], 'key': 'k', 'digest': 'd', 'once': {(once ? "true" : "false")}}}"
        );
}
