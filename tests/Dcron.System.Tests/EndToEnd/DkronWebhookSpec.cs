namespace Dcron.SystemTests.EndToEnd;

/// <summary>Dkron's webhooks, sent by a real node to a receiver on loopback.</summary>
public sealed class DkronWebhookSpec
{
    [Fact]
    public async Task Sends_webhooks_once_per_execution_and_resends_undelivered_ones_after_a_crash()
    {
        using var receiver = new WebhookReceiver();
        await using var node = new OneNode(
            $"dcron.dkron.webhook-url={receiver.Address}",
            "dcron.dkron.webhook-payload={{ .JobName }} {{ .Success }} {{ .Output }}",
            "dcron.dkron.webhook-headers=[\"X-From: after\"]",
            $"dcron.dkron.pre-webhook-url={receiver.Address}",
            "dcron.dkron.pre-webhook-payload={{ .JobName }}",
            "dcron.dkron.pre-webhook-headers=[\"X-From: before\"]"
        );
        await node.InitializeAsync();
        await node.Process.PutJobAsync("second-time-lucky", ShellJob("echo $DCRON_ATTEMPT; test $DCRON_ATTEMPT = 2"));
        await node.Process.PutJobAsync("fails", ShellJob("echo no; exit 1"));

        receiver.StatusCodes.Enqueue(503);
        await node.RunJobAsync("second-time-lucky");
        await node.RunJobAsync("fails");
        string[] expected =
        [
            "after fails false no\nexit code 1",
            "after second-time-lucky true 2\n",
            "before fails",
            "before second-time-lucky",
        ];
        await node.UntilAsync("both are told of", () => receiver.Received.Count >= expected.Length);
        Assert.Equal(expected, receiver.Received.Order(StringComparer.Ordinal));

        // The receiver rejects the next webhook until the node has been killed.
        for (var i = 0; i < 100; i++)
            receiver.StatusCodes.Enqueue(503);
        await node.RunJobAsync("fails");
        await node.Process.KillAsync();
        receiver.StatusCodes.Clear();
        node.Process.Restart(InProcessNode.FromCommand);
        await node.Process.UntilReadyAsync();
        // The output may have been lost in the crash.
        await node.UntilAsync("the new process tells of it", () =>
            receiver.Received.Count(text => text.StartsWith("after fails false", StringComparison.Ordinal)) == 2
        );
        Assert.Single(receiver.Received, text => text == expected[1]);
    }

    private static object ShellJob(string command) =>
        new
        {
            schedule = "@manually",
            retry = new { attempts = 2, delay = "1s" },
            work = new { kind = "shell", command },
        };
}
