using Dcron.Connectors.Tests.Servers;

namespace Dcron.Connectors.Tests;

public sealed class KafkaSpec(KafkaCluster cluster)
{
    [Theory]
    [InlineData("keyed", "eu")]
    [InlineData("keyless", null)]
    public async Task Produces_a_record_and_says_where_it_is(string topic, string? key)
    {
        var output = await Attempt.SucceedsAsync(new { kind = "kafka", url = cluster.Url, topic, key, body = "Zoë", headers = new { month = "11" } });

        var got = cluster.First(topic);
        Assert.Equal((key, "Zoë"), (got.Message.Key, got.Message.Value));
        Assert.Equal("11"u8, got.Message.Headers.GetLastBytes("month"));
        Assert.Equal($"The broker has confirmed 4 bytes: topic {topic}, partition {got.Partition.Value}, offset 0.\n", output);
    }

    [Fact]
    public Task Fails_what_the_broker_refuses()
    {
        cluster.Forbid("closed");
        return Attempt.FailsAsync(new { kind = "kafka", url = cluster.Url, topic = "closed" }, "'closed': Broker: Topic authorization failed");
    }

    [Fact]
    public Task Sends_nothing_to_a_broker_that_does_not_let_its_user_in() =>
        Attempt.FailsAsync(new { kind = "kafka", url = cluster.Url, topic = "t", user = "clerk", password = "${secret:bus}" }, "SCRAM-SHA-512");

    [Fact]
    public async Task Says_why_it_waits_for_a_broker()
    {
        using var down = Ports.Closed();
        await Attempt.StopsAsync(
            new { kind = "kafka", url = $"kafkas://{down.LocalEndPoint}", topic = "t", tls = new { skipVerify = true } },
            attempt => attempt.Output.StartsWith("ssl://", StringComparison.Ordinal) && attempt.Output.Contains("refused", StringComparison.Ordinal));
    }
}
