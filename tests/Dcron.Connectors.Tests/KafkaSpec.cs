using Dcron.Connectors.Tests.Servers;

namespace Dcron.Connectors.Tests;

public sealed class KafkaSpec(KafkaCluster cluster)
{
    [Theory]
    [InlineData("keyed", "eu")]
    [InlineData("keyless", null)]
    public async Task Produces_a_record_and_reports_its_partition_and_offset(string topic, string? key)
    {
        var output = await Attempt.AssertSucceedsAsync(
            new
            {
                kind = "kafka",
                url = cluster.Url,
                topic,
                key,
                body = "Zoë",
                headers = new { month = "11" },
            }
        );

        var got = cluster.ConsumeFirst(topic);
        Assert.Equal((key, "Zoë"), (got.Message.Key, got.Message.Value));
        Assert.Equal("11"u8, got.Message.Headers.GetLastBytes("month"));
        Assert.Equal(
            $"The broker has confirmed 4 bytes: topic {topic}, partition {got.Partition.Value}, offset 0.\n",
            output
        );
    }

    [Fact]
    public Task Fails_when_the_broker_rejects_the_record()
    {
        cluster.ForbidTopic("closed");
        return Attempt.AssertFailsAsync(
            new
            {
                kind = "kafka",
                url = cluster.Url,
                topic = "closed",
            },
            "'closed': Broker: Topic authorization failed"
        );
    }

    [Fact]
    public Task Fails_when_the_broker_cannot_authenticate_the_user() =>
        Attempt.AssertFailsAsync(
            new
            {
                kind = "kafka",
                url = cluster.Url,
                topic = "t",
                user = "clerk",
                password = "${secret:bus}",
            },
            "SCRAM-SHA-512"
        );

    [Fact]
    public async Task Prints_the_connection_error_while_waiting_for_a_broker()
    {
        using var down = Ports.Reserve();
        await Attempt.AssertStopsAsync(
            new
            {
                kind = "kafka",
                url = $"kafkas://{down.LocalEndPoint}",
                topic = "t",
                tls = new { skipVerify = true },
            },
            attempt =>
                attempt.Output.StartsWith("ssl://", StringComparison.Ordinal)
                && attempt.Output.Contains("refused", StringComparison.Ordinal)
        );
    }
}
