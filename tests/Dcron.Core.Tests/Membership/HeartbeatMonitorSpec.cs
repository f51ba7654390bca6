using Dcron.Core.Membership;
using static Dcron.Core.Tests.Membership.MembershipStory;

namespace Dcron.Core.Tests.Membership;

/// <summary>Node a polls the store every 0.5 s. Node b's heartbeat stands still from the first read.</summary>
public sealed class HeartbeatMonitorSpec
{
    private static readonly ListedNode A = Node("a"),
        B = Node("b");
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    [Theory]
    [InlineData(0.5, 0, 1, 6)] // no interruption
    [InlineData(0.5, 1, 1, 9.5)] // a slow read
    [InlineData(2, 0, 1, 10)] // node a was frozen between two polls
    [InlineData(0.5, 0, 2, 8.5)] // a poll has failed
    [InlineData(0.5, 0, 0, 8.5)] // the store has not applied a's write
    public void An_interruption_restarts_the_wait_for_a_heartbeat(double gap, double duration, int step, double seconds)
    {
        var poller = new Poller(Interval, Interval);
        while (poller.Now.TotalSeconds < 2)
            poller.Poll(Interval);

        poller.Poll(TimeSpan.FromSeconds(gap), TimeSpan.FromSeconds(duration), step);

        Assert.Equal(seconds, poller.PollUntilOverdue());
    }

    [Fact]
    public void A_heartbeat_is_never_overdue_unless_both_nodes_state_an_interval()
    {
        Assert.Null(new Poller(Interval, null).PollUntilOverdue());
        Assert.Null(new Poller(null, Interval).PollUntilOverdue());
    }

    private sealed class Poller(TimeSpan? ownInterval, TimeSpan? otherInterval)
    {
        private readonly HeartbeatMonitor monitor = new(A.Process);
        private long count;

        public TimeSpan Now { get; private set; } = -Interval;

        public void Poll(TimeSpan gap, TimeSpan duration = default, int step = 1)
        {
            count += step;
            StoreHeartbeat own = new(A, count, true, ownInterval);
            StoreHeartbeat other = new(B, 1, true, otherInterval);
            monitor.RecordObservation(new MembershipObservation(null, [own, other], Now + gap, duration, false));
            Now += gap + duration;
        }

        public double? PollUntilOverdue()
        {
            while (!monitor.IsOverdue(B.Process) && Now.TotalSeconds < 30)
                Poll(Interval);
            return monitor.IsOverdue(B.Process) ? Now.TotalSeconds : null;
        }
    }
}
