using System.Collections.Immutable;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>A watched crontab, and everything besides its content that decides what its lines mean.</summary>
public sealed record WatchedFile(string Path, string Node)
{
    public const int MaxBytes = 1024 * 1024;

    /// <summary>For the crontab of any user but root.</summary>
    public const int MaxJobsPerUser = 1000;

    /// <summary>The owner of a user crontab; null: it is a system crontab.</summary>
    public string? Account { get; init; }

    /// <summary>It may set labels and name secrets.</summary>
    public bool IsRoots { get; init; }

    /// <summary>The file of <c>dcrond --crontab</c>. No cron daemon has read it, so cron's reasons to ignore a file do not apply.</summary>
    public bool IsStandalone { get; init; }

    /// <summary>The machine's zone; null: UTC.</summary>
    public string? TimeZone { get; init; }

    public CronFlavor Flavor { get; init; } = CronFlavor.Debian;

    public string Group { get; init; } = "";

    public string? Sendmail { get; init; }

    public bool Pam { get; init; }
}

/// <summary>One reading of a watched crontab.</summary>
/// <param name="Notes">They quote neither variables nor commands, because viewers see them. Their <c>Text</c> is empty.</param>
/// <param name="Memory">For the next reading of the same file.</param>
/// <param name="IsIgnored">cron would ignore the file, and it was never valid, so it has no lines.</param>
public sealed record WatchedReading(ImmutableArray<WatchedLine> Lines, ImmutableArray<CrontabNote> Notes, WatchedMemory Memory, bool IsIgnored)
{
    /// <summary>Probable mistakes in lines that run exactly as under cron. They are logged, but are no problem of the node.</summary>
    public ImmutableArray<CrontabNote> Hints { get; init; } = [];
}

/// <summary>What a node stores about one file, so that its jobs keep their names across edits and restarts.</summary>
/// <param name="BrokenLines">A hash of the lines with errors; empty: there are none.</param>
public sealed record WatchedMemory(bool WasValid, string BrokenLines, IReadOnlyList<KnownLine> Lines)
{
    public static readonly WatchedMemory None = new(false, "", []);
}

/// <summary>A job of the previous reading. Schedule, command and program are hashes, and are empty if the key follows from the line alone.</summary>
/// <param name="IsBroken">Its line probably has an error now. The job does not run, and is not deleted.</param>
public sealed record KnownLine(string Account, string Key, string Slug, bool IsOnce, string Schedule, string Command, string Program, bool IsBroken)
{
    public JobId NameIn(WatchedFile file) => WatchedNames.Of(
        Slug, new() { File = file.Path, Line = 1, Key = Key, Digest = "", Nodes = [file.Node], IsLocal = !IsOnce }, Account);
}
