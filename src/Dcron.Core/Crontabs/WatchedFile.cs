using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>A watched crontab, with the settings that determine how its lines are interpreted.</summary>
public sealed record WatchedFile(string Path, string Node)
{
    public const int MaxFileBytes = 1024 * 1024;

    /// <summary>The job limit for the crontab of a non-root user.</summary>
    public const int MaxJobsPerUser = 1000;

    /// <summary>The owner of a user crontab, or null for a system crontab.</summary>
    public string? OwnerAccount { get; init; }

    /// <summary>Whether the crontab belongs to root, and may therefore set labels and refer to secrets.</summary>
    public bool IsOwnedByRoot { get; init; }

    /// <summary>Whether this is the file of <c>dcrond --crontab</c>. No cron daemon has read it, so cron's reasons to
    /// ignore a file do not apply.</summary>
    public bool IsStandalone { get; init; }

    /// <summary>The machine's time zone, or null for UTC.</summary>
    public string? TimeZone { get; init; }

    public CronFlavor Flavor { get; init; } = CronFlavor.Debian;

    public string OnceGroupName { get; init; } = "";

    public string? SendmailPath { get; init; }

    public bool UsesPam { get; init; }
}

/// <summary>The result of parsing a watched crontab.</summary>
/// <param name="Notes">Errors and warnings. Viewers see them, so they quote no variables or commands, and their
/// <c>Text</c> is empty.</param>
/// <param name="NextFileState">The state to pass to the next read of the same file.</param>
/// <param name="IsFileIgnored">Whether the result has no lines because cron would ignore the file and it was never
/// valid.</param>
public sealed record WatchedParseResult(
    ImmutableArray<WatchedLine> Lines,
    ImmutableArray<CrontabNote> Notes,
    WatchedFileState NextFileState,
    bool IsFileIgnored
)
{
    /// <summary>Probable mistakes in lines that run exactly as under cron. They are logged, but do not count as node
    /// problems.</summary>
    public ImmutableArray<CrontabNote> Hints { get; init; } = [];

    /// <summary>Lines that Dcron accepts, but runs differently from the flavor's daemon.</summary>
    public ImmutableArray<CrontabNote> DifferencesFromCron { get; init; } = [];
}

/// <summary>The state that a node stores per file, so that jobs keep their names across edits and restarts.</summary>
/// <param name="BrokenLines">A hash of the lines with errors, or empty if there are none.</param>
public sealed record WatchedFileState(bool WasValid, string BrokenLines, IReadOnlyList<KnownLine> Lines)
{
    public static readonly WatchedFileState None = new(false, "", []);

    /// <summary>False in the state of an earlier release, which ignored a <c>CRON_TZ</c> that tzdata lacks. It stays false
    /// while the file has one, so that an upgrade does not move its lines.</summary>
    public bool AcceptsBundledZones { get; init; }
}

/// <summary>A job from the previous read of the file. Schedule, Command and Program are hashes that help to recognize
/// the line after an edit. They are empty if the line alone determines the key.</summary>
/// <param name="IsBroken">Whether the job's line probably contains an error. The job does not run, but is not
/// deleted.</param>
public sealed record KnownLine(
    string Account,
    string Key,
    string Slug,
    bool IsOnce,
    string Schedule,
    string Command,
    string Program,
    bool IsBroken
)
{
    public JobId GetJobName(WatchedFile file) =>
        WatchedNames.Create(
            Slug,
            new()
            {
                File = file.Path,
                Line = 1,
                Key = Key,
                Digest = "",
                Nodes = [file.Node],
                IsLocal = !IsOnce,
            },
            Account
        );
}
