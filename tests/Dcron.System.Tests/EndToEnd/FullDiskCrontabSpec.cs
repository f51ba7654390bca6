using Dcron.Testing.Processes;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>A node whose data directory is a small, full file system in a private mount namespace. One of its crontab
/// lines frees the space.</summary>
public sealed class FullDiskCrontabSpec : IAsyncDisposable
{
    private const string MachineScript = """
        mkdir data && mount -t tmpfs -o size=32m full data && mount -t tmpfs memory /dev/shm || exit
        cat /dev/zero >data/filler
        "$@" &
        until [ -e restart ]; do sleep 0.2; done
        kill -USR2 $! && wait $!
        mount -o remount,ro data && : >read-only && exec "$@"
        """;

    private readonly string folder = Directory.CreateTempSubdirectory("dcron-full-").FullName;

    private string[] Runs => File.Exists($"{folder}/runs") ? File.ReadAllLines($"{folder}/runs") : [];

    public async ValueTask DisposeAsync() => await Folders.DeleteAsync(folder);

    [Fact]
    public async Task Crontab_lines_run_on_a_full_or_read_only_disk_and_record_history_after_cleanup()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && Environment.UserName == "root", "needs root on Linux");
        var ports = FreePorts.Next(2);
        await File.WriteAllTextAsync(
            $"{folder}/crontab",
            $"""
            MAILTO=""
            @every 2s root cd {folder}; echo $DCRON_EXECUTION_ID >>runs; echo cleaning; if [ -e gate ]; then rm -f data/filler; fi
            # dcron: overlap=skip
            @every 2s root echo started >>{folder}/long; exec sleep 3600

            """
        );
        await using var node = new Command(
            "unshare",
            "--fork",
            "--pid",
            "--mount-proc",
            "--kill-child",
            "sh",
            "-c",
            MachineScript,
            "sh",
            "dotnet",
            TestNode.Program,
            "--set",
            $"dcron.crontabs.system={folder}/crontab",
            "--set",
            $"dcron.data-dir={folder}/data",
            "--set",
            "dcron.executor.orphans=adopt",
            "--set",
            $"dcron.http.port={ports[0]}",
            "--set",
            $"akka.remote.dot-netty.tcp.port={ports[1]}"
        )
        {
            Folder = folder,
        }.Start();

        await node.WaitForOutputAsync("Lines still run");
        await Until.TrueAsync("the line runs", () => Runs.Length >= 3, () => node.CombinedOutput);
        await File.WriteAllTextAsync($"{folder}/gate", "");

        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{ports[0]}") };
        await Until.TrueAsync(
            "the first run is in the history",
            async () => await http.GetStringAsync($"/api/executions/{Runs[0]}/output") == "cleaning\n",
            () => node.CombinedOutput
        );

        await File.WriteAllTextAsync($"{folder}/restart", "");
        await Until.TrueAsync(
            "the disk is read-only",
            () => File.Exists($"{folder}/read-only"),
            () => node.CombinedOutput
        );
        var before = Runs.Length;
        await Until.TrueAsync("the line runs again", () => Runs.Length >= before + 3, () => node.CombinedOutput);

        await node.WaitForOutputAsync("Commands adopted from a previous process");
        Assert.Single(await File.ReadAllLinesAsync($"{folder}/long"));
        Assert.Distinct(Runs);
    }
}
