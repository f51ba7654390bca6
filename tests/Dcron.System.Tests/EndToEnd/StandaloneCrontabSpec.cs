using System.Net;
using System.Text.Json.Nodes;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Runs <c>dcrond --crontab</c> as a restricted container does: as PID 1, with a uid that has no account, in a
/// read-only directory.</summary>
public sealed class StandaloneCrontabSpec : IAsyncDisposable
{
    // The bind mount lets the container's uid read the program, wherever the checkout is. Static web assets are
    // disabled, because an unpublished build would look for them in root's home directory.
    private const string ContainerScript = """
        chmod 755 . && mkdir -m 1777 tmp program && mount --bind "$1" program && shift && export ASPNETCORE_STATICWEBASSETS=none &&
        exec setpriv --reuid 54321 --regid 54321 --clear-groups --pdeathsig KILL dotnet program/dcrond.dll "$@"
        """;

    private readonly string folder = Directory.CreateTempSubdirectory("dcron-").FullName;

    public async ValueTask DisposeAsync() => await Folders.DeleteAsync(folder);

    [Fact]
    public async Task Reloads_its_crontab_honors_TZ_logs_output_and_starts_nothing_after_SIGTERM()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && Environment.UserName == "root", "needs root on Linux");
        var file = Path.Combine(folder, "crontab");
        var ports = FreePorts.Next(3);
        await File.WriteAllTextAsync(file, "broken\n@reboot echo $GREETING from $(id -u)");
        await using var node = new Command(
            "unshare",
            "--fork",
            "--pid",
            "--mount-proc",
            "--kill-child",
            "sh",
            "-c",
            ContainerScript,
            "sh",
            Path.GetDirectoryName(TestNode.Program)!,
            "--crontab",
            "crontab",
            "--set",
            $"dcron.http.port={ports[0]}",
            "--set",
            $"akka.remote.dot-netty.tcp.port={ports[1]}",
            "--set",
            $"dcron.probes.port={ports[2]}",
            "--set",
            "dcron.node.drain-timeout=10m"
        )
        {
            Folder = folder,
            Variables = new()
            {
                ["TZ"] = "Asia/Tokyo",
                ["GREETING"] = "hello",
                ["HOME"] = "/",
                ["TMPDIR"] = Path.Combine(folder, "tmp"),
            },
        }.Start();

        await node.WaitForOutputAsync("hello from 54321");
        await node.WaitForOutputAsync($"{file}:1: bad minute");
        await File.WriteAllTextAsync(file, "\n@every 1s printf 'no line end'; exit 3\n");
        await node.WaitForOutputAsync("ended as Failed (");

        var ended = Assert.Single(Records().Where(record => $"{record["Outcome"]}" == "Failed").Take(1));
        Assert.Equal($"3 {file} 2", $"{ended["ExitCode"]} {ended["File"]} {ended["Line"]}");
        Assert.Equal(
            [
                $"{ended["Job"]} started ({file}:2)",
                $"{ended["Job"]}: no line end",
                $"{ended["Job"]} ended as Failed (exit code 3)",
            ],
            Records()
                .Where(record => $"{record["Execution"]}" == $"{ended["Execution"]}")
                .Select(record => $"{record["@m"]}")
        );
        await node.WaitForOutputAsync("dcron is ready");
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{ports[0]}") };
        await Until.SeenAsync(
            "the job has the zone",
            () => http.GetStringAsync("/api/jobs"),
            jobs => jobs.Contains("Asia/Tokyo", StringComparison.Ordinal)
        );

        await File.WriteAllTextAsync(file, "0 30 2 * * * * true\n");
        await node.WaitForOutputAsync("the file has no valid line");
        var probe = $"http://127.0.0.1:{ports[2]}/health/ready";
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await http.GetAsync("/health/ready")).StatusCode);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await http.GetAsync(probe)).StatusCode);

        // Two due times of the last line pass while the node waits for the worker.
        const string lines = """
            # dcron: name=worker overlap=skip
            @every 1s echo at work; until [ -e go ]; do sleep 0.2; done; sleep 2; printf 'last words'
            @every 1s echo "due $DCRON_DUE_TIME"

            """;
        await File.WriteAllTextAsync(file, lines);
        await node.WaitForOutputAsync(": due ");
        await node.WaitForOutputAsync(": at work");
        await Until.TrueAsync("it is ready again", async () =>
            (await http.GetAsync("/health/ready")).IsSuccessStatusCode
        );
        await Until.TrueAsync("the probe port is ready", async () => (await http.GetAsync(probe)).IsSuccessStatusCode);
        await new Command("sh", "-c", $"kill $(cat /proc/{node.Id}/task/{node.Id}/children)").OutputAsync();
        await node.WaitForOutputAsync($"is still running ({file}:2)");
        var signalledBy = TimeProvider.System.GetUtcNow();
        await File.WriteAllTextAsync(Path.Combine(folder, "go"), "");

        Assert.Equal(0, (await node.WaitForExitAsync()).ExitCode);
        Assert.Matches("(?s)last words.*dcrond has stopped", node.Out);
        Assert.All(
            Records().Select(record => $"{record["Output"]}".Split(' ')).Where(words => words is ["due", _]),
            words => Assert.True(DateTimeOffset.Parse(words[1]) <= signalledBy, node.Out)
        );

        IEnumerable<JsonNode> Records() =>
            node.Out.Split('\n').Where(line => line is ['{', .., '}']).Select(line => JsonNode.Parse(line)!);
    }
}
