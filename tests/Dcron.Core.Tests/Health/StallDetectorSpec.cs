using System.Collections.Immutable;
using Dcron.Core.Executor;
using Dcron.Core.Health;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Health;

/// <summary>The scheduler is on node s and has two partitions. The executor n1 has four slots.</summary>
public sealed class StallDetectorSpec
{
    private static readonly StallThresholds Times = new(TimeSpan.FromSeconds(30));
    private static readonly DateTimeOffset LongAgo = Story.Noon.AddHours(-1);

    private readonly StallDetector detector = new(Times, "s", partitionCount: 2, Story.Noon);
    private DateTimeOffset now = Story.Noon;

    /// <param name="items">State and job of each attempt on n1.</param>
    /// <param name="answer">The running and queued counts that n1 reports. Empty if n1 does not respond.</param>
    [Theory]
    [InlineData("", "0 0", "")]
    [InlineData("Running:a Running:a Running:b Running:b", "4 0", "")]
    [InlineData("Running:b Running:b Running:b Running:a Waiting:c", "4 1", "slots-full b a")]
    [InlineData("Running:a Waiting:a", "1 1", "slots-full a")]
    [InlineData("Waiting:c Waiting:d", "0 0", "orders-unconfirmed c d")]
    [InlineData("Waiting:c", "0 1", "not-starting c")]
    [InlineData("Running:a Waiting:c", "1 1", "not-starting c")]
    [InlineData("Waiting:c", "", "unresponsive c")]
    [InlineData("Running:a", "", "unresponsive a")]
    [InlineData("Running:a Running:b", "1 0", "results-missing a b")]
    [InlineData("RunningPastTimeout:a Running:b", "2 0", "timeout-overrun a")]
    [InlineData(
        "RunningPastTimeout:a RunningPastTimeout:a RunningPastTimeout:a RunningPastTimeout:a Waiting:c",
        "4 1",
        "timeout-overrun a"
    )]
    [InlineData("FailedToStart:a", "0 0", "start-failures a")]
    public void Reports_the_cause_of_a_stall_and_the_affected_jobs(string items, string answer, string expected) =>
        Assert.Equal(expected, Summarize(RunFor(30, new ClusterState(items, answer))));

    [Fact]
    public void The_summary_includes_the_slot_usage() =>
        Assert.Equal(
            "Node n1 is stalled (slots-full): 2 attempts overdue and waiting for a free slot, 4 of 4 in use. Jobs: a",
            Assert.Single(RunFor(30, new ClusterState("Running:a Waiting:c Waiting:d", "4 2")).Stalls).Summary
        );

    [Fact]
    public void Raises_a_stall_after_a_sustained_symptom_and_clears_it_afterwards()
    {
        var full = new ClusterState("Waiting:c", "4 1");

        Assert.Empty(RunFor(15, full).Stalls);
        Assert.Empty(RunFor(5, full with { MovingPool = SlotPool.Commands }).Stalls);
        Assert.Empty(RunFor(15, full).Stalls);
        Assert.Equal(Story.Noon.AddSeconds(25), Assert.Single(RunFor(5, full).Stalls).Since);
        Assert.Empty(RunFor(5, new ClusterState("", "0 0")).Stalls);
    }

    [Theory]
    [InlineData(SlotPool.Commands, null)]
    [InlineData(SlotPool.Requests, null)]
    [InlineData(SlotPool.Commands, 0)]
    public void A_queue_that_makes_progress_is_not_a_stall(SlotPool moving, int? requests) =>
        Assert.Empty(
            RunFor(
                600,
                new ClusterState("Running:a Waiting:c", "4 1") { MovingPool = moving, RunningRequests = requests }
            ).Stalls
        );

