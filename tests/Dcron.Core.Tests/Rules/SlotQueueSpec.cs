using System.Collections.Immutable;
using CsCheck;
using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Core.Tests.Rules;

public sealed class SlotQueueSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 3, 2, 12, 0, 0, TimeSpan.Zero);
    private static readonly JobLabel Db = new("pool", "db");

    [Fact]
    public void Grants_slots_in_order_of_priority_then_time_then_job_name()
    {
        var queue = CreateQueue(new SlotLimits(10, []));
        queue.ApplyReport(
            0,
            0,
            [
                WaitingJob("b", 0, 5),
                WaitingJob("a", 0, 5),
                WaitingJob("c", 0, 1),
                WaitingJob("d", 7, 9),
                WaitingJob("e", -7, 0),
            ]
        );

        Assert.Equal(
            ["d", "c", "a", "b", "e"],
            queue.GrantFreeSlots(Noon).Select(g => g.Entry.Request.Attempt.Execution.Job.Value)
        );
    }

    [Fact]
    public void Grants_up_to_the_limit_and_lists_waiting_executions_with_reasons()
    {
        var queue = CreateQueue(new SlotLimits(2, []));
        queue.ApplyReport(
            0,
            0,
            [WaitingJob("a", 0, 0), WaitingJob("b", 0, 1), WaitingJob("c", 0, 2), WaitingJob("d", 5, 3)]
        );

        Assert.Equal(["d", "a"], GrantNextJobs(queue));
        Assert.Equal(
            [(1, "b"), (2, "c")],
            queue.GetQueuedExecutions(Noon).Select(q => (q.Position, q.Execution.Job.Value))
        );
        Assert.All(queue.GetQueuedExecutions(Noon), q =>
            Assert.Equal("waiting for a slot under the concurrency limit cluster (2 of 2 in use)", q.Reason)
        );
        Assert.Equal([new LimitView("cluster", 2, 2, 4)], queue.LimitViews);
    }

    [Fact]
    public void A_slot_is_free_again_when_its_attempt_is_over()
    {
        var queue = CreateQueue(new SlotLimits(1, []));
        queue.ApplyReport(0, 0, [WaitingJob("a", 0, 0), WaitingJob("b", 0, 1)]);
        var number = queue.GrantFreeSlots(Noon).Single().Number;
        queue.ApplyReport(0, number, [RunningJob("a", 1)]);
        Assert.Empty(queue.GrantFreeSlots(Noon));

        queue.ApplyReport(0, 0, [RunningJob("a", 0)]);

        Assert.Equal(["b"], GrantNextJobs(queue));
    }

    [Fact]
    public void A_granted_slot_that_is_not_used_goes_to_the_next_request()
    {
        var queue = CreateQueue(new SlotLimits(1, []));
        queue.ApplyReport(0, 0, [WaitingJob("a", 0, 0), WaitingJob("b", 0, 1)]);
        var number = queue.GrantFreeSlots(Noon).Single().Number;

        // The job's node was gone when the grant arrived, so the job no longer waits for a slot.
        queue.ApplyReport(0, number, [RunningJob("a", 0)]);

        Assert.Equal(["b"], GrantNextJobs(queue));
    }

    [Fact]
    public void Jobs_at_a_label_limit_do_not_block_other_jobs()
    {
        var queue = CreateQueue(new SlotLimits(3, [(Db, 1)]));
        queue.ApplyReport(
            0,
            0,
            [WaitingJob("a", 9, 0, db: true), WaitingJob("b", 9, 1, db: true), WaitingJob("c", 0, 2)]
        );

        Assert.Equal(["a", "c"], GrantNextJobs(queue));
        Assert.Equal(
            "waiting for a slot under the concurrency limit pool=db (1 of 1 in use)",
            queue.GetQueuedExecutions(Noon).Single().Reason
        );
    }

    [Fact]
    public void Lists_a_rolling_run_once_and_counts_all_its_nodes()
    {
        var queue = CreateQueue(new SlotLimits(1, []));
        var job = WaitingJob("a", 0, 0);
        var request = job.WaitingRequests[0];
        var requests = "xyz".Select(node => request with { Attempt = request.Attempt with { Node = $"{node}" } });
        queue.ApplyReport(0, 0, [job with { WaitingRequests = [.. requests], LaterRequestCount = 97 }]);

        Assert.Equal("x", queue.GrantFreeSlots(Noon).Single().Entry.Request.Attempt.Node);
        Assert.Single(queue.GetQueuedExecutions(Noon));
        Assert.Equal([new LimitView("cluster", 1, 1, 100)], queue.LimitViews);
    }

    [Fact]
    public void Reserves_freed_slots_for_a_multi_slot_request()
    {
        var queue = CreateQueue(new SlotLimits(2, []));
        queue.ApplyReport(0, 0, [RunningJob("a", 1), WaitingJob("b", 0, 0, weight: 2), WaitingJob("c", 0, 1)]);

        Assert.Empty(queue.GrantFreeSlots(Noon));
        Assert.Equal(["b", "c"], queue.GetQueuedExecutions(Noon).Select(q => q.Execution.Job.Value));
        Assert.Equal(
            [
                "waiting for a slot under the concurrency limit cluster (1 of 2 in use)",
                "waiting for a slot under the concurrency limit cluster (1 of 2 in use, the rest reserved for b, which needs more slots)",
            ],
            queue.GetQueuedExecutions(Noon).Select(q => q.Reason)
        );

        queue.ApplyReport(0, 0, [RunningJob("a", 0)]);
        Assert.Equal(["b"], GrantNextJobs(queue));
    }

    [Fact]
    public void Stops_reserving_slots_after_the_reservation_times_out()
    {
        var queue = CreateQueue(new SlotLimits(2, []));
        queue.ApplyReport(
            0,
            0,
            [
                RunningJob("hangs", 1),
                WaitingJob("b", 0, 0, weight: 2),
                WaitingJob("b2", 0, 0, weight: 2),
                WaitingJob("c", 0, 1),
            ]
        );
        Assert.Empty(queue.GrantFreeSlots(Noon));

        Assert.Equal("c", queue.GrantFreeSlots(Noon.AddMinutes(11)).Single().Entry.Request.Attempt.Execution.Job.Value);
    }

    [Fact]
    public void The_reservation_timeout_starts_when_a_slot_is_first_reserved()
    {
        var queue = CreateQueue(new SlotLimits(2, []));
        queue.ApplyReport(0, 0, [RunningJob("a", 2), WaitingJob("b", 0, 0, weight: 2), WaitingJob("c", 0, 1)]);
        Assert.Empty(queue.GrantFreeSlots(Noon));

        queue.ApplyReport(0, 0, [RunningJob("a", 1)]);
        Assert.Empty(queue.GrantFreeSlots(Noon.AddMinutes(30)));
        Assert.Empty(queue.GrantFreeSlots(Noon.AddMinutes(39)));

        Assert.Equal("c", queue.GrantFreeSlots(Noon.AddMinutes(41)).Single().Entry.Request.Attempt.Execution.Job.Value);
    }

    [Fact]
    public void Grants_nothing_until_every_partition_has_reported_its_running_attempts()
    {
        var queue = new SlotQueue(new SlotLimits(1, []), 2);
        var zero = JobNameInPartition(0);
        var one = JobNameInPartition(1);
        queue.ResetPartition(0);
        queue.ApplyReport(0, 0, [WaitingJob(zero, 0, 0)]);
        Assert.Empty(queue.GrantFreeSlots(Noon));
        Assert.Equal(
            "the new active scheduler is still counting running attempts",
            queue.GetQueuedExecutions(Noon).Single().Reason
        );

        queue.ResetPartition(1);
        queue.ApplyReport(1, 0, [RunningJob(one, 1)]);

        Assert.Empty(queue.GrantFreeSlots(Noon));
    }

    [Fact]
    public void A_restarted_partition_replaces_its_earlier_state()
    {
        var queue = CreateQueue(new SlotLimits(1, []));
        queue.ApplyReport(0, 0, [WaitingJob("a", 0, 0)]);
        Assert.Single(queue.GrantFreeSlots(Noon));

        queue.ResetPartition(0);
        queue.ApplyReport(0, 0, [WaitingJob("b", 0, 0)]);

        Assert.Equal(["b"], GrantNextJobs(queue));
        Assert.Empty(queue.GetQueuedExecutions(Noon));
    }

    // Partitions handle grants late, crash, and finish attempts in random order.
    [Fact]
    public void Never_exceeds_a_limit_and_eventually_serves_every_request()
    {
        Gen.Select(Gen.Int[0, 4], Gen.Int[0, 19])
            .Array[20, 200]
            .Seeded()
            .Sample(steps =>
            {
                var world = new SimulatedPartition();
                foreach (var (what, which) in steps)
                    world.Step(what, which);
                world.RunToCompletion();
            });
    }

    private sealed class SimulatedPartition
    {
        private readonly SlotQueue queue = CreateQueue(new SlotLimits(4, [(Db, 2)]));
        private readonly HashSet<int> waiting = [];
        private readonly HashSet<int> running = [];
        private readonly List<SlotQueue.Grant> undeliveredGrants = [];
        private int served;
        private int requested;

        public void Step(int action, int job)
        {
            switch (action)
            {
                case 0 or 1 when !running.Contains(job) && waiting.Add(job):
                    requested++;
                    Report(0, job);
                    break;
                case 2:
                    DeliverGrants();
                    break;
                case 3 when running.Remove(job):
                    Report(0, job);
                    break;
                case 4 when job == 0:
                    Crash();
                    break;
            }

            undeliveredGrants.AddRange(queue.GrantFreeSlots(Noon));
            Assert.InRange(running.Count, 0, 4);
            Assert.InRange(running.Count(r => r % 2 == 0), 0, 2);
        }

        public void RunToCompletion()
        {
            for (var i = 0; i < 500 && waiting.Count > 0; i++)
            {
                Step(2, 0);
                foreach (var one in running.ToList())
                    Step(3, one);
            }

            Assert.Empty(waiting);
            Assert.Equal(requested, served);
        }

        private void DeliverGrants()
        {
            if (undeliveredGrants.Count == 0)
                return;
            var lastGrant = undeliveredGrants.Max(g => g.Number);
            List<int> placed =
            [
                .. undeliveredGrants.Select(g => int.Parse(g.Entry.Request.Attempt.Execution.Job.Value[1..])),
            ];
            undeliveredGrants.Clear();
            foreach (var one in placed.Where(waiting.Remove))
            {
                running.Add(one);
                served++;
            }

            queue.ApplyReport(0, lastGrant, placed.Select(GetSlots));
        }

        private void Crash()
        {
            undeliveredGrants.Clear();
            queue.ResetPartition(0);
            queue.ApplyReport(0, 0, waiting.Concat(running).Distinct().Select(GetSlots).ToList());
        }

        private void Report(long lastGrant, int which) => queue.ApplyReport(0, lastGrant, [GetSlots(which)]);

        private JobSlots GetSlots(int which) =>
            waiting.Contains(which)
                ? WaitingJob($"j{which}", which % 3, which, db: which % 2 == 0)
                : RunningJob($"j{which}", running.Contains(which) ? 1 : 0, db: which % 2 == 0);
    }

    private static SlotQueue CreateQueue(SlotLimits limits)
    {
        var queue = new SlotQueue(limits, 1);
        queue.ResetPartition(0);
        return queue;
    }

    private static string JobNameInPartition(int partition) =>
        Enumerable.Range(0, 100).Select(i => $"j{i}").First(n => JobId.Parse(n).GetPartition(2) == partition);

    private static IEnumerable<string> GrantNextJobs(SlotQueue queue) =>
        queue.GrantFreeSlots(Noon).Select(g => g.Entry.Request.Attempt.Execution.Job.Value);

    private static JobSlots WaitingJob(string job, int priority, int seconds, bool db = false, int weight = 1)
    {
        var at = Noon.AddSeconds(seconds);
        return new JobSlots(
            JobId.Parse(job),
            Limits(db),
            priority,
            0,
            [new SlotRequest(new AttemptId(ExecutionId.Scheduled(JobId.Parse(job), at), "", 1), at, weight)]
        );
    }

    private static JobSlots RunningJob(string job, int taken, bool db = false) =>
        new(JobId.Parse(job), Limits(db), 0, taken, []);

    private static ImmutableArray<string> Limits(bool db) => db ? ["cluster", "pool=db"] : ["cluster"];
}
