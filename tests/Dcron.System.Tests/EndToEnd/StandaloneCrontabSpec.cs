using Dcron.Testing.Processes;

namespace Dcron.SystemTests.EndToEnd;

/// <summary><c>dcrond --crontab</c> as a restricted container runs it: as process 1, with a uid that has no account, in a read-only directory.</summary>
public sealed class StandaloneCrontabSpec : IAsyncDisposable
{
    // The bind mount lets that uid read the program, wherever the checkout is. An unpublished build would look for UI files in root's home.
    private const string Container = """
        chmod 755 . && mkdir -m 1777 tmp program && mount --bind "$1" program && shift && export ASPNETCORE_STATICWEBASSETS=none &&
        exec setpriv --reuid 54321 --regid 54321 --clear-groups --pdeathsig KILL dotnet program/dcrond.dll "$@"
        """;

    private readonly string folder = Directory.CreateTempSubdirectory("dcron-").FullName;

    public async ValueTask DisposeAsync() => await Folders.DeleteAsync(folder);

    [Fact]
    public async Task Follows_its_file_and_TZ_and_logs_output_and_failures()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && Environment.UserName == "root", "needs root on Linux");
        var (file, ports) = (Path.Combine(folder, "crontab"), FreePorts.Next(2));
        await File.WriteAllTextAsync(file, "broken\n@reboot echo $GREETING from $(id -u)");
        await using var node = new Command(
            "unshare", "--fork", "--pid", "--mount-proc", "--kill-child", "sh", "-c", Container, "sh", Path.GetDirectoryName(TestNode.Program)!,
            "--crontab", "crontab", "--set", $"dcron.http.port={ports[0]}", "--set", $"akka.remote.dot-netty.tcp.port={ports[1]}")
        {
            Folder = folder,
            Variables = new() { ["TZ"] = "Asia/Tokyo", ["GREETING"] = "hello", ["HOME"] = "/", ["TMPDIR"] = Path.Combine(folder, "tmp") },
        }.Start();

        await node.SaysAsync("hello from 54321");
        await node.SaysAsync($"{file}:1: bad minute");
        await File.WriteAllTextAsync(file, "@every 1s exit 3\n");
        await node.SaysAsync("which ended as Failed (");

        Assert.Matches(@"(?s)hello from 54321.*Failed \([^)]*code 3\)", node.Out);
        await node.SaysAsync("dcron is ready");
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{ports[0]}") };
        await Until.SeenAsync("the job has the zone", () => http.GetStringAsync("/api/jobs"), jobs => jobs.Contains("Asia/Tokyo", StringComparison.Ordinal));
    }
}
