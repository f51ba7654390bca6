using System.Text.Json.Nodes;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.Image;

/// <summary>Unpacks the image with umoci, which verifies its digests, and runs it with runc.</summary>
public sealed class ImageSpec
{
    [Fact]
    public async Task Runs_a_mounted_crontab_as_the_default_user_and_a_secured_node_as_any_uid()
    {
        Sandbox.SkipUnlessPossible();
        using var layout = new Scratch(inMemory: true);
        await new Command(
            "tar",
            "-xf",
            await BuiltPackages.FindPackageAsync("dcron-*.oci.tar"),
            "-C",
            layout.Folder
        ).OutputAsync();
        var image = Read("manifest.json")[0]!;
        var config = Read((string)image["Config"]!)["config"]!;
        string[] health = [.. config["Healthcheck"]!["Test"]!.AsArray().GetValues<string>().Skip(1)];
        using var unpacked = new Scratch();
        var bundle = unpacked.PathOf("bundle");
        await new Command(
            "umoci",
            "unpack",
            "--image",
            $"{layout.Folder}:{image["RepoTags"]![0]}",
            bundle
        ).OutputAsync();
        // Write /etc/hosts, which a container engine would provide but runc does not.
        await File.WriteAllTextAsync(Path.Combine(bundle, "rootfs/etc/hosts"), "127.0.0.1 localhost\n");

        await RunCrontabAsync(bundle, health, (string)config["StopSignal"]!);
        await RunSecuredNodeAsync(bundle, health);

        JsonNode Read(string file) => JsonNode.Parse(File.ReadAllText(layout.PathOf(file)))!;
    }

    private static async Task RunCrontabAsync(string bundle, string[] health, string stopSignal)
    {
        await using var container = new Container(bundle);
        var crontab = Path.Combine(container.AppDirectory, "crontab");
        await File.WriteAllTextAsync(crontab, "not a crontab\n");
        var node = await container.StartAsync("--crontab", "/app/crontab");
        await node.WaitForOutputAsync("is not ready until its crontab has a valid line");
        Assert.Equal(1, (await container.Exec(health).RunAsync()).ExitCode);

        await File.WriteAllTextAsync(
            crontab,
            """
            # dcron: overlap=skip
            @every 1s echo "user $(id -u) under $(cat /proc/1/comm)"; touch /usr/file; until [ -e /tmp/go ]; do sleep 0.2; done; echo drained

            """
        );
        await node.WaitForOutputAsync("user 10001 under dcrond");
        await node.WaitForOutputAsync("Read-only file system");
        await node.WaitForOutputAsync("dcron is ready");
        await Until.SeenAsync("the health check to pass", container.Exec(health).RunAsync, ended =>
            ended.ExitCode == 0
        );

        // PID 1 inherits the orphan. A zombie would keep its entry in /proc.
        var orphan = (await container.Exec("sh", "-c", "sleep 0.3 >/dev/null 2>&1 & echo $!").OutputAsync()).Trim();
        await Until.SeenAsync(
            "the orphan to be reaped",
            container.Exec("test", "-e", $"/proc/{orphan}").RunAsync,
            ended => ended.ExitCode == 1
        );

        await container.SignalAsync(stopSignal);
        await node.WaitForOutputAsync("is still running (/app/crontab:2)");
        await container.Exec("touch", "/tmp/go").RunAsync();
        var ended = await node.WaitForExitAsync();
        Assert.True(ended.ExitCode == 0, ended.CombinedOutput);
        Assert.Matches("(?s)drained.*dcrond has stopped", ended.Output);
    }

    private static async Task RunSecuredNodeAsync(string bundle, string[] health)
    {
        await using var container = new Container(bundle, user: 54321);
        var manual = Manual
            .ReadCodeBlocks("docs/start/installation.md", "sh")
            .Single(block => block.StartsWith("docker load", StringComparison.Ordinal));
        var init = await (
            await container.StartAsync(["init", .. manual.Split(" init ")[1].Split('\n')[0].Split(' ')])
        ).WaitForExitAsync();
        Assert.True(init.ExitCode == 0, init.CombinedOutput);
        var node = await container.StartAsync();
        await node.WaitForOutputAsync("dcron is ready");
        await Until.SeenAsync("the health check to pass", container.Exec(health).RunAsync, ended =>
            ended.ExitCode == 0
        );

        var output = await container
            .Exec(
                "bash",
                "-ec",
                """
                dcron crontab import - <<'END'
                CRON_TZ=Asia/Tokyo
                # dcron: name=look
                0 4 29 2 * id -u; TZ=Asia/Tokyo date -d @0 | awk '{ print $4, $5 }'; openssl verify /usr/share/ca-certificates/mozilla/ISRG_Root_X1.crt
                END
                dcron job run look --follow
                """
            )
            .OutputAsync();
        Assert.Matches("54321\n09:00:00 JST\n.*: OK", output);
        Assert.DoesNotContain("Security:", node.Out);
    }
}
