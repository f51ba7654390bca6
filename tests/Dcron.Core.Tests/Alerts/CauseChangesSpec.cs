using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Findings;
using Dcron.Core.Health;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Tests.Executions;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Alerts;

public sealed class CauseChangesSpec
{
    private readonly AlertStory story = new(AlertStory.Channel("ops"));

    [Theory]
    [InlineData("password expired|table orders is missing", 2)]
    [InlineData("password expired|disk full|password expired|disk full", 2)]
    [InlineData("ORA-01017: failed|ORA-01653: failed", 2)]
    [InlineData("cannot open /etc/app/optional.conf|cannot open /etc/app/license.key", 2)]
    [InlineData("cannot connect to db1|cannot connect to redis2", 2)]
    [InlineData("cannot open /in/orders-20260302.csv|cannot open /in/orders-20260303.csv", 1)]
    [InlineData("pod worker-xkqzp failed in /tmp/tmp.aBcD|pod worker-b7tsw failed in /tmp/tmp.EfGh", 1)]
    [InlineData("error: HTTP 404|error: HTTP 500", 2)]
    [InlineData("Mon Jan  9 10:00:01 sync[87]: refused|Tue Feb 10 11:30:02 sync[12345]: refused", 1)]
    [InlineData("2026-03-02T10:00:00.1Z request req-a7Xk failed|2026-03-03T11:00:09.25Z request req-99zQ failed", 1)]
    [InlineData("lost 3f2b8c1e-abcd-4e6f-8a9b-0c1d2e3f4a5b|lost 00000000-1111-4222-beef-cafebabedead", 1)]
    [InlineData("no ann|no bob|no cy|no di|no ed|no flo|no gus|no hal|no ian", 6)]
    public void The_alert_shows_the_latest_error_and_only_a_different_one_notifies(string errors, int notifications)
    {
        foreach (var error in errors.Split('|'))
        {
            story.Output = error;
            story.Play("F");
            Assert.EndsWith(error[^5..], Assert.Single(story.State.StatesBySubject["j"].Open).Cause);
        }

        Assert.Equal(notifications, story.Messages.Count);
    }

    [Fact]
    public void More_than_twice_as_many_failed_nodes_notify_again()
    {
        foreach (var nodes in (int[])[2, 3, 4, 5, 1, 9, 400])
        {
            story.FailedNodes = nodes;
            story.Play("F");
        }

        Assert.Equal([2, 5, 400], story.Messages.Select(message => message.Alerts[0].NodeCount));
    }

    [Theory]
    [InlineData("exit code 1 (condition not met)", "3 ops: j recovered")]
    [InlineData("exit code 2", "3 ops: j failed")]
    public void An_alert_of_an_earlier_release_follows_its_cause(string reason, string expected)
    {
        var watch = story.Play("F").State.StatesBySubject["j"];
        story.Store(new AlertEntry { Watches = [watch with { Open = [watch.Open[0] with { KnownCauses = [] }] }] });
        story.Play("F").Reason = reason;

        Assert.Equal(["1 ops: j failed", expected], story.Play("FF").Sent);
    }

    [Fact]
    public void A_cause_that_changed_during_a_silence_is_notified_after_it()
    {
        story.Play("F").Reason = "exit code 2";
        story.Store(
            new AlertEntry { Silences = [new("s", story.Now, story.Now.AddMinutes(3), "", "") { Jobs = ["j"] }] }
        );

        Assert.Equal(["1 ops: j failed", "4 ops: j failed"], story.Play("FFFFF").Sent);
        Assert.Equal("exit code 2", story.Messages[1].Alerts[0].Cause);
    }

    [Fact]
    public void A_problem_of_a_node_does_not_end_while_the_node_is_missing()
    {
        var alerts = new ClusterAlerts();
        for (var minute = 0; minute < 6; minute++)
        {
            var health = new HealthReport(minute < 2 ? [new Finding(FindingCode.ClockSkew, "").ForNodes("b")] : [])
            {
                Cluster = WithOfflineNode(NodeState.Absent),
            };
            var found = alerts.EvaluateAtScheduler(
                story.State.StatesBySubject,
                health,
                new([], true),
                TimeSpan.FromHours(1),
                story.Now
            );
            story.Store(Routing.RouteAlerts(story.State, found, story.Policy, story.Now));
            story.Play(".");
        }

        Assert.Equal(["2 ops: The cluster is degraded (clock-skew)"], story.Sent);
    }

