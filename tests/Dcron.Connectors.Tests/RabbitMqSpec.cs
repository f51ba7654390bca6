using Dcron.Connectors.Tests.Servers;
using RabbitMQ.Client;

namespace Dcron.Connectors.Tests;

public sealed class RabbitMqSpec(RabbitMqServer server)
{
    [Fact]
    public async Task Declares_the_queue_and_publishes_the_message_to_it()
    {
        var output = await Attempt.AssertSucceedsAsync(
            PublishWork("made", ("declareQueue", true), ("contentType", "text/csv"), ("messageId", "m1"))
        );

        var got = (await server.Channel.BasicGetAsync("made", autoAck: true))!;
        Assert.Equal("The broker has confirmed 4 bytes for the queue 'made'.\n", output);
        Assert.Equal("Zoë"u8, got.Body.Span);
        Assert.Equal(
            ("text/csv", "m1", true),
            (got.BasicProperties.ContentType, got.BasicProperties.MessageId, got.BasicProperties.Persistent)
        );
        Assert.Equal("1"u8.ToArray(), got.BasicProperties.Headers!["X-Dcron-Attempt"]);
    }

    [Fact]
    public async Task Uses_an_existing_queue_regardless_of_its_arguments()
    {
        var quorum = new Dictionary<string, object?> { ["x-queue-type"] = "quorum" };
        await server.Channel.QueueDeclareAsync(
            "replicated",
            durable: true,
            exclusive: false,
            autoDelete: false,
            quorum
        );

        await Attempt.AssertSucceedsAsync(PublishWork("replicated", ("declareQueue", true), ("durable", false)));

        Assert.NotNull(await server.Channel.BasicGetAsync("replicated", autoAck: true));
    }

    [Fact]
    public async Task Publishes_to_an_exchange_with_an_empty_routing_key()
    {
        await server.Channel.QueueDeclareAsync("fanned", durable: true, exclusive: false, autoDelete: false);
        await server.Channel.QueueBindAsync("fanned", "amq.fanout", "");

        await Attempt.AssertSucceedsAsync(PublishWork("", ("exchange", "amq.fanout")));

        Assert.Equal("", (await server.Channel.BasicGetAsync("fanned", autoAck: true))!.RoutingKey);
    }

    [Fact]
    public async Task Routes_through_an_exchange_and_fails_when_the_queue_is_full()
    {
        var one = new Dictionary<string, object?> { ["x-max-length"] = 1, ["x-overflow"] = "reject-publish" };
        await server.Channel.QueueDeclareAsync("small", durable: true, exclusive: false, autoDelete: false, one);
        await server.Channel.QueueBindAsync("small", "amq.topic", "pay.*");

        await Attempt.AssertSucceedsAsync(PublishWork("pay.now", ("exchange", "amq.topic")));
        await Attempt.AssertFailsAsync(
            PublishWork("pay.now", ("exchange", "amq.topic")),
            "the broker has refused the message"
        );
    }

    [Fact]
    public async Task Fails_for_a_wrong_queue_exchange_password_or_vhost()
    {
        await Attempt.AssertFailsAsync(PublishWork("nowhere"), "the message for the queue 'nowhere' reached no queue");
        await Attempt.AssertFailsAsync(PublishWork("q", ("exchange", "none")), "no exchange 'none'");
        await Attempt.AssertFailsAsync(PublishWork("q", ("password", "wrong")), "ACCESS_REFUSED");
        await Attempt.AssertFailsAsync(
            PublishWork("q", ("url", $"amqp://{server.Address}/other")),
            "vhost other not found"
        );
    }

    [Fact]
    public async Task Verifies_the_server_certificate_according_to_the_job_TLS_settings()
    {
        var url = ("url", $"amqps://{server.TlsAddress}/%2F");
        await Attempt.AssertSucceedsAsync(
            PublishWork("nowhere", url, ("mandatory", false), ("tls", new { caFile = server.CaFile }))
        );
        await Attempt.AssertFailsAsync(PublishWork("nowhere", url), "certificate");
    }

    private Dictionary<string, object> PublishWork(string key, params (string Field, object Value)[] more)
    {
        var work = new Dictionary<string, object>
        {
            ["kind"] = "rabbitmq",
            ["url"] = $"amqp://{server.Address}",
            ["user"] = "clerk",
            ["password"] = "${secret:bus}",
            ["routingKey"] = key,
            ["body"] = "Zoë",
        };
        foreach (var (field, value) in more)
            work[field] = value;
        return work;
    }
}
