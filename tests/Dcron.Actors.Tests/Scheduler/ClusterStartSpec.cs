using Dcron.Actors.Scheduler;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class ClusterStartSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private readonly ClusterStart start = new();

    [Fact]
    public void Signals_a_cluster_start_once_after_a_delay_if_no_node_knows_a_term()
    {
        start.RecordEarlierTerm(0);
        start.RecordNodeUp();
        start.ScheduleIfReady(allPartitions: true, Noon);

        Assert.False(start.TakeDue(Noon.AddSeconds(1)));
        Assert.True(start.TakeDue(Noon.AddSeconds(2)));
        start.ScheduleIfReady(allPartitions: true, Noon.AddSeconds(3));
        Assert.Null(start.Next);
        Assert.False(start.TakeDue(Noon.AddSeconds(9)));
    }

    [Fact]
    public void Waits_until_the_first_start_crontab_is_loaded()
    {
        start.RecordNodeUp();
        start.ScheduleIfReady(allPartitions: true, Noon);

        Assert.False(start.TakeDue(Noon.AddSeconds(2), awaitsJobs: true));
        Assert.True(start.TakeDue(Noon.AddSeconds(4)));
    }

    [Fact]
    public void Waits_for_a_node_and_for_the_last_partition()
    {
        start.ScheduleIfReady(allPartitions: true, Noon);
        start.RecordNodeUp();
        start.ScheduleIfReady(allPartitions: false, Noon);
        Assert.Null(start.Next);

        start.ScheduleIfReady(allPartitions: true, Noon.AddMinutes(1));

        Assert.Equal(Noon.AddMinutes(1).AddSeconds(2), start.Next);
    }

    [Fact]
    public void Signals_no_cluster_start_if_any_node_reports_an_earlier_term_during_the_delay()
    {
        start.RecordNodeUp();
        start.ScheduleIfReady(allPartitions: true, Noon);
        start.RecordEarlierTerm(3);
        start.RecordEarlierTerm(0);

        Assert.False(start.TakeDue(Noon.AddSeconds(2)));
        Assert.Null(start.Next);
    }
}
