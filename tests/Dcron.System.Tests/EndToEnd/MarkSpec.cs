namespace Dcron.SystemTests.EndToEnd;

/// <summary>Marking a run as succeeded on a real node. PostgreSqlClusterSpec marks one before a failover.</summary>
[Collection(EndToEndCollection.Name)]
public sealed class MarkSpec
{
    [Fact]
    public async Task A_mark_is_refused_while_a_rollback_is_kept_open()
    {
        await using var node = await OneNode.StartAsync("dcron.cluster.keep-way-back=on");

        var run = await node.TryDcronAsync("execution", "mark-succeeded", await BreakAsync(node.Process), "--reason", "loaded manually");

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("needs storage format 3. That format is held back by only.", run.Error);
        Assert.DoesNotContain("Upgraded the store", node.Process.Log);
    }

    [Fact]
    public async Task A_mark_outlives_a_restart()
    {
        await using var node = await OneNode.StartAsync();
        var failed = await BreakAsync(node.Process);
        await node.DcronAsync("execution", "mark-succeeded", failed, "--reason", "loaded manually", "--by", "ada");

        await node.Process.KillAsync();
        node.Process.Restart();
        await node.Process.UntilReadyAsync();

        await node.Process.UntilAnswersAsync("/api/jobs/extract/executions", "marked as succeeded by ada: loaded manually");
        Assert.Contains("already marked", (await node.DcronAsync("execution", "mark-succeeded", failed, "--reason", "again")).Out);
        Assert.Contains("Upgraded the store to format 3", node.Process.Log);
    }

    internal static async Task<string> BreakAsync(TestNode node)
    {
        await node.PutJobAsync("extract", new { schedule = "@manually", work = new { kind = "shell", command = "false" } });
        await node.PutJobAsync("load", new { after = new { jobs = new[] { "extract" } }, work = new { kind = "noop" } });
        using var run = await node.Http.PostAsync("/api/jobs/extract/run", null);
        await node.UntilAnswersAsync("/api/jobs/load", """recent":["Skipped"]""");
        return run.Headers.Location!.ToString().Split('/')[^1];
    }
}
