using System.Collections.Immutable;
using Dcron.Core.Connectors;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using static Dcron.Core.Tests.Executor.SlotsStory;

namespace Dcron.Core.Tests.Executor;

public sealed class RequestSlotsSpec
{
    private const string Api = "http://api/";

    private readonly SlotsStory story = new(Default);

    [Theory]
    [InlineData(ExecutorCapacity.DefaultRequestSlotLimit, 1600)]
    [InlineData(ExecutorCapacity.RequestSlotLimitOfNewNodes, 2000)]
    public void A_burst_to_one_host_leaves_the_reserve_to_a_host_with_a_similar_name(int slots, int open)
    {
        story.Ledger.Capacity = ExecutorCapacity.Create(200, isConfigured: false, reserved: null, requestSlots: slots);
        StartBurst(story, "call", 3000, "http://api/a");
        story.Advance();
        story.Advance();
        Assert.Equal(open, story.Ledger.RequestSlotsInUse);

        StartBurst(story, "other", 1, "http://api2/a");
        Assert.Equal(open + 1, story.Ledger.RequestSlotsInUse);
    }

    [Theory]
    [InlineData(ExecutorCapacity.DefaultRequestRate, 100)]
    [InlineData(ExecutorCapacity.RequestRateOfNewNodes, 10)]
    public void Ramps_up_a_burst_of_slow_requests_while_command_slots_are_full(int rate, int millisPerStep)
    {
        story.Ledger.Capacity = ExecutorCapacity.Create(200, isConfigured: false, reserved: null, requestRate: rate);
        StartBurst(story, "command", 300, url: null);
        var began = story.Now;

        StartBurst(story, "call", 1000, Api);
        Assert.Equal("waiting on n1 while a burst of requests starts gradually", WaitReason("call-999"));
        story.Advance();

        var steps = story
            .Started.Where(start => start.Attempt.Work is HttpWork)
            .CountBy(start => (start.StartedAt - began).TotalMilliseconds);
        Assert.Equal(
            Enumerable.Range(0, 5).Select(step => (step * millisPerStep, 200)),
            steps.Select(step => ((int)step.Key, step.Value))
        );
        Assert.Equal(
            (1200, 1000, 100),
            (story.Ledger.SlotsInUse, story.Ledger.RequestSlotsInUse, story.Ledger.AwaitingSlotCount)
        );
    }

    [Fact]
    public void Runs_a_burst_of_fast_HTTP_requests_200_at_a_time_without_delay()
    {
        StartBurst(story, "call", 3000, Api);

        for (var round = 0; round < 15; round++)
        {
            Assert.Equal(200, story.Running.Count);
            story.FinishRunning(_ => true);
        }

        Assert.Equal((0, 0), (story.Ledger.ArmedCount, story.Ledger.SlotsInUse));
    }

    [Theory]
    [InlineData(1, 1200, "this job holds 1200")]
    [InlineData(3000, 1600, "requests to api hold 1600")]
    public void Hung_requests_leave_room_for_commands_and_other_hosts(int jobs, int held, string reason)
    {
        for (var i = 0; i < 3000; i++)
            story.Arm(story.CreateAttempt($"hung-{i % jobs}", Trigger.Manual, Api));
        story.Advance(2);

        Assert.StartsWith(
            $"waiting for a free request slot on n1, {held} of 2000 in use; {reason},",
            WaitReason($"hung-{jobs - 1}")
        );
        StartBurst(story, "command", 200, url: null);
        story.ArmAndStart("healthy", 1, "http://other/");
        Assert.Equal(held + 201, story.Running.Count);
    }

    [Fact]
    public void Starts_a_request_to_another_host_before_the_rest_of_a_burst()
    {
        StartBurst(story, "call", 1000, Api);
        story.ArmAndStart("healthy", 1, "http://other/");

        story.Advance();

        Assert.Equal("healthy", JobOf(story.Started[200].Attempt));
    }

    [Fact]
    public void Skips_the_misfires_of_a_hung_request_job()
    {
        story.ArmAndStart("hung", 1200, Api);
        for (var second = 0; second < 100; second++)
        {
            story.ArmScheduled("hung", Api);
            story.Advance();
        }

        Assert.Equal((39, 61), (story.Skipped.Count, story.Ledger.AwaitingSlotCount));
    }

    [Fact]
    public void Continues_a_burst_after_the_clock_was_set_back()
    {
        StartBurst(story, "call", 201, Api);

        Assert.NotNull(story.Ledger.StartNextDue(story.Now.AddHours(-1)));
    }

    [Theory]
    [InlineData(200)]
    [InlineData(500)]
    public void A_configured_limit_covers_both_commands_and_requests(int limit)
    {
        var configured = new SlotsStory(ExecutorCapacity.Create(limit, isConfigured: true, reserved: 0));

        StartBurst(configured, "command", 150, url: null);
        StartBurst(configured, "call", 1000, Api);

        Assert.Equal((limit, 0), (configured.Running.Count, configured.Ledger.RequestSlotsInUse));
        Assert.Null(configured.Ledger.NextStartAt);
    }

    [Theory]
    [InlineData(ConnectorKind.Kafka, SlotPool.Commands)]
    [InlineData(ConnectorKind.Nats, SlotPool.Requests)]
    public void Kafka_is_the_only_connector_that_takes_a_command_slot(string kind, SlotPool expected) =>
        Assert.Equal(expected, SlotPools.ForWork(new ConnectorWork { Connector = kind }));

    [Theory]
    [InlineData(400, 1, 1)]
    [InlineData(1024, 114, 85)]
    [InlineData(4096, 200, 1492)]
    [InlineData(8192, 200, 2000)]
    public void Divides_a_low_open_file_limit_between_command_slots_and_request_slots(
        long limit,
        int commands,
        int requests
    )
    {
        var capacity = ExecutorCapacity.Create(
            200,
            isConfigured: false,
            reserved: null,
            new OpenFiles(limit, OpenCount: 383)
        );

        Assert.Equal((commands, requests), (capacity.SlotLimit, capacity.RequestPoolCapacity!.SlotLimit));
        Assert.Equal(
            (commands < 200, requests < 2000),
            (capacity.OpenFileLimit == limit, capacity.RequestPoolCapacity.OpenFileLimit == limit)
        );
    }

    [Theory]
    [InlineData(0, 0, 50, "50 of 200", 25)]
    [InlineData(2000, 0, 50, "50 of 200", 25)]
    [InlineData(2000, 1500, 1503, "3 of 200 command slots and 1500 of 2000 request slots", 75)]
    [InlineData(2000, 1500, 20, "0 of 200 command slots and 20 of 2000 request slots", 1)]
    public void Describes_the_usage_of_command_slots_and_request_slots(
        int maxRequests,
        int requests,
        int running,
        string usage,
        int percent
    )
    {
        var node = new NodeView(
            "n1",
            "",
            [],
            ImmutableSortedDictionary<string, string>.Empty,
            NodeStatus.Up,
            0,
            running,
            0,
            null
        )
        {
            MaxRunning = 200,
            MaxRequests = maxRequests,
            RunningRequests = requests,
        };

        Assert.Equal((usage, percent), (node.FormatSlotUsage(running), node.GetSlotUsagePercent(running)));
    }

    private static void StartBurst(SlotsStory story, string prefix, int jobs, string? url)
    {
        for (var i = 0; i < jobs; i++)
            story.Arm(story.CreateAttempt($"{prefix}-{i}", Trigger.Schedule, url));
        story.StartDueAttempts();
    }

    private string? WaitReason(string job) => story.Ledger.GetWaitReason(JobId.Parse(job), "n1");
}
