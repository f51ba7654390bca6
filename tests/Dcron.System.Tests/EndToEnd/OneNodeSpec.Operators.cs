namespace Dcron.SystemTests.EndToEnd;

/// <summary>Operator commands, with the same CLI and node.</summary>
public sealed partial class OneNodeSpec
{
    [Fact]
    public async Task Run_with_follow_streams_the_output_and_exits_by_the_outcome()
    {
        await ApplyAsync(
            "count",
            new { schedule = ManualSchedule, work = new { kind = "shell", command = "echo one; echo two; exit $1" } }
        );

        var good = await node.TryDcronAsync("job", "run", "count", "--follow", "--", "0");
        var bad = await node.TryDcronAsync("job", "run", "count", "--follow", "--", "3");

        Assert.Equal((0, "one\ntwo\n"), (good.ExitCode, good.Out));
        Assert.Equal((1, "one\ntwo\n"), (bad.ExitCode, bad.Out));
        Assert.Contains("Failed (exit code 3)", bad.Error);
        await node.DcronAsync("job", "delete", "count");
    }

    [Fact]
    public async Task Import_with_prune_restores_exported_jobs_and_deletes_others()
    {
        foreach (var name in new[] { "move-1", "move-2" })
            await ApplyAsync(
                name,
                new
                {
                    schedule = "0 3 * * *",
                    labels = new { owner = "movers" },
                    work = new { kind = "noop" },
                }
            );
        var file = Path.Combine(node.Directory, "exported.yaml");
        await File.WriteAllTextAsync(file, (await node.DcronAsync("export", "--owner", "movers", "-o", "yaml")).Out);
        await node.DcronAsync("job", "delete", "move-1");
        await ApplyAsync(
            "move-3",
            new
            {
                schedule = "0 4 * * *",
                labels = new { owner = "movers" },
                work = new { kind = "noop" },
            }
        );

        string[] import = ["import", file, "--owner", "movers", "--prune"];
        Assert.Equal(2, (await node.TryDcronAsync(import)).ExitCode);
        Assert.Equal(
            ["created move-1", "deleted move-3", "would be: 1 created, 0 changed, 1 unchanged, 1 deleted, 0 refused"],
            (await node.DcronAsync([.. import, "--dry-run"])).OutLines
        );
        Assert.Equal(
            ["1 created, 0 changed, 1 unchanged, 1 deleted, 0 refused"],
            (await node.DcronAsync([.. import, "--yes"])).OutLines
        );

        Assert.Equal(
            ["move-1", "move-2"],
            (await node.DcronAsync("job", "list", "-o", "name")).OutLines.Where(name =>
                name.StartsWith("move-", StringComparison.Ordinal)
            )
        );
        await node.DcronAsync("job", "delete", "move-1", "move-2");
    }

    [Fact]
    public async Task Drains_and_undrains_a_node()
    {
        Assert.StartsWith(
            $"drained {OneNode.Name}",
            (await node.DcronAsync("node", "drain", OneNode.Name, "--wait", "60s", "--reason", "a new disk")).Out
        );
        Assert.Contains("a new disk", (await node.DcronAsync("node", "show", OneNode.Name)).Out);
        Assert.Equal([$"undrained {OneNode.Name}"], (await node.DcronAsync("node", "undrain", OneNode.Name)).OutLines);
        Assert.Equal(1, (await node.TryDcronAsync("cluster", "handover")).ExitCode);
    }

    [Fact]
    public Task Doctor_flags_a_node_without_an_allowlist_of_inherited_variables() =>
        node.UntilAsync("doctor names the node", async () =>
            (await node.DcronAsync("doctor")).OutLines.Any(line =>
                line.Contains($"jobs on {OneNode.Name} inherit", StringComparison.Ordinal)
            )
        );

    [Fact]
    public async Task Doctor_and_pbm_inspect_the_node()
    {
        Assert.DoesNotContain((await node.DcronAsync("doctor")).OutLines, line =>
            line.Contains(" fail ", StringComparison.Ordinal)
        );
        Assert.Equal([OneNode.Name], (await node.DcronAsync("pbm", "dcron", "leader")).OutLines);
        Assert.Contains((await node.DcronAsync("pbm", "actor", "hierarchy")).OutLines, line =>
            line.EndsWith("actor [SchedulerActor]", StringComparison.Ordinal)
        );
        Assert.Contains((await node.DcronAsync("pbm", "log", "peek", "-n", "1000")).OutLines, line =>
            line.Contains("INF dcron is ready", StringComparison.Ordinal)
        );
    }
}
