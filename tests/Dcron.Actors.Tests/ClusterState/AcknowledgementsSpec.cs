using Dcron.Actors.ClusterState;

namespace Dcron.Actors.Tests.ClusterState;

public sealed class AcknowledgementsSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private readonly Acknowledgements recorded = new(partitions: 3);

    [Fact]
    public void Notifies_all_partitions_then_retries_those_that_have_not_acknowledged()
    {
        recorded.Ask(1);

        Assert.Equal([0, 1, 2], recorded.TakeDue(Noon));
        recorded.Note(1, 1, []);
        Assert.Empty(recorded.TakeDue(Noon.AddSeconds(1)));
        Assert.Equal(Noon.AddSeconds(2), recorded.Next);
        Assert.Equal([0, 2], recorded.TakeDue(Noon.AddSeconds(2)));
        Assert.Equal([0, 2], recorded.TakeDue(Noon.AddSeconds(4)));
    }

    [Fact]
    public void Nothing_is_due_once_all_partitions_have_acknowledged()
    {
        recorded.Ask(1);
        RecordAll(1);

        Assert.Null(recorded.Next);
        Assert.Empty(recorded.TakeDue(Noon));
    }

    [Fact]
    public void Resends_to_a_restarted_partition_and_sends_a_new_version_to_all()
    {
        recorded.Ask(1);
        RecordAll(1);
        recorded.AskAgain(2);
        Assert.Equal([2], recorded.TakeDue(Noon));

        recorded.Ask(2);
        Assert.Equal([0, 1, 2], recorded.TakeDue(Noon));
    }

    [Fact]
    public void Calls_back_with_the_unreached_nodes_after_the_last_acknowledgement()
    {
        string? answer = null;
        recorded.Ask(1);
        recorded.WhenAll(unreached => answer = string.Join(' ', unreached));

        recorded.Note(2, 1, ["b", "a"]);
        recorded.Note(2, 1, ["c"]);
        recorded.Note(0, 0, ["d"]);
        recorded.Note(0, 1, []);
        Assert.Null(answer);
        recorded.Note(1, 1, ["b"]);

        Assert.Equal("a b", answer);
    }

    [Fact]
    public void Calls_back_immediately_when_nothing_is_pending()
    {
        var answered = false;

        recorded.WhenAll(_ => answered = true);

        Assert.True(answered);
    }

    [Fact]
    public void A_callback_does_not_wait_for_a_later_version()
    {
        var answers = new List<int>();
        recorded.Ask(1);
        recorded.WhenAll(_ => answers.Add(1));
        recorded.Note(0, 1, []);
        recorded.Ask(2);
        recorded.WhenAll(_ => answers.Add(2));

        recorded.Note(1, 1, []);
        recorded.Note(2, 2, []);
        Assert.Equal([1], answers);
        Assert.Equal([0, 1], recorded.TakeDue(Noon));
        RecordAll(2);
        Assert.Equal([1, 2], answers);
    }

    [Fact]
    public void A_callback_may_request_a_new_version()
    {
        recorded.Ask(1);
        recorded.WhenAll(_ => recorded.Ask(2));

        RecordAll(1);

        Assert.Equal([0, 1, 2], recorded.TakeDue(Noon));
    }

    private void RecordAll(long version)
    {
        for (var i = 0; i < 3; i++) recorded.Note(i, version, []);
    }
}
