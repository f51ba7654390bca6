using Dcron.Actors.ClusterState;

namespace Dcron.Actors.Tests.ClusterState;

public sealed class PartitionAckTrackerSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private readonly PartitionAckTracker acks = new(partitionCount: 3);

    [Fact]
    public void Notifies_all_partitions_then_retries_those_that_have_not_acknowledged()
    {
        acks.RequestFromAllPartitions(1);

        Assert.Equal([0, 1, 2], acks.TakePartitionsDueForSend(Noon));
        acks.Acknowledge(1, 1, []);
        Assert.Empty(acks.TakePartitionsDueForSend(Noon.AddSeconds(1)));
        Assert.Equal(Noon.AddSeconds(2), acks.NextResendAt);
        Assert.Equal([0, 2], acks.TakePartitionsDueForSend(Noon.AddSeconds(2)));
        Assert.Empty(acks.TakePartitionsDueForSend(Noon.AddSeconds(4)));
        Assert.Equal([0, 2], acks.TakePartitionsDueForSend(Noon.AddSeconds(6)));
    }

    [Fact]
    public void Resends_nothing_once_all_partitions_have_acknowledged()
    {
        acks.RequestFromAllPartitions(1);
        AcknowledgeAll(1);

        Assert.Null(acks.NextResendAt);
        Assert.Empty(acks.TakePartitionsDueForSend(Noon));
    }

    [Fact]
    public void Resends_to_a_restarted_partition_and_sends_a_new_version_to_all()
    {
        acks.RequestFromAllPartitions(1);
        AcknowledgeAll(1);
        acks.RequestFromPartition(2);
        Assert.Equal([2], acks.TakePartitionsDueForSend(Noon));

        acks.RequestFromAllPartitions(2);
        Assert.Equal([0, 1, 2], acks.TakePartitionsDueForSend(Noon));
    }

    [Fact]
    public void Calls_back_with_the_unreached_nodes_after_the_last_acknowledgement()
    {
        string? answer = null;
        acks.RequestFromAllPartitions(1);
        acks.WhenAllAcknowledged(unreached => answer = string.Join(' ', unreached));

        acks.Acknowledge(2, 1, ["b", "a"]);
        acks.Acknowledge(2, 1, ["c"]);
        acks.Acknowledge(0, 0, ["d"]);
        acks.Acknowledge(0, 1, []);
        Assert.Null(answer);
        acks.Acknowledge(1, 1, ["b"]);

        Assert.Equal("a b", answer);
    }

    [Fact]
    public void Calls_back_immediately_when_nothing_is_pending()
    {
        var answered = false;

        acks.WhenAllAcknowledged(_ => answered = true);

        Assert.True(answered);
    }

    [Fact]
    public void A_callback_does_not_wait_for_a_later_version()
    {
        var answers = new List<int>();
        acks.RequestFromAllPartitions(1);
        acks.WhenAllAcknowledged(_ => answers.Add(1));
        acks.Acknowledge(0, 1, []);
        acks.RequestFromAllPartitions(2);
        acks.WhenAllAcknowledged(_ => answers.Add(2));

        acks.Acknowledge(1, 1, []);
        acks.Acknowledge(2, 2, []);
        Assert.Equal([1], answers);
        Assert.Equal([0, 1], acks.TakePartitionsDueForSend(Noon));
        AcknowledgeAll(2);
        Assert.Equal([1, 2], answers);
    }

    [Fact]
    public void A_callback_may_request_a_new_version()
    {
        acks.RequestFromAllPartitions(1);
        acks.WhenAllAcknowledged(_ => acks.RequestFromAllPartitions(2));

        AcknowledgeAll(1);

        Assert.Equal([0, 1, 2], acks.TakePartitionsDueForSend(Noon));
    }

    private void AcknowledgeAll(long version)
    {
        for (var i = 0; i < 3; i++)
            acks.Acknowledge(i, version, []);
    }
}
