using System.Collections.Immutable;
using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Findings;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Alerts;

public sealed class DeliveriesSpec
{
    private static readonly AlertChannel DefaultChannel = new("c", "webhook", 60);
    private static readonly ImmutableSortedDictionary<string, string> EmptyMap = ImmutableSortedDictionary<
        string,
        string
    >.Empty;

    private readonly List<(int Second, AlertMessage Message)> sent = [];
    private AlertState alertState = new("test");
    private AlertChannel channel = DefaultChannel;
    private DeliveryState receiptState = DeliveryState.Delivered;
    private TimeSpan? retryAfter;
    private ImmutableArray<string> deferredRecipients = [];
    private string? refusedRecipient;
    private int second;

    private DateTimeOffset Now => Story.Noon.AddSeconds(second);

    private AlertPolicy Policy =>
        new([channel], TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(1), 10);

    private IEnumerable<string> Sent => sent.Select(one => $"{one.Second} {one.Message.Delivery.Title}");

    [Fact]
    public void Routes_alerts_and_their_recoveries_by_job_label_owner_and_kind()
    {
        var failed = Failed("payroll-eu") with
        {
            Labels = EmptyMap.Add("team", "hr"),
            Owner = new Owner("HR", "a@example.org, b@example.org"),
        };
        (AlertChannel Channel, bool Job, bool Node)[] rows =
        [
            (DefaultChannel, true, true),
            (DefaultChannel with { JobNamePatterns = ["x", "payroll-*"] }, true, false),
            (DefaultChannel with { JobNamePatterns = ["payroll"] }, false, false),
            (DefaultChannel with { RequiredLabels = [new("team", "hr")] }, true, false),
            (DefaultChannel with { RequiredLabels = [new("team", "hr"), new("dc", "eu")] }, false, false),
            (DefaultChannel with { ExcludedLabels = [new("team", "hr")] }, false, true),
            (DefaultChannel with { OwnerFilter = ["B@example.org"] }, true, false),
            (DefaultChannel with { OwnerFilter = ["Ops"] }, false, false),
            (DefaultChannel with { KindFilter = [AlertKind.Lost] }, false, false),
            (
                DefaultChannel with
                {
                    OwnerFilter = ["hr"],
                    KindFilter = [AlertKind.Failed, AlertKind.NodeGone],
                },
                true,
                true
            ),
        ];

        Assert.All(rows, row =>
            Assert.Equal(
                (row.Job, row.Job, row.Node),
                (
                    row.Channel.AcceptsAlert(failed),
                    row.Channel.AcceptsAlert(RecoveryFrom(failed)),
                    row.Channel.AcceptsAlert(new Alert(AlertKind.NodeGone, "n1", Now, ""))
                )
            )
        );
    }

    [Fact]
    public void Notifies_each_owner_of_their_own_jobs()
    {
        channel = DefaultChannel with { EmailRecipients = ["ops@example.org", "owner"] };
        Raise(
            Failed("a") with
            {
                Owner = new Owner("", "a@example.org"),
            },
            Failed("b") with
            {
                Owner = new Owner("", "ops@example.org"),
            },
            Failed("c")
        );
        RunUntilSecond(10);

        Assert.Equal(
            [("", "3 jobs failed"), ("a@example.org", "a failed")],
            sent.Select(one => (one.Message.Delivery.To, one.Message.Delivery.Title))
        );
    }

    [Fact]
    public void Groups_300_failures_with_the_same_cause_into_one_message()
    {
        foreach (var some in Enumerable.Range(0, 300).Chunk(100))
        {
            Raise([
                .. some.Select(i =>
                    Failed($"job{i}", $"12:00:{i % 60:00} job{i}: cannot write /data/out/{i}.csv: Permission denied")
                ),
            ]);
            RunUntilSecond(second + 4);
        }

        Raise(Failed("other", "disk full"));
        RunUntilSecond(30);
        Assert.Equal(["17 301 jobs failed"], Sent);
        Assert.Equal([300, 1], AlertFormatter.GroupByReason(sent[0].Message.Alerts).Select(same => same.Count));
    }