    [Theory]
    [InlineData(SlotPool.Commands, SlotPool.Requests, "waiting for a free slot, 4 of 4 in use")]
    [InlineData(SlotPool.Requests, SlotPool.Commands, "waiting for a free request slot, 40 of 40 in use")]
    public void A_blocked_slot_pool_is_a_stall_even_if_the_other_pool_makes_progress(
        SlotPool full,
        SlotPool moving,
        string expected
    ) =>
        Assert.Equal(
            $"Node n1 is stalled (slots-full): 1 attempt overdue and {expected}. Jobs: a",
            Assert
                .Single(
                    RunFor(
                        30,
                        new ClusterState("Running:a Waiting:c", "44 1")
                        {
                            Pool = full,
                            MovingPool = moving,
                            RunningRequests = 40,
                        }
                    ).Stalls
                )
                .Summary
        );

    [Fact]
    public void Running_requests_do_not_fill_the_command_slots() =>
        Assert.Equal(
            "orders-unconfirmed c",
            Summarize(RunFor(30, new ClusterState("Waiting:c", "30 0") { RunningRequests = 30 }))
        );

    [Theory]
    [InlineData(-1, "start-failures a")]
    [InlineData(1, "")]
    public void A_later_successful_start_in_any_partition_clears_start_failures(int startedAfter, string expected) =>
        Assert.Equal(
            expected,
            Summarize(
                RunFor(
                    30,
                    new ClusterState("FailedToStart:a", "0 0") { LastProcess = LongAgo.AddSeconds(startedAfter) }
                )
            )
        );

    [Theory]
    [InlineData(NodeStatus.Up, false, "0 0", "no-work-accepted")]
    [InlineData(NodeStatus.Up, false, "", "unresponsive")]
    [InlineData(NodeStatus.Up, false, "1 0", "")]
    [InlineData(NodeStatus.Up, true, "0 0", "")]
    [InlineData(NodeStatus.Leaving, false, "0 0", "")]
    public void An_executor_that_takes_no_work_is_stalled_unless_it_is_drained_or_stopping(
        NodeStatus status,
        bool drained,
        string answer,
        string expected
    ) =>
        Assert.Equal(
            expected,
            Summarize(
                RunFor(
                    30,
                    new ClusterState("", answer)
                    {
                        AcceptsWork = false,
                        Status = status,
                        IsDrained = drained,
                    }
                )
            )
        );

    [Fact]
    public void An_unresponsive_partition_is_a_stall_and_keeps_other_stalls_open()
    {
        var full = new ClusterState("Waiting:c", "4 1");
        RunFor(30, full);

        var stalls = RunFor(35, full with { IsFirstPartitionSilent = true }).Stalls;

        Assert.Equal(
            [("n1", StallCauses.SlotsFull), ("s", StallCauses.PartitionStuck)],
            stalls.Select(stall => (stall.Node, stall.Cause))
        );
        Assert.Empty(RunFor(5, new ClusterState("", "0 0")).Stalls);
    }

    [Fact]
    public void A_quarantined_job_is_a_stall_of_the_scheduler() =>
        Assert.Equal(
            "job-quarantined q",
            Summarize(RunFor(30, new ClusterState("", "0 0") { Quarantined = [JobId.Parse("q")] }))
        );

    [Theory]
    [InlineData(3600)]
    [InlineData(-3600)]
    public void A_clock_jump_raises_no_stall(int seconds)
    {
        var idle = new ClusterState("", "0 0");
        RunFor(30, idle);
        now = now.AddSeconds(seconds);

        Assert.Empty(detector.Evaluate(now).Stalls);
        Assert.Empty(RunFor(5, idle).Stalls);
    }

    [Fact]
    public void The_stall_report_is_provisional_until_a_full_detection_period_has_passed()
    {
        Assert.False(RunFor(55, new ClusterState("", "0 0")).IsDetectorWarmedUp);
        Assert.True(RunFor(5, new ClusterState("", "0 0")).IsDetectorWarmedUp);
    }

