using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>Everything that a node's watched crontabs define at one moment.</summary>
/// <param name="Lines">With distinct job names.</param>
/// <param name="Problems">For the log and <c>dcron doctor</c>. Each starts with its file and line, if it has them.</param>
public sealed record WatchedCrontabs(ImmutableArray<WatchedLine> Lines, ImmutableArray<string> Problems)
{
    /// <summary>Per node. With <see cref="MaxBytes"/>, it keeps a node's declaration within one message.</summary>
    public const int MaxLines = 2000;

    /// <summary>Per node, for the UTF-8 text of paths, schedules, commands and labels together.</summary>
    public const int MaxBytes = 1024 * 1024;

    public static readonly WatchedCrontabs None = new([], []);

    /// <summary>Jobs whose file or account could not be read since the node started. They cannot run, but they are not deleted.</summary>
    public ImmutableArray<JobId> Unreadable { get; init; } = [];

    /// <summary>The <c>@reboot</c> lines to start now. The marker of this boot is written, so no later scan lists them again.</summary>
    public ImmutableArray<JobId> RebootLines { get; init; } = [];

    /// <summary>A cron daemon has run since this node last held cron's lock, so it may have started recent due times.</summary>
    public bool CronHasRun { get; init; }
}

/// <summary>One line of a watched crontab.</summary>
/// <param name="Job">A shell job with a user and a <see cref="JobDefinition.Crontab"/> that names only this node.</param>
public sealed record WatchedLine(JobDefinition Job, CronLaunch Launch)
{
    /// <summary>The job as it is stored and sent. Variables and standard input may hold passwords, so they stay in the file.</summary>
    public JobDefinition Declared => Job with
    {
        Work = (ShellWork)Job.Work with { Environment = ImmutableSortedDictionary<string, string>.Empty, Stdin = null },
    };
}

/// <summary>Reads a node's watched crontabs.</summary>
public interface ICrontabWatcher : IDisposable
{
    /// <summary>Blocks on files and account lookups. It is called about once a second, never concurrently.</summary>
    /// <returns>Null: nothing has changed since the last result, or no complete result exists yet.</returns>
    WatchedCrontabs? Scan();
}
