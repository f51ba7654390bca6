using System.Globalization;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Overlap, runs with overrides and kills, on one real node with real processes.</summary>
[Collection(OneNodeCollection.Name)]
public sealed class OverlapSpec(OneNode node)
{
    [Fact]
    public async Task Overlap_policies_prevent_concurrent_runs_of_a_slow_job()
    {
        string[] policies = ["skip", "queue", "replace"];
        foreach (var overlap in policies)
            await node.Process.PutJobAsync(
                overlap,
                new
                {
                    schedule = "* * * * * *",
                    overlap,
                    work = new { kind = "shell", command = Command(FileOf(overlap)) },
                }
            );

        foreach (var overlap in policies)
        {
            var file = FileOf(overlap);
            await node.UntilAsync($"four runs with {overlap}", () =>
                File.Exists(file) && File.ReadAllLines(file).Count(l => l == "end") >= 4
            );
            await node.DcronAsync("job", "delete", overlap);

            var lines = File.ReadAllLines(file);
            for (var i = 1; i < lines.Length; i++)
                Assert.True(lines[i - 1] != lines[i], $"{overlap}: {string.Join(' ', lines)}");
        }

        string FileOf(string overlap) => Path.Combine(node.Directory, overlap);

        // The trap writes "end" only if the last line is "begin", because SIGTERM may arrive just before or just after
        // the command writes "begin".
        static string Command(string file) =>
            $"trap 'if [ \"$(tail -n 1 {file})\" = begin ]; then echo end >> {file}; fi; exit 1' TERM; echo begin >> {file}; n=0; while [ $n -lt 17 ]; do sleep 0.1; n=$((n+1)); done; echo end >> {file}";
    }

    [Fact]
    public async Task A_manual_run_can_override_environment_and_arguments()
    {
        await node.Process.PutJobAsync(
            "overridden",
            new
            {
                schedule = "@manually",
                work = new
                {
                    kind = "shell",
                    command = "echo $LEVEL $1",
                    environment = new { LEVEL = "info" },
                },
            }
        );

        var id = (
            await node.DcronAsync("job", "run", "overridden", "--env", "LEVEL=debug", "--key", "once", "--", "--full")
        ).Out.Trim();
        Assert.Equal(
            id,
            (
                await node.DcronAsync(
                    "job",
                    "run",
                    "overridden",
                    "--env",
                    "LEVEL=debug",
                    "--key",
                    "once",
                    "--",
                    "--full"
                )
            ).Out.Trim()
        );

        Assert.Equal(
            "debug --full\n",
            (await node.WaitForResultAsync(id)).GetProperty("attempts")[0].GetProperty("output").GetString()
        );
        Assert.Contains(
            "use another key",
            (await node.TryDcronAsync("job", "run", "overridden", "--key", "once")).Error
        );
    }

    [Fact]
    public async Task A_kill_stops_all_descendants_despite_ignored_SIGTERM_and_starts_no_retry()
    {
        var pids = Path.Combine(node.Directory, "killed");
        await node.Process.PutJobAsync(
            "hangs",
            new
            {
                schedule = "@manually",
                killGrace = "1s",
                retry = new { attempts = 5, delay = "0s" },
                work = new
                {
                    kind = "shell",
                    command = $"set -m; trap '' TERM; (sh -c 'echo $$ >> {pids}; sleep 600' & echo $! >> {pids}; wait) & echo $$ >> {pids}; wait; sleep 600",
                },
            }
        );
        var id = (await node.DcronAsync("job", "run", "hangs")).Out.Trim();
        await node.UntilAsync("all processes run", () => File.Exists(pids) && File.ReadAllLines(pids).Length == 3);

        Assert.Contains(
            "killing " + id,
            (await node.DcronAsync("execution", "kill", id, "--reason", "it hangs", "--by", "ada")).Out
        );

        var execution = await node.WaitForResultAsync(id);
        Assert.Equal(
            ("Cancelled", "killed by ada: it hangs"),
            (execution.GetProperty("outcome").GetString(), execution.GetProperty("reason").GetString())
        );
        Assert.Equal(1, execution.GetProperty("attempts").GetArrayLength());
        await node.UntilAsync("no process is left", () => !File.ReadAllLines(pids).Any(IsAlive));
        Assert.Contains("ended already", (await node.TryDcronAsync("execution", "kill", id)).Error);

        string[] more =
        [
            (await node.DcronAsync("job", "run", "hangs")).Out.Trim(),
            (await node.DcronAsync("job", "run", "hangs", "--force")).Out.Trim(),
        ];
        await node.UntilAsync("both are listed", async () =>
            more.All((await node.DcronAsync("execution", "list", "--job", "hangs", "--state", "open")).Out.Contains)
        );
        Assert.Contains(
            "killing 2 executions",
            (await node.DcronAsync("execution", "kill", "--job", "hangs", "--yes")).Out
        );
        foreach (var other in more)
            Assert.Equal("Cancelled", (await node.WaitForResultAsync(other)).GetProperty("outcome").GetString());
    }

    private static bool IsAlive(string pid)
    {
        try
        {
            return !File.ReadAllText($"/proc/{int.Parse(pid, CultureInfo.InvariantCulture)}/stat")
                .Contains(") Z ", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false;
        }
    }
}
