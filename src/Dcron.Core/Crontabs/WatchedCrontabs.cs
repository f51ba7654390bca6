using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>A snapshot of everything that a node's watched crontabs define.</summary>
/// <param name="Lines">The lines, each with a distinct job name.</param>
/// <param name="Problems">Messages for the log and <c>dcron doctor</c>. Each starts with its file and line, if
/// known.</param>
public sealed record WatchedCrontabs(ImmutableArray<WatchedLine> Lines, ImmutableArray<string> Problems)
{
    /// <summary>With <see cref="MaxBytesPerNode"/>, this keeps a node's line list within one message.</summary>
    public const int MaxLinesPerNode = 2000;

    /// <summary>The limit per node for the total UTF-8 size of paths, schedules, commands and labels.</summary>
    public const int MaxBytesPerNode = 1024 * 1024;

    public static readonly WatchedCrontabs None = new([], []);

    /// <summary>For the log only. See <see cref="WatchedParseResult.Hints"/>.</summary>
    public ImmutableArray<string> LogHints { get; init; } = [];

    /// <summary>The files that are skipped because of their names, except backups and other leftovers.</summary>
    public ImmutableArray<string> MisnamedFiles { get; init; } = [];

    public ImmutableArray<InactiveLine> InactiveLines { get; init; } = [];

    /// <summary>The <c>@reboot</c> lines to start now. The boot marker is already written, so later scans omit
    /// them.</summary>
    public ImmutableArray<JobId> RebootJobsToStart { get; init; } = [];

    /// <summary>A cron daemon has run since this node last held cron's lock, so it may have started recent due
    /// times.</summary>
    public bool HasCronDaemonRunSinceLastLock { get; init; }

    /// <summary>When that daemon stopped, if known. Nobody has started the due times after it.</summary>
    public DateTimeOffset? CronStoppedAt { get; init; }

    /// <summary>The latest time at which cron may have started a line. Null if the node has found no trace of cron.
    /// Unlike <see cref="CronStoppedAt"/>, later scans and processes repeat it.</summary>
    public DateTimeOffset? CronRanUntil { get; init; }

    /// <summary>The watched files that no cron daemon reads.</summary>
    public ImmutableHashSet<string> FilesUnknownToCron { get; init; } = [];

    public bool IsReadByCron(JobDefinition line) => !FilesUnknownToCron.Contains(line.Crontab!.File);
}

/// <summary>One line of a watched crontab.</summary>
/// <param name="Job">A shell job with a user and a <see cref="JobDefinition.Crontab"/> that names only this
/// node.</param>
public sealed record WatchedLine(JobDefinition Job, CronLaunch LaunchOptions)
{
    /// <summary>The job as it is stored and sent. Variables and standard input may hold passwords, so they stay in the
    /// file.</summary>
    public JobDefinition SanitizedJob => Job with { Work = SanitizeWork((ShellWork)Job.Work) };

    // cron runs commands with control characters, which a job document cannot hold.
    private static ShellWork SanitizeWork(ShellWork work)
    {
        var command = work.Command;
        if (command is not null && command.Any(char.IsControl))
            command = string.Concat(command.Select(c => char.IsControl(c) && c != '\t' ? '\uFFFD' : c));

        return work with
        {
            Command = command,
            Environment = ImmutableSortedDictionary<string, string>.Empty,
            Stdin = null,
        };
    }
}

/// <summary>Reads a node's watched crontabs.</summary>
public interface ICrontabWatcher : IDisposable
{
    /// <summary>Blocks on files and account lookups. It is called about once a second, never concurrently.</summary>
    /// <returns>Null if nothing has changed since the last result, or no complete result exists yet.</returns>
    WatchedCrontabs? Scan();
}