    [Fact]
    public void Retries_with_the_same_id_and_sends_the_recovery_afterwards()
    {
        receiptState = DeliveryState.Sending;
        Raise(Failed("a"), RecoveryFrom(Failed("a")));
        RunUntilSecond(10);
        receiptState = DeliveryState.Delivered;
        RunUntilSecond(30);

        Assert.Equal(["5 a failed", "7 a failed", "11 a failed", "12 a recovered"], Sent);
        Assert.Equal(2, sent.DistinctBy(one => one.Message.Delivery.Id).Count());
    }

    [Theory]
    [InlineData(DeliveryState.Sending, 6)]
    [InlineData(DeliveryState.Failed, 1)]
    public void Lists_an_abandoned_delivery_as_failed_with_its_tries(DeliveryState response, int tries)
    {
        receiptState = response;
        Raise(Failed("a"));
        RunUntilSecond(300);

        Assert.Equal(
            [(DeliveryState.Failed, tries, "so it said")],
            ShowStatus().Deliveries.Select(d => (d.State, d.Tries, d.Detail))
        );
    }

    [Fact]
    public void Quiet_hours_delay_all_alerts_and_a_flapping_job_evicts_none_from_the_queue()
    {
        channel = DefaultChannel with { QuietHours = QuietHours.Parse("22:00-13:01", "Europe/Berlin") };
        Raise(Failed("first"));
        Raise([
            .. Enumerable.Range(0, 600).SelectMany(_ => new[] { Failed("flaps"), RecoveryFrom(Failed("flaps")) }),
            Failed("payroll"),
        ]);
        Assert.Equal("held by quiet hours until 2026-03-02T12:01:00Z", Assert.Single(ShowStatus().Deliveries).Detail);
        second = 58;
        RunUntilSecond(62);

        Assert.Equal(["60 3 jobs failed; flaps recovered; 1190 more"], Sent);
        Assert.Equal(AlertState.MaxRetainedAlerts, alertState.Alerts.Count);
    }

    [Fact]
    public void Batches_alerts_beyond_the_rate_limit_and_loses_none()
    {
        for (var i = 0; i < 30; i++)
        {
            Raise(Failed($"job{i}"));
            RunUntilSecond(second + 6);
        }

        Assert.StartsWith("held by the rate limit of 60 per hour", ShowStatus().Deliveries[0].Detail);
        RunUntilSecond(200);
        Assert.Equal([65, 125, 185], sent.Skip(10).Select(one => one.Second));
        Assert.Equal(30, sent.Sum(one => one.Message.Alerts.Length));
    }

    [Fact]
    public void Sends_each_alert_separately_when_grouping_is_off()
    {
        channel = DefaultChannel with { GroupsAlerts = false };
        Raise(Failed("a"), Failed("b"));
        RunUntilSecond(5);

        Assert.Equal(["1 a failed", "2 b failed"], Sent);
    }

    [Fact]
    public void Sends_a_new_alert_within_a_minute_despite_300_queued_alerts_and_a_flapping_job()
    {
        channel = DefaultChannel with { Type = "http", GroupsAlerts = false };
        Raise([.. Enumerable.Range(0, 300).Select(i => Failed($"job{i}"))]);
        for (var i = 0; i < 15; i++)
        {
            Raise(Failed("flaps"), RecoveryFrom(Failed("flaps")));
            RunUntilSecond(second + 2);
        }

        Raise(Failed("payroll"));
        RunUntilSecond(second + 60);

        Assert.Equal(301, sent.SelectMany(one => one.Message.Alerts).Count(alert => alert.Subject != "flaps"));
        Assert.Contains(sent, one => one.Message.Alerts is [{ Subject: "payroll" }]);
    }

