using System.Runtime.Versioning;
using Dcron.Core.Crontabs;
using Dcron.Core.Work;
using Dcron.Runners.Crontabs;
using Dcron.Runners.Platform;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Runners.Tests.Crontabs;

/// <summary>A watcher of real files under a temporary root, with a fake clock and fake accounts.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class WatchedMachine : IDisposable
{
    private readonly string root;
    private CrontabWatcher? watcher;

    public WatchedMachine()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs Linux");
        root = Directory.CreateTempSubdirectory("dcron-crontabs-").FullName;
        Directory.CreateDirectory(PathOf("run"));
        Settings = new()
        {
            SystemPaths = [PathOf("etc/crontab"), PathOf("etc/cron.d"), PathOf("app")],
            SpoolDirectory = PathOf("var/spool/cron/crontabs"),
        };
        Accounts = new() { ["root"] = 0, ["alice"] = LibC.geteuid() + 1 };
        Facts = new()
        {
            RootDirectory = root,
            TimeZoneVariable = null,
            FindUid = Accounts.GetValueOrDefault,
            GetBootId = _ => "first",
        };
        Facts = Facts with { CreateFallbackFolder = folder => new(folder) { ParentDirectory = PathOf("run") } };
    }

    public FakeTimeProvider Clock { get; } = new();

    public Dictionary<string, uint?> Accounts { get; }

    public CrontabSettings Settings { get; set; }

    public CrontabMachine Facts { get; set; }

    public WatchedCrontabs LastResult { get; private set; } = WatchedCrontabs.None;

    public string Commands =>
        string.Join(
            ", ",
            LastResult.Lines.Select(line => ((ShellWork)line.Job.Work).Command).Order(StringComparer.Ordinal)
        );

    public string PathOf(string path) => Path.Join(root, path);

    public string Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(path))!);
        File.WriteAllText(PathOf(path), text);
        File.SetUnixFileMode(PathOf(path), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return PathOf(path);
    }

    /// <summary>Advances the clock by one second and scans once.</summary>
    public WatchedCrontabs? Scan()
    {
        Clock.Advance(TimeSpan.FromSeconds(1));
        watcher ??= new CrontabWatcher(Settings, "web1", PathOf("state"), Clock) { Machine = Facts };
        var result = watcher.Scan();
        LastResult = result ?? LastResult;
        return result;
    }

    /// <summary>Scans four times, one second apart, and returns the resulting commands.</summary>
    public string Settle()
    {
        for (var i = 0; i < 4; i++)
            Scan();
        return Commands;
    }

    /// <summary>Starts a new watcher, whose first scan must have a result.</summary>
    public WatchedCrontabs Start()
    {
        Stop();
        return Assert.IsType<WatchedCrontabs>(Scan());
    }

    public void Stop()
    {
        watcher?.Dispose();
        watcher = null;
    }

    public void AssertProblem(string part) =>
        Assert.Contains(part, Assert.Single(LastResult.Problems), StringComparison.Ordinal);

    public void Dispose()
    {
        Stop();
        Directory.Delete(root, recursive: true);
    }
}
