using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class SlotGrantsSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    // One job name for each of the two partitions.
    private static readonly string[] Names =
    [
        .. Enumerable
            .Range(0, 2)
            .Select(p => Enumerable.Range(0, 100).Select(i => $"j{i}").First(n => JobId.Parse(n).GetPartition(2) == p)),
    ];

    private readonly SlotGrants slots = new(new SlotLimits(2, []), partitionCount: 2);

    [Fact]
    public void Grants_no_slots_until_every_partition_has_reported()
    {
        slots.ApplyReport(new SlotsReported(0, 7, 0, [WaitingJob(0)]));
        Assert.Empty(slots.TakeGrants(Noon));

        slots.ApplyReport(new SlotsReported(1, 9, 0, [WaitingJob(1)]));

        Assert.Equal(
            [(0, 7L), (1, 9L)],
            slots.TakeGrants(Noon).Select(g => (g.Partition, g.Grants.StartSequenceNr)).Order()
        );
        Assert.Empty(slots.TakeGrants(Noon));
    }

    [Fact]
    public void Grants_a_slot_again_after_the_partition_restarts()
    {
        slots.ApplyReport(new SlotsReported(0, 7, 0, [WaitingJob(0)]));
        slots.ApplyReport(new SlotsReported(1, 9, 0, []));
        var first = Assert.Single(slots.TakeGrants(Noon)).Grants;

        slots.ApplyReport(new SlotsReported(0, 12, 0, [WaitingJob(0)]));

        var again = Assert.Single(slots.TakeGrants(Noon)).Grants;
        Assert.Equal((12, first.Entries.Single().Request), (again.StartSequenceNr, again.Entries.Single().Request));
        Assert.True(again.LastGrantNumber > first.LastGrantNumber);
    }

    [Fact]
    public void Shows_limit_usage_and_the_head_of_the_queue()
    {
        slots.ApplyReport(new SlotsReported(0, 1, 0, [WaitingJob(0) with { UsedSlots = 2 }]));
        slots.ApplyReport(new SlotsReported(1, 1, 0, [WaitingJob(1)]));

        var shown = slots.BuildQueueView(new AskQueue(1), Noon);

        Assert.Equal([new LimitView("cluster", 2, 2, 2)], shown.Limits);
        Assert.Equal(1, Assert.Single(shown.Waiting).Position);
    }

    private static JobSlots WaitingJob(int partition)
    {
        var job = JobId.Parse(Names[partition]);
        return new JobSlots(
            job,
            ["cluster"],
            0,
            0,
            [new SlotRequest(new AttemptId(ExecutionId.Scheduled(job, Noon), "", 1), Noon, 1)]
        );
    }
}
