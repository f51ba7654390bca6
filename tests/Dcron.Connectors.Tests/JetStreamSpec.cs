using System.Text.Json;
using System.Text.Json.Nodes;
using Dcron.Connectors.Tests.Servers;
using Dcron.Core.Primitives;

namespace Dcron.Connectors.Tests;

public sealed class JetStreamSpec(NatsServer server)
{
    [Fact]
    public async Task Succeeds_only_if_the_stream_stores_the_message()
    {
        await CreateStreamAsync("full", maxMessages: 1);

        Assert.Equal(
            "The stream 'full' has stored 3 bytes for the subject 'full.a': sequence 1.\n",
            await Attempt.AssertSucceedsAsync(PublishWork("full.a", "one"))
        );
        await Attempt.AssertFailsAsync(
            PublishWork("full.a", "two"),
            "JetStream rejected the message: maximum messages exceeded"
        );
        // The retry of a rejected message must not be accepted as a duplicate.
        await Attempt.AssertFailsAsync(PublishWork("full.a", "two"), "not confirmed");

        Assert.Equal(1, await CountMessagesAsync("full"));
    }

    [Fact]
    public async Task Deduplicates_a_retry_but_not_other_messages()
    {
        await CreateStreamAsync("once");
        await Attempt.AssertSucceedsAsync(PublishWork("once.a"));

        var retry = await Attempt.AssertSucceedsAsync(PublishWork("once.a", headers: [("X-Dcron-Attempt", "2")]));
        Assert.Equal("The stream 'once' already has this message: sequence 1.\n", retry);
        await Attempt.AssertSucceedsAsync(PublishWork("once.a", headers: [("X-Dcron-Execution-Id", "next")]));
        await Attempt.AssertSucceedsAsync(PublishWork("once.a", "another body"));
        await Attempt.AssertSucceedsAsync(PublishWork("once.b"));

        Assert.Equal(4, await CountMessagesAsync("once"));
    }

    [Fact]
    public async Task A_job_can_set_its_own_message_id()
    {
        await CreateStreamAsync("own");

        var received = await server.ReceiveAsync("own.a", () =>
            Attempt.AssertSucceedsAsync(PublishWork("own.a", headers: [("Nats-Msg-Id", "mine")]))
        );

        Assert.Equal("mine", received.Headers!["Nats-Msg-Id"].ToString());
    }

    [Theory]
    [InlineData("no.stream", "no stream listens on this subject")]
    [InlineData("forbidden", "Permissions Violation for Publish")]
    public Task Fails_when_no_stream_gets_the_message(string subject, string reason) =>
        Attempt.AssertFailsAsync(PublishWork(subject), reason);

    [Fact]
    public async Task Publishes_nothing_when_it_cannot_subscribe_to_the_acknowledgement()
    {
        await CreateStreamAsync("deaf");

        await Attempt.AssertFailsAsync(PublishWork("deaf.a", user: "writer"), "Permissions Violation for Subscription");

        Assert.Equal(0, await CountMessagesAsync("deaf"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("thanks")]
    [InlineData("""{"stream":"s","seq":0,"duplicate":true}""")]
    public async Task A_reply_from_an_ordinary_subscriber_is_not_an_acknowledgement(string reply)
    {
        Task failing = Task.CompletedTask;
        var received = await server.ReceiveAsync("service", () =>
        {
            failing = Attempt.AssertFailsAsync(PublishWork("service"), "the reply is not a JetStream acknowledgement");
            return Task.CompletedTask;
        });

        await server.Client.PublishAsync(received.ReplyTo!, reply);

        await failing;
    }

    [Fact]
    public async Task Can_be_stopped_while_it_waits_for_the_acknowledgement()
    {
        await using var silent = await server.Client.SubscribeCoreAsync<byte[]>("silent");
        await server.Client.PingAsync();

        await Attempt.AssertStopsAsync(PublishWork("silent"), _ => silent.Msgs.TryRead(out var _));
    }

    [Fact]
    public async Task Fails_when_the_connection_breaks_before_the_acknowledgement()
    {
        await using var relay = new Relay(server.Address, "never-arrives", "PONG\r\n");
        var attempt = new Attempt(PublishWork("cut", "never-arrives", address: relay.Address.ToString()));
        await Attempt.UntilAsync(() => relay.IsBlocking || attempt.Completion.IsCompleted, () => attempt.Output);
        Assert.True(relay.IsBlocking);

        await relay.DisconnectAsync();

        Assert.Equal(Outcome.Failed, (await attempt.Completion).Outcome);
    }

    private object PublishWork(
        string subject,
        string body = "x",
        (string Name, string Value)[]? headers = null,
        string user = "clerk",
        string? address = null
    ) =>
        new
        {
            kind = "nats",
            url = $"nats://{address ?? server.Address}",
            user,
            password = "${secret:bus}",
            jetstream = true,
            subject,
            body,
            headers = (headers ?? []).ToDictionary(header => header.Name, header => header.Value),
        };

    private Task<JsonNode> CreateStreamAsync(string name, int maxMessages = -1) =>
        CallStreamApiAsync(
            $"CREATE.{name}",
            JsonSerializer.Serialize(
                new
                {
                    name,
                    subjects = new[] { $"{name}.*" },
                    storage = "memory",
                    max_msgs = maxMessages,
                    discard = "new",
                }
            )
        );

    private async Task<int> CountMessagesAsync(string stream) =>
        (int)(await CallStreamApiAsync($"INFO.{stream}", "{}"))["state"]!["messages"]!;

    private async Task<JsonNode> CallStreamApiAsync(string operation, string request)
    {
        var answer = JsonNode.Parse(
            (await server.Client.RequestAsync<string, string>($"$JS.API.STREAM.{operation}", request)).Data!
        )!;
        Assert.Null(answer["error"]);
        return answer;
    }
}