    // F fails silently, E fails with an error, U has an unmet condition, S succeeds, and X closes the alert.
    // M moves the line, and C changes its command.
    [Theory]
    [InlineData(null, "FXFF", "failed closed")]
    [InlineData(null, "FXFE", "failed closed failed")]
    [InlineData(null, "FXSF", "failed closed failed")]
    [InlineData(null, "EFXE", "failed failed closed failed")]
    [InlineData("grep ERROR log", "FXSFSF", "failed closed")]
    [InlineData("grep ERROR log", "FXEFSF", "failed closed failed recovered")]
    [InlineData("grep ERROR log", "FXMSF", "failed closed")]
    [InlineData("grep ERROR log", "FXCSF", "failed closed failed")]
    [InlineData("grep ERROR log", "FXEF", "failed closed failed recovered")]
    [InlineData("grep ERROR log", "FXEXFE", "failed closed failed closed failed")]
    [InlineData("grep ERROR log", "EXSE", "failed closed failed")]
    [InlineData("backup >/dev/null 2>&1", "FXSF", "failed closed failed")]
    [InlineData("test -e f && bill", "UUSU", "")]
    [InlineData("test -e f && bill", "UEUUUUUU", "failed")]
    [InlineData("test -e f && bill", "UEUS", "failed recovered")]
    [InlineData("test -e f && bill", "EXUE", "failed closed failed")]
    public void A_closed_alert_or_unmet_condition_hides_no_other_failure(string? line, string steps, string expected)
    {
        var source = new CrontabSource
        {
            File = "/etc/crontab",
            Line = 1,
            Key = "j",
            Digest = "",
            Nodes = ["a"],
            IsLocal = true,
        };
        if (line is not null)
            story.Edit(job =>
                job with
                {
                    Crontab = source,
                    Work = new ShellWork { Command = line },
                }
            );
        foreach (var step in steps)
        {
            if (step == 'X')
            {
                var close = new AcknowledgeAlerts([], "j", false, new(story.Now, "ada", "")) { Closes = true };
                var entry = AlertCommandRules.DecideAcknowledgement(story.State, close).Entry;
                story.Store(Routing.RouteAlerts(story.State, entry, story.Policy, story.Now));
            }
            else if (step == 'M')
                story.Edit(job => job with { Crontab = source with { Line = 2 } });
            else if (step == 'C')
                story.Edit(job => job with { Work = new ShellWork { Command = "backup" } });
            else if (step != 'U')
                story.Output = step == 'E' ? "no such file" : "";
            if (step is 'M' or 'C')
                story.Job = story.Job! with { UpdatedAt = story.Now };
            story.Reason = step == 'U' ? "exit code 1 (condition not met)" : "exit code 1";
            story.Play(
                step switch
                {
                    'X' or 'M' or 'C' => ".",
                    'S' => "S",
                    _ => "F",
                }
            );
        }

        var received = story.Messages.SelectMany(message => message.Alerts);
        Assert.Equal(expected, string.Join(' ', received.Select(one => one.IsClosed ? "closed" : one.Kind.ToName())));
    }

    [Theory]
    [InlineData("S", 0)]
    [InlineData(".S", 2)]
    public void A_misfire_that_ends_before_it_is_sent_notifies_nobody(string minutes, int notifications)
    {
        var skip = new LastOutcome(
            ExecutionId.Scheduled(story.Job!.Name, story.Now),
            Outcome.Skipped,
            "misfire: suspended",
            story.Now.AddSeconds(58)
        );
        story.Job = story.Job with { LastOutcomes = [skip] };

        Assert.Equal(notifications, story.Play(minutes).Messages.Count);
    }

    [Fact]
    public void A_cluster_problem_is_one_alert_that_notifies_of_new_causes_and_many_more_nodes()
    {
        var alerts = new ClusterAlerts();
        Finding Typo(string file, int nodes) =>
            new Finding(FindingCode.CrontabsProblem, file) { Detail = file }.ForNodes([
                .. Enumerable.Range(0, nodes).Select(i => $"n{i}"),
            ]);
        Finding[][] minutes =
        [
            [Typo("a:1: bad", 1)],
            [Typo("a:2: bad", 2)],
            [],
            [Typo("a:2: bad", 50)],
            [Typo("a:2: bad", 50), Typo("b:1: bad", 1)],
            [Typo("b:1: bad", 1)],
            [],
            [],
        ];
        foreach (var findings in minutes)
        {
            var found = alerts.Evaluate(story.State.StatesBySubject, findings, "", _ => default, _ => true, story.Now);
            story.Store(Routing.RouteAlerts(story.State, found, story.Policy, story.Now));
            story.Play(".");
        }

        Assert.Equal(
            ["a:1: bad", "a:2: bad", "b:1: bad | a:2: bad", "after 7m"],
            story.Messages.Select(message => message.Alerts[0].Cause)
        );
        Assert.Empty(story.State.StatesBySubject);
    }