    [Fact]
    public void Does_not_resend_a_recovery_after_the_job_has_failed_again()
    {
        receiptState = DeliveryState.Sending;
        Raise(RecoveryFrom(Failed("a")), Failed("b"));
        RunUntilSecond(5);
        receiptState = DeliveryState.Delivered;
        Raise(Failed("a"));
        RunUntilSecond(30);

        Assert.Equal(["5 b failed; a recovered", "10 2 jobs failed"], Sent);
    }

    [Theory]
    [InlineData(true, "5 a is late; 15 a failed; 35 a recovered")]
    [InlineData(false, "5 a is late; 25 a is starting on time again")]
    public void Reports_a_job_as_recovered_only_when_none_of_its_alerts_on_the_channel_is_firing(
        bool getsFailures,
        string expected
    )
    {
        channel = DefaultChannel with { KindFilter = getsFailures ? [] : [AlertKind.Late] };
        var failed = Failed("a");
        var late = Failed("a") with { Kind = AlertKind.Late };
        (Alert News, ImmutableArray<Alert> Open)[] steps =
        [
            (late, [late]),
            (failed, [late, failed]),
            (RecoveryFrom(late), [failed]),
            (RecoveryFrom(failed), []),
        ];
        foreach (var (news, open) in steps)
        {
            alertState.Apply(
                Routing.RouteAlerts(
                    alertState,
                    new AlertEntry { Alerts = [news], Watches = [new Watch("a", Now, open)] },
                    Policy,
                    Now
                )
            );
            RunUntilSecond(second + 10);
        }

        Assert.Equal(expected, string.Join("; ", Sent));
    }

