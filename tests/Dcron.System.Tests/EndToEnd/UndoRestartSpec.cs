namespace Dcron.SystemTests.EndToEnd;

[Collection(EndToEndCollection.Name)]
public sealed class UndoRestartSpec
{
    [Fact]
    public async Task Changes_and_their_undos_outlive_the_process_in_the_same_storage_format()
    {
        await using var node = await OneNode.StartAsync("dcron.cluster.keep-way-back=on");
        await node.Process.PutJobAsync("extract", new { schedule = "0 4 29 2 *", timezone = "Europe/Berlin", work = new { kind = "noop" } });
        await node.Process.PutJobAsync("load", new { after = new { jobs = new[] { "extract" } }, retry = new { attempts = 3 }, work = new { kind = "noop" } });
        var before = (await node.DcronAsync("export")).Out;
        await node.DcronAsync("change", "edit", "extract", "load", "--set-tag", "dc=moon", "--set-retries", "0", "--yes");
        await node.DcronAsync("job", "delete", "extract", "load", "--yes");

        foreach (var title in new[] { "Delete 2 jobs", "Edit tags, retries of 2 jobs" })
        {
            await node.Process.KillAsync();
            node.Process.Restart();
            await node.Process.UntilReadyAsync();
            Assert.Equal($"undone: {title}", (await node.DcronAsync("change", "undo", "--yes")).Out.Trim());
        }

        Assert.Equal(before, (await node.DcronAsync("export")).Out);
        Assert.DoesNotContain("Upgraded the store", node.Process.Log);
    }
}