    [Fact]
    public void An_outage_alert_names_what_the_store_check_found_although_failed_writes_are_more_severe()
    {
        Finding journal = new(FindingCode.JournalDown, "Cannot write", "Check the disk."),
            history = new(FindingCode.HistoryFailing, "Cannot record"),
            deleted = new(FindingCode.StoreAtRisk, "journal.db was deleted", "Export the jobs."),
            full = new(FindingCode.StoreDown, "etcd is full");

        Assert.Equal("Cannot write. Check the disk.", Summarize(journal, history));
        Assert.Equal("journal.db was deleted. Export the jobs.", Summarize(deleted));
        Assert.Equal(
            "journal.db was deleted. Export the jobs. Cannot write. Check the disk.",
            Summarize(journal, history, deleted)
        );
        Assert.Equal("etcd is full. Cannot record", Summarize(history, full));

        static string Summarize(params Finding[] found) =>
            Assert.Single(ClusterAlerts.SummarizeOutages(found)).CauseAndRemedy;
    }

    [Fact]
    public void Channels_hear_when_a_missing_node_is_retired()
    {
        var alerts = new ClusterAlerts();
        // In between, a new scheduler has not read the node records yet.
        foreach (
            var (day, state) in new (int, NodeState?)[] { (0, NodeState.Absent), (6, null), (8, NodeState.Retired) }
        )
        {
            var health = new HealthReport([]) { Cluster = WithOfflineNode(state) };
            var found = alerts.EvaluateAtScheduler(
                story.State.StatesBySubject,
                health,
                new([], true),
                default,
                story.Now.AddDays(day)
            );
            story.Store(Routing.RouteAlerts(story.State, found, story.Policy, story.Now));
            story.Play(".");
        }

        Assert.Equal(["1 ops: Node b is down", "3 ops: The alerts of b were closed"], story.Sent);
    }

    [Fact]
    public void Pausing_a_blocked_job_closes_its_alert_without_claiming_a_recovery()
    {
        story.Job = story.Job! with { CurrentProblem = new(MissReason.UpstreamMissing, "no upstream job") };
        story.Play(".").Job = story.Job with { CurrentProblem = null, IsPaused = true };

        Assert.Equal(["1 ops: j is not running", "2 ops: The alerts of j were closed"], story.Play(".").Sent);
    }

    [Theory]
    [InlineData("full,,|,full,|full,full,|full", "1 failed")]
    [InlineData("full,,|full,denied,|,denied,|full,,denied", "1 failed|2 failed")]
    [InlineData(",absent|,absent|,", "1 did not run on every node|3 recovered")]
    [InlineData("full,absent|,absent", "1 failed|2 did not run on every node")]
    [InlineData(",busy|,busy|,|,busy", "")]
    [InlineData(",busy|,busy|,busy|,busy|,", "3 did not run on every node|5 recovered")]
    public void On_several_nodes_a_new_cause_or_a_skipped_node_notifies(string runs, string expected)
    {
        foreach (var run in runs.Split('|').Select(nodes => ExecutionSamples.OnNodes(nodes.Split(','))))
        {
            story.Run = ExecutionViews.FromRecord(run);
            story.SuccessReason = ExecutionSummaries.DescribeSkippedNodes(run.Attempts.Select(a => (a.Id, a.Result)))
                ?? "";
            story.Play(story.Run.Outcome == Outcome.Failed ? "F" : "S");
        }

        Assert.Equal(expected, string.Join('|', story.Sent).Replace(" ops: j", ""));
    }

    private ClusterView WithOfflineNode(NodeState? state) =>
        new("a", "", 1, story.Now, 1, [])
        {
            OfflineNodes = state is { } known
                ? [new("b", default, "", [], NodeRoles.DecodeTags([])) { State = known }]
                : null,
        };
}