    [Fact]
    public void Honours_the_Retry_After_of_the_receiver()
    {
        receiptState = DeliveryState.Sending;
        retryAfter = TimeSpan.FromSeconds(30);
        Raise(Failed("a"));
        RunUntilSecond(60);

        Assert.Equal(["5 a failed", "35 a failed"], Sent);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Retries_an_email_only_to_the_deferred_recipient_unless_a_newer_update_reached_them(bool recovers)
    {
        channel = DefaultChannel with { EmailRecipients = ["ok@example.org", "slow@example.org"] };
        deferredRecipients = ["slow@example.org"];
        refusedRecipient = "slow@example.org";
        Raise(Failed("a"));
        RunUntilSecond(20);
        deferredRecipients = [];
        Raise(recovers ? RecoveryFrom(Failed("a")) : Failed("b"));
        RunUntilSecond(30);
        refusedRecipient = null;
        RunUntilSecond(60);

        var delivered = alertState
            .Deliveries.Values.Where(one => one.State == DeliveryState.Delivered)
            .Select(one => $"{one.To} {one.Title}".Trim());
        Assert.Equal(
            recovers ? ["a failed", "a recovered"] : ["a failed", "slow@example.org a failed", "b failed"],
            delivered
        );
        Assert.Contains(sent, one => one is { Second: 25, Message.Delivery.To: "" });
    }

    [Theory]
    [InlineData(1, "exit code 1: KeyError: 'CHF'")]
    [InlineData(0, "exit code 1")]
    public void Takes_the_alert_cause_from_the_job_output_unless_output_lines_are_disabled(int lines, string cause) =>
        Assert.Equal(
            cause,
            AlertFormatter
                .WithOutput(Failed("a"), "KeyError: 'CHF'\nclosing the connection", lines, findsCause: true)
                .Cause
        );

    [Fact]
    public void Sends_a_digest_on_schedule_and_only_one_for_all_missed_times()
    {
        channel = DefaultChannel with
        {
            DigestSchedule = ScheduleParser.Parse("1 12 * * *", null, JobId.Parse("letter")),
        };
        Raise(Failed("a"));
        RunUntilSecond(70);
        second = 300_000;
        RunUntilSecond(300_010);

        Assert.Equal(["60 Email digest", "300001 Email digest"], Sent);
    }

    [Fact]
    public void Alerts_for_a_node_that_stays_down_unless_it_was_drained_or_is_disposable()
    {
        var incidents = new ClusterAlerts();
        var a = Node("a");
        var b = Node("b");
        var c = Node("c");
        NodeView[][] views =
        [
            [a, b, c],
            [a with { Status = NodeStatus.Unreachable }, c with { Drain = new Drain("c", "", "", Now) }],
            [b],
            [b],
            [b],
            [a, b],
        ];
        NodeRecord[] records =
        [
            Absent("a"),
            Absent("b"),
            Absent("c") with
            {
                Drain = views[1][1].Drain,
            },
            Absent("pod") with
            {
                ForgetAfter = TimeSpan.FromHours(1),
            },
        ];
        foreach (var view in views)
        {
            var offline = records.ExceptBy(view.Select(node => node.Name), node => node.Name);
            alertState.Apply(
                Routing.RouteAlerts(
                    alertState,
                    incidents.EvaluateAtScheduler(
                        alertState.StatesBySubject,
                        new HealthReport([])
                        {
                            Cluster = new("a", "", 1, Now, 1, [.. view]) { OfflineNodes = [.. offline] },
                        },
                        new([], true),
                        Policy.NodeDownGracePeriod,
                        Now
                    ),
                    Policy,
                    Now
                )
            );
            RunUntilSecond(second + 30);
        }

        Assert.Equal(["95 Node a is down", "155 Node a is back up"], Sent);

        static NodeRecord Absent(string name) => new(name, default, "", [], EmptyMap) { State = NodeState.Absent };
        static NodeView Node(string name) => new(name, "", [], EmptyMap, NodeStatus.Up, null, null, null, null);
    }

    [Theory]
    [InlineData("a\r\n\u001b[31mb\u001b[0m\r\nc\u0007\n\n", 2, "b\nc")]
    [InlineData("\u241b[31mred\u241b[0m", 2, "red")]
    [InlineData("start\n10 %\r50 %\r90 %\r\nfailed\n", 3, "start\n90 %\nfailed")]
    [InlineData("a\nb", 0, "")]
    public void An_alert_includes_the_last_output_lines_as_plain_text(string output, int lines, string kept) =>
        Assert.Equal(kept, AlertFormatter.GetLastLines(output, lines));

    private static Alert RecoveryFrom(Alert alert) => alert with { Kind = AlertKind.Recovered, Was = [alert.Kind] };

    private Alert Failed(string job) => new(AlertKind.Failed, job, Now, "exit code 1");

    private Alert Failed(string job, string output) =>
        AlertFormatter.WithOutput(Failed(job), output, 10, findsCause: true);

    private AlertsShown ShowStatus() => AlertsShown.FromState(alertState, Policy, new ShowAlerts([], "", "", 10), Now);

    private void Raise(params Alert[] alerts) =>
        alertState.Apply(Routing.RouteAlerts(alertState, new AlertEntry { Alerts = [.. alerts] }, Policy, Now));

    // Simulates a failover every second, so only persisted state survives.
    private void RunUntilSecond(int last)
    {
        while (second < last)
        {
            second++;
            var whole = alertState.Snapshot;
            alertState = new AlertState("test");
            alertState.Apply(whole);
            alertState.Apply(Routing.EnqueueDueDigests(alertState, Policy, Now));
            alertState.Apply(
                NotificationQueue.ConsolidatePendingDeliveries(alertState, Policy, new HashSet<string>(), Now)
            );
            foreach (
                var tried in DeliveryScheduler
                    .StartDueDeliveries(alertState, Policy, new HashSet<string>(), Now)
                    .Deliveries
            )
            {
                sent.Add((second, alertState.GetMessage(tried)));
                var receipt = new DeliveryResult(receiptState, "so it said")
                {
                    RetryAfter = retryAfter,
                    DeferredRecipients = tried.To.Length == 0 ? deferredRecipients : [],
                };
                alertState.Apply(
                    DeliveryScheduler.RecordDeliveryResult(
                        alertState,
                        tried,
                        tried.To == refusedRecipient ? new DeliveryResult(DeliveryState.Sending, "450") : receipt,
                        Policy,
                        Now
                    )
                );
            }
        }
    }
}
