using Dcron.Runners.Platform;

namespace Dcron.Runners.Crontabs;

/// <summary>The machine details that the watcher needs. Tests replace them to avoid cron's real files.</summary>
internal sealed record CrontabMachine
{
    /// <summary>The directory that holds <c>etc</c>, <c>run</c> and <c>var</c>.</summary>
    public string RootDirectory { get; init; } = "/";

    public uint NodeUid { get; init; } = LibC.geteuid();

    public string? TimeZoneVariable { get; init; } = Environment.GetEnvironmentVariable("TZ");

    /// <summary>Returns null if the account does not exist or the lookup failed, which the C library does not reliably
    /// distinguish.</summary>
    public Func<string, uint?> FindUid { get; init; } = name => FindAccountOrNull(() => Account.Find(name))?.Uid;

    public Func<string?> FindNodeUserName { get; init; } = () => FindAccountOrNull(Account.FindNodeUser)?.Name;

    public Func<TimeProvider, string> GetBootId { get; init; } = clock => BootId.GetCurrent(clock, new BootClock());

    /// <summary>When process 1 started. Containers share their host's boot id, but each start has a new process
    /// 1.</summary>
    public long InitProcessStartTicks { get; init; } = ProcessStat.Find(1)?.StartTicks ?? 0;

    public Func<string, FallbackFolder> CreateFallbackFolder { get; init; } = folder => new(folder);

    /// <summary>A non-root node trusts its own user like root, because that user has the same control over
    /// it.</summary>
    public bool CountsAsRoot(uint uid) => uid == 0 || uid == NodeUid;

    /// <summary>Whether a cron daemon would read this file, or the files in this directory.</summary>
    /// <exception cref="IOException"/>
    public bool IsReadByCronDaemon(string path)
    {
        string[] own = ["etc/crontab", "etc/cron.d", "var/spool/cron"];
        string[] spellings = [RealPath.Resolve(path), RealPath.ResolveParent(path)];
        return own.Any(each => spellings.Any(real => RealPath.IsWithin(real, Path.Join(RootDirectory, each))));
    }

    private static Account? FindAccountOrNull(Func<Account?> lookup)
    {
        try
        {
            return lookup();
        }
        catch (CannotStartException)
        {
            return null;
        }
    }
}
