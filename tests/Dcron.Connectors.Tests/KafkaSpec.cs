using Confluent.Kafka;
using Dcron.Connectors.Tests.Servers;
using Dcron.Core.Connectors;
using Dcron.Core.Executions;
using Dcron.Core.Primitives;
using Microsoft.Extensions.Time.Testing;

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
    public async Task Reuses_a_producer_with_the_same_credentials_until_it_fails_or_expires()
    {
        using var own = new KafkaCluster();
        var clock = new FakeTimeProvider();
        var connector = new KafkaConnector(clock);

        Assert.Equal(1, await CountNewProducersAsync("a"));
        Assert.Equal(0, await CountNewProducersAsync("b"));
        await SendAsync("a", Outcome.Failed, user: "clerk");

        // A producer caches a topic's error, which must not outlast the repair.
        own.SetTopicError("c", ErrorCode.TopicAuthorizationFailed);
        await SendAsync("c", Outcome.Failed);
        own.SetTopicError("c", ErrorCode.NoError);
        Assert.Equal(1, await CountNewProducersAsync("c"));

        Assert.InRange(await CountNewProducersAsync("a", attempts: 200), 0, KafkaProducerPool.ProducersPerGroup - 1);
        clock.Advance(KafkaProducerPool.IdleTimeout);
        Assert.Equal(1, await CountNewProducersAsync("a"));
        clock.Advance(KafkaProducerPool.IdleTimeout);

        Task<int> CountNewProducersAsync(string topic, int attempts = 1) =>
            own.CountNewProducersAsync(() =>
                Task.WhenAll(Enumerable.Range(0, attempts).Select(_ => SendAsync(topic, Outcome.Succeeded)))
            );

        async Task SendAsync(string topic, Outcome expected, string? user = null)
        {
            var work = new
            {
                kind = "kafka",
                url = own.Url,
                topic,
                user,
                password = user is null ? null : "${secret:bus}",
            };
            Assert.Equal(expected, (await new Attempt(work, kafka: connector).Completion).Outcome);
        }
    }

    [Fact]
    public async Task Stuck_attempts_delay_another_attempt_but_do_not_block_it()
    {
        var clock = new FakeTimeProvider();
        var pool = new KafkaProducerPool(clock);
        var stuck = new TaskCompletionSource<int>();
        for (var i = 0; i < KafkaProducerPool.ProducersPerGroup; i++)
            _ = pool.UseAsync(new ProducerConfig(), _ => stuck.Task, CancellationToken.None);

        var next = pool.UseAsync(new ProducerConfig(), _ => Task.FromResult(7), CancellationToken.None);
        Assert.False(next.IsCompleted);
        clock.Advance(TimeSpan.FromSeconds(2));

        Assert.Equal(7, await next);
    }

    [Fact]
    public Task Fails_when_the_broker_rejects_the_record()
    {
        cluster.SetTopicError("closed", ErrorCode.TopicAuthorizationFailed);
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
    public async Task Names_the_topic_also_when_the_client_already_knows_of_its_error()
    {
        cluster.SetTopicError("known", ErrorCode.TopicAuthorizationFailed);
        using var producer = new KafkaProducer(
            new ProducerConfig { BootstrapServers = cluster.Url.Replace("kafka://", "", StringComparison.Ordinal) }
        );

        // The first record makes the client learn of the error.
        for (var record = 0; record < 2; record++)
        {
            var failure = await Assert.ThrowsAsync<ConnectorException>(() =>
                producer.ProduceAsync("known", new() { Value = [] }, _ => { }, TestContext.Current.CancellationToken)
            );
            Assert.Equal("not confirmed for the topic 'known': Broker: Topic authorization failed", failure.Message);
        }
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
