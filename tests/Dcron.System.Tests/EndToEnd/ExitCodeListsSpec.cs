using System.Text.Json;

namespace Dcron.SystemTests.EndToEnd;

[Collection(EndToEndCollection.Name)]
public sealed class ExitCodeListsSpec
{
    [Theory]
    [InlineData("kill")]
    [InlineData("adopt")]
    public async Task The_lists_decide_the_outcome_and_the_retries_and_the_real_code_is_kept(string orphans)
    {
        await using var node = await OneNode.StartAsync($"dcron.executor.orphans={orphans}");
        foreach (var code in new[] { 24, 2, 3 })
        {
            var work = new { kind = "shell", command = $"exit {code}", successExitCodes = new[] { 24 }, noRetryExitCodes = new[] { 2 } };
            await node.Process.PutJobAsync($"exit-{code}", new { schedule = "@manually", work, retry = new { attempts = 2, delay = "0s" } });
        }

        await node.Process.PutJobAsync("downstream", new { after = new { jobs = new[] { "exit-24" } }, work = new { kind = "noop" } });

        var listed = await node.RunJobAsync("exit-24");
        Assert.Equal("Succeeded 24", Summary(listed));
        Assert.Equal("Failed 2", Summary(await node.RunJobAsync("exit-2")));
        Assert.Equal("Failed 3 3", Summary(await node.RunJobAsync("exit-3")));
        await node.UntilAsync("the downstream job has succeeded", async () =>
            (await node.Process.GetAsync("/v1/jobs/downstream")).GetProperty("success_count").GetInt32() == 1);
        Assert.Equal("success", (await node.Process.GetAsync("/v1/jobs/exit-24")).GetProperty("status").GetString());

        Assert.Equal(0, await node.Process.TerminateAsync());
        node.Process.Restart();
        await node.Process.UntilReadyAsync();
        Assert.Equal("Succeeded 24", Summary(await node.EndOfAsync(listed.GetProperty("id").GetString()!)));
        Assert.Equal("Failed 2", Summary(await node.RunJobAsync("exit-2")));
    }

    private static string Summary(JsonElement execution) =>
        $"{execution.GetProperty("outcome")} {string.Join(' ', execution.GetProperty("attempts").EnumerateArray().Select(a => a.GetProperty("exitCode")))}";
}
