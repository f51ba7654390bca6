using Dcron.SystemTests.Night;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Queued reruns are in the memory of one node.</summary>
public sealed class RepairRestartSpec
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Reruns_that_a_restart_cancels_are_logged_and_offered_again(bool crashes)
    {
        await using var node = await OneNode.StartAsync();
        await PutHeadAsync(node, "@manually");
        // No node has the tag, so the first due time holds up the second without a running process.
        await node.Process.PutJobAsync("tail", Tail(new { tags = new { gpu = "none" }, wait = "1h" }));
        var due = "";
        for (var i = 1; i <= 2; i++)
        {
            due = await DueSoon.PutAsync(schedule => PutHeadAsync(node, schedule));
            await UntilReportedAsync(node, $"{i} failed, {i} did not run");
        }

        Assert.Contains("A restart of the API node cancels", (await node.DcronAsync("night", "1h", "--run-from", "head", "--yes")).Error);
        await UntilReportedAsync(node, "4 scheduled, 1 succeeded, 1 failed");
        await node.UntilAsync("the queue is logged", () => node.Process.Log.Contains($"Queued 1 reruns of head, due {due} to {due}."));

        if (crashes) await node.Process.KillAsync();
        else Assert.Equal(0, await node.Process.TerminateAsync());
        var cancelled = $"Cancelled the queued rerun of head.{due.Replace("-", "").Replace(":", "")}";
        Assert.Equal(!crashes, node.Process.Log.Contains(cancelled));

        node.Process.Restart();
        await node.Process.UntilReadyAsync();
        await node.Process.PutJobAsync("tail", Tail(target: null));
        await UntilReportedAsync(node, "2 succeeded, 1 failed, 1 did not run");
        await node.DcronAsync("night", "1h", "--run-from", "head", "--yes");
        await UntilReportedAsync(node, "4 scheduled, 4 succeeded");
    }

    private static object Tail(object? target) => new { after = new { jobs = new[] { "head" } }, target, work = new { kind = "noop" } };

    private static async Task<System.Text.Json.JsonElement> PutHeadAsync(OneNode node, string schedule)
    {
        await node.Process.PutJobAsync("head", new { schedule, work = new { kind = "shell", command = "test $DCRON_TRIGGER = backfill" } });
        return await node.Process.GetAsync("/api/jobs/head");
    }

    private static Task UntilReportedAsync(OneNode node, string counts) =>
        node.UntilAsync(counts, async () => (await node.Process.Http.GetStringAsync("/api/night?when=1h&format=text")).Contains(counts));
}
