using Akka.Actor;
using Dcron.Actors.Crontabs;
using Dcron.Actors.Executor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Wire;
using Dcron.Core.Crontabs;
using Dcron.Core.Executor;
using Dcron.Core.Health;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation.Crontabs;

public sealed class CrontabSyncSpec
{
    private readonly CrontabSync sync = new("a", 0, new Random(1));
    private readonly SchedulerSession session = new(1, new Incarnation(1), 1, ActorRefs.Nobody);
    private readonly LocalPlanner planner = new(
        SimulatedScheduler.Settings,
        null,
        "boot",
        CrontabWorld.Origin,
        new FailOnErrorLogger()
    );
    private DateTimeOffset now = CrontabWorld.Origin;

    [Fact]
    public void An_unanswered_report_is_repeated_ever_later()
    {
        foreach (var seconds in new[] { 11, 22, 44, 60, 60 })
        {
            Send();
            AssertDueAfter(seconds);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_unrecorded_report_is_repeated_ever_later_until_the_scheduler_asks_for_one(bool isRejected)
    {
        foreach (var seconds in new[] { 0.5, 1, 2, 4, 4 })
        {
            sync.TryAcceptMessage(Send() with { IsRejected = isRejected });
            AssertDueAfter(seconds);
        }

        sync.TryAcceptMessage(Send() with { IsRejected = isRejected });
        sync.TryAcceptMessage(new Order.SyncCrontabs());
        Assert.True(sync.IsReportDue(session, now));
    }

    /// <returns>An answer to the report.</returns>
    private CrontabOrders Send()
    {
        var report = sync.CreateReport(session, planner, new OutboxHead(LocalResults.None, 0, 0, true), true, now);
        return new(report.Term, report.From, report.Number);
    }

    private void AssertDueAfter(double seconds)
    {
        Assert.False(sync.IsReportDue(session, now.AddSeconds(0.7 * seconds)));
        now = now.AddSeconds(seconds);
        Assert.True(sync.IsReportDue(session, now));
    }
}
