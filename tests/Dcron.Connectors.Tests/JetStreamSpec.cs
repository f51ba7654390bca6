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

        Assert.Equal("The stream 'full' has stored 3 bytes for the subject 'full.a': sequence 1.\n", await Attempt.SucceedsAsync(To("full.a", "one")));
        await Attempt.FailsAsync(To("full.a", "two"), "JetStream rejected the message: maximum messages exceeded");
        // The retry of a rejected message must not be accepted as a duplicate.
        await Attempt.FailsAsync(To("full.a", "two"), "not confirmed");

        Assert.Equal(1, await CountAsync("full"));
    }

    [Fact]
    public async Task Deduplicates_a_retry_but_not_other_messages()
    {
        await CreateStreamAsync("once");
        await Attempt.SucceedsAsync(To("once.a"));

        var retry = await Attempt.SucceedsAsync(To("once.a", headers: [("X-Dcron-Attempt", "2")]));
        Assert.Equal("The stream 'once' already has this message: sequence 1.\n", retry);
        await Attempt.SucceedsAsync(To("once.a", headers: [("X-Dcron-Execution-Id", "next")]));
        await Attempt.SucceedsAsync(To("once.a", "another body"));
        await Attempt.SucceedsAsync(To("once.b"));

        Assert.Equal(4, await CountAsync("once"));
    }

    [Fact]
    public async Task A_job_can_set_its_own_message_id()
    {
        await CreateStreamAsync("own");

        var heard = await server.HearAsync("own.a", () => Attempt.SucceedsAsync(To("own.a", headers: [("Nats-Msg-Id", "mine")])));

        Assert.Equal("mine", heard.Headers!["Nats-Msg-Id"].ToString());
    }

    [Theory]
    [InlineData("no.stream", "no stream listens on this subject")]
    [InlineData("forbidden", "Permissions Violation for Publish")]
    public Task Fails_when_no_stream_gets_the_message(string subject, string reason) => Attempt.FailsAsync(To(subject), reason);

    [Fact]
    public async Task Publishes_nothing_when_it_could_not_receive_the_acknowledgement()
    {
        await CreateStreamAsync("deaf");

        await Attempt.FailsAsync(To("deaf.a", user: "writer"), "Permissions Violation for Subscription");

        Assert.Equal(0, await CountAsync("deaf"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("thanks")]
    [InlineData("""{"stream":"s","seq":0,"duplicate":true}""")]
    public async Task A_reply_from_an_ordinary_subscriber_is_not_an_acknowledgement(string reply)
    {
        Task failing = Task.CompletedTask;
        var heard = await server.HearAsync("service", () =>
        {
            failing = Attempt.FailsAsync(To("service"), "the reply is not a JetStream acknowledgement");
            return Task.CompletedTask;
        });

        await server.Client.PublishAsync(heard.ReplyTo!, reply);

        await failing;
    }

    [Fact]
    public async Task Can_be_stopped_while_it_waits_for_the_acknowledgement()
    {
        await using var silent = await server.Client.SubscribeCoreAsync<byte[]>("silent");
        await server.Client.PingAsync();

        await Attempt.StopsAsync(To("silent"), _ => silent.Msgs.TryRead(out var _));
    }

    [Fact]
    public async Task Fails_when_the_connection_breaks_before_the_acknowledgement()
    {
        await using var relay = new Relay(server.Address, "never-arrives", "PONG\r\n");
        var attempt = new Attempt(To("cut", "never-arrives", address: relay.Address.ToString()));
        await Attempt.UntilAsync(() => relay.Holds || attempt.End.IsCompleted, () => attempt.Output);
        Assert.True(relay.Holds);

        await relay.CutAsync();

        Assert.Equal(Outcome.Failed, (await attempt.End).Outcome);
    }

    private object To(string subject, string body = "x", (string Name, string Value)[]? headers = null, string user = "clerk", string? address = null) => new
    {
        kind = "nats", url = $"nats://{address ?? server.Address}", user, password = "${secret:bus}", jetstream = true, subject, body,
        headers = (headers ?? []).ToDictionary(header => header.Name, header => header.Value),
    };

    private Task<JsonNode> CreateStreamAsync(string name, int maxMessages = -1) => AskAsync(
        $"CREATE.{name}",
        JsonSerializer.Serialize(new { name, subjects = new[] { $"{name}.*" }, storage = "memory", max_msgs = maxMessages, discard = "new" }));

    private async Task<int> CountAsync(string stream) => (int)(await AskAsync($"INFO.{stream}", "{}"))["state"]!["messages"]!;

    private async Task<JsonNode> AskAsync(string operation, string request)
    {
        var answer = JsonNode.Parse((await server.Client.RequestAsync<string, string>($"$JS.API.STREAM.{operation}", request)).Data!)!;
        Assert.Null(answer["error"]);
        return answer;
    }
}
