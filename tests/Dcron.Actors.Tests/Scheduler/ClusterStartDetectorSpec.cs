using Dcron.Actors.Scheduler;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class ClusterStartDetectorSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private readonly ClusterStartDetector start = new();

    [Fact]
    public void Signals_a_cluster_start_once_after_a_delay_if_no_node_knows_a_term()
    {
        start.RecordEarlierTerm(0);
        start.RecordNodeUp();
        start.ScheduleDecisionIfReady(allPartitions: true, Noon);

        Assert.False(start.TryDetectClusterStart(Noon.AddSeconds(1)));
        Assert.True(start.TryDetectClusterStart(Noon.AddSeconds(2)));
        start.ScheduleDecisionIfReady(allPartitions: true, Noon.AddSeconds(3));
        Assert.Null(start.DecideAt);
        Assert.False(start.TryDetectClusterStart(Noon.AddSeconds(9)));
    }

    [Fact]
    public void Waits_until_the_first_start_crontab_is_loaded()
    {
        start.RecordNodeUp();
        start.ScheduleDecisionIfReady(allPartitions: true, Noon);

        Assert.False(start.TryDetectClusterStart(Noon.AddSeconds(2), awaitsJobs: true));
        Assert.True(start.TryDetectClusterStart(Noon.AddSeconds(4)));
    }

    [Fact]
    public void Signals_a_cluster_start_only_after_a_node_and_all_partitions_are_up()
    {
        start.ScheduleDecisionIfReady(allPartitions: true, Noon);
        start.RecordNodeUp();
        start.ScheduleDecisionIfReady(allPartitions: false, Noon);
        Assert.Null(start.DecideAt);

        start.ScheduleDecisionIfReady(allPartitions: true, Noon.AddMinutes(1));

        Assert.Equal(Noon.AddMinutes(1).AddSeconds(2), start.DecideAt);
    }

    [Fact]
    public void Signals_no_cluster_start_if_any_node_reports_an_earlier_term_during_the_delay()
    {
        start.RecordNodeUp();
        start.ScheduleDecisionIfReady(allPartitions: true, Noon);
        start.RecordEarlierTerm(3);
        start.RecordEarlierTerm(0);

        Assert.False(start.TryDetectClusterStart(Noon.AddSeconds(2)));
        Assert.Null(start.DecideAt);
    }
}
