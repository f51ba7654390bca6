namespace Dcron.SystemTests.EndToEnd;

public sealed class UndoRestartSpec
{
    [Fact]
    public async Task With_the_old_storage_format_undo_survives_restarts_but_mark_succeeded_is_rejected()
    {
        await using var node = await OneNode.StartAsync("dcron.cluster.keep-way-back=on");
        await node.Process.PutJobAsync(
            "extract",
            new
            {
                schedule = "0 4 29 2 *",
                timezone = "Europe/Berlin",
                work = new { kind = "noop" },
            }
        );
        await node.Process.PutJobAsync(
            "load",
            new
            {
                after = new { jobs = new[] { "extract" } },
                retry = new { attempts = 3 },
                work = new { kind = "noop" },
            }
        );
        var before = (await node.DcronAsync("export")).Out;
        await node.DcronAsync(
            "change",
            "edit",
            "extract",
            "load",
            "--set-tag",
            "dc=moon",
            "--set-retries",
            "0",
            "--yes"
        );
        await node.DcronAsync("job", "delete", "extract", "load", "--yes");

        foreach (var (title, isLast) in new[] { ("Delete 2 jobs", false), ("Edit tags, retries of 2 jobs", true) })
        {
            await node.Process.KillAsync();
            node.Process.Restart(isLast ? InProcessNode.FromCommand : null);
            await node.Process.UntilReadyAsync();
            Assert.Equal($"undone: {title}", (await node.DcronAsync("change", "undo", "--yes")).Out.Trim());
        }

        Assert.Equal(before, (await node.DcronAsync("export")).Out);

        var mark = await node.TryDcronAsync(
            "execution",
            "mark-succeeded",
            await RestartSteps.FailUpstreamAsync(node.Process),
            "--reason",
            "loaded manually"
        );
        Assert.Equal(1, mark.ExitCode);
        Assert.Contains("needs storage format 3. That format is held back by only.", mark.Error);
        Assert.DoesNotContain("Upgraded the store", node.Process.Log);
    }
}