    [Fact]
    public void Probes_many_busy_executors_in_turn()
    {
        var names = Enumerable.Range(0, 3 * StallDetector.MaxProbesPerInterval).Select(index => $"n{index}").ToList();
        List<string> probed = [];
        for (var round = 0; round < 3; round++)
        {
            now += Times.SampleInterval;
            detector.RecordSample(
                0,
                new WorkSample(now)
                {
                    Items = [.. names.Select(name => new WorkItem(name, JobId.Parse("a"), WorkState.Running, LongAgo))],
                }
            );
            detector.RecordSample(1, new WorkSample(now));
            detector.Evaluate(now);
            probed.AddRange(detector.NodesToProbe);
            foreach (var name in detector.NodesToProbe)
                detector.RecordProbe(name, new ExecutorProbe(now, new NodeAttempts([], 1, 0, 0)));
        }

        Assert.Equal(names.Order(StringComparer.Ordinal), probed.Order(StringComparer.Ordinal));
    }

    private static string Summarize(StallReport report) =>
        string.Join(' ', report.Stalls.SelectMany(stall => stall.Jobs.Select(job => job.Value).Prepend(stall.Cause)));

    private StallReport RunFor(int seconds, ClusterState world)
    {
        var report = new StallReport([], IsDetectorWarmedUp: false);
        for (var end = now.AddSeconds(seconds); now < end; )
        {
            detector.RecordNodes([world.Node]);
            if (!world.IsFirstPartitionSilent)
                detector.RecordSample(0, world.SampleFirstPartition(now));
            detector.RecordSample(1, world.SampleSecondPartition(now));
            foreach (var node in detector.NodesToProbe)
                detector.RecordProbe(node, new ExecutorProbe(now, world.Attempts));
            now += Times.SampleInterval;
            report = detector.Evaluate(now);
        }

        return report;
    }

    private sealed record ClusterState(string Items, string Answer)
    {
        public bool AcceptsWork { get; init; } = true;
        public NodeStatus Status { get; init; } = NodeStatus.Up;
        public bool IsDrained { get; init; }
        public SlotPool? MovingPool { get; init; }
        public SlotPool Pool { get; init; }

        /// <summary>Null if the node has no request slots.</summary>
        public int? RunningRequests { get; init; }

        public bool IsFirstPartitionSilent { get; init; }
        public DateTimeOffset LastProcess { get; init; } = DateTimeOffset.MinValue;
        public ImmutableArray<JobId> Quarantined { get; init; } = [];

        public NodeView Node =>
            new(
                "n1",
                "",
                [NodeRoles.Executor],
                ImmutableSortedDictionary<string, string>.Empty,
                Status,
                0,
                Attempts?.Running,
                0,
                null
            )
            {
                MaxRunning = 4,
                MaxRequests = RunningRequests is null ? 0 : 40,
                RunningRequests = RunningRequests ?? 0,
                Drain = IsDrained ? new Drain("n1", "", "", LongAgo) : null,
            };

        public NodeAttempts? Attempts =>
            Answer.Split(' ') is [var running, var queued] ? new([], int.Parse(running), int.Parse(queued), 0) : null;

        public WorkSample SampleFirstPartition(DateTimeOffset at) =>
            new(at)
            {
                Items =
                [
                    .. Items
                        .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                        .Select(item => item.Split(':'))
                        .Select(item => new WorkItem(
                            "n1",
                            JobId.Parse(item[1]),
                            Enum.Parse<WorkState>(item[0]),
                            LongAgo
                        )
                        {
                            Pool = Pool,
                        }),
                ],
                QuarantinedJobs = Quarantined,
            };

        public WorkSample SampleSecondPartition(DateTimeOffset at) =>
            new(at)
            {
                NodesAcceptingWork = AcceptsWork ? ["n1"] : [],
                ProgressingQueues = MovingPool is { } pool ? [("n1", pool)] : [],
                LastProcessStarts = ImmutableDictionary<string, DateTimeOffset>.Empty.Add("n1", LastProcess),
            };
    }
}
