using Dcron.Core.Crontabs;

namespace Dcron.Runners.Crontabs;

/// <summary>
/// Tracks one crontab and reads it once a change is stable. A read failure leaves its lines unchanged.
/// </summary>
internal sealed class TrackedCrontab(
    WatchedFile file,
    WatchedFileState memory,
    CrontabMachine machine,
    TimeProvider clock
)
{
    private const int MaxProblems = 10;

    // With one scan per second, these two delays end at the next scan and at the third one.
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan UnfinishedSettleTime = TimeSpan.FromSeconds(2.5);

    private static readonly TimeSpan LookupRetry = TimeSpan.FromSeconds(3);

    private readonly Dictionary<string, uint?> lookups = [];
    private CrontabSnapshot? accepted;
    private CrontabSnapshot? pending;
    private long pendingSince;
    private long lookedUpAt;
    private uint? lastUid;
    private string? readError;
    private bool isDirectoryMissing;
    private List<string> problems = [];

    public WatchedFile File { get; private set; } = file;

    public WatchedFileState Memory { get; private set; } = memory;

    public ImmutableArray<WatchedLine> Lines { get; private set; } = [];

    /// <summary>The lines that the latest read added.</summary>
    public IReadOnlyList<WatchedLine> Added { get; private set; } = [];

    /// <summary>
    /// False while its lines are unknown, because the file is unreadable or refused, or an account that it needs is
    /// missing.
    /// </summary>
    public bool IsRead { get; private set; }

    public required bool IsCronPath { get; init; }

    public IEnumerable<string> Problems => readError is null ? problems : problems.Prepend(readError);

    public IReadOnlyList<string> Hints { get; private set; } = [];

    public bool HasResult => accepted is not null || readError is not null;

    public bool IsGone => accepted is { Entry: null } && pending is null && readError is null && !isDirectoryMissing;

    /// <summary>
    /// Whether the file is missing or empty. Its lines are kept for now, in case a writer is replacing it.
    /// </summary>
    public bool IsVanishing => pending is { Content: [], LooksUnfinished: true };

    private string? Folder => Path.GetDirectoryName(File.Path);

    public void AcceptVanishing()
    {
        accepted = pending;
        pending = null;
        Memory = WatchedFileState.None;
        Read(accepted!);
    }

    /// <summary>Returns whether the lines or the persisted state may have changed.</summary>
    /// <param name="isFirstScan">On the first scan, a file that was not modified recently is accepted without
    /// waiting.</param>
    public bool Refresh(string? zone, bool isFirstScan)
    {
        try
        {
            var stable = Poll(isFirstScan);
            readError = null;
            if ((stable ?? accepted) is not { } snapshot)
                return false;
            if (stable is null && zone == File.TimeZone && !HasAccountAppeared() && !HasDirectoryAppeared())
                return false;
            File = File with { TimeZone = zone };
            Read(snapshot);
            accepted = snapshot;
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            readError = $"{File.Path}: cannot read the file, so changes to it have no effect: {e.Message}";
            return false;
        }
    }

    private CrontabSnapshot? Poll(bool isFirstScan)
    {
        if (pending is null && accepted?.IsCurrent(File.Path) == true)
            return null;
        if (CrontabSnapshot.Capture(File.Path) is not { } now)
            return null;

        // Compare by content, so that a file rewritten unchanged every second still counts as stable.
        if (pending is null || !pending.Content.AsSpan().SequenceEqual(now.Content))
            pendingSince = clock.GetTimestamp();
        pending = now;
        var wait = now.LooksUnfinished ? UnfinishedSettleTime : SettleTime;
        var age =
            clock.GetUtcNow()
            - DateTimeOffset.UnixEpoch.AddTicks((now.Target?.Modified ?? 0) / TimeSpan.NanosecondsPerTick);
        if (clock.GetElapsedTime(pendingSince) < wait && !(isFirstScan && age.Duration() >= wait))
            return null;
        pending = null;
        return now;
    }

    private void Read(CrontabSnapshot snapshot)
    {
        lookups.Clear();
        IsRead = false;
        Added = [];
        Hints = [];
        // Deleting a file removes its jobs. A directory that is gone is more likely a lost mount or a failed
        // deployment.
        isDirectoryMissing = snapshot.Entry is null && Memory.Lines.Count > 0 && !Directory.Exists(Folder);
        if (isDirectoryMissing)
        {
            Lines = [];
            problems =
            [
                $"{File.Path}: the file does not run: {Folder} does not exist; restore it, or create it empty to remove the jobs",
            ];
            return;
        }

        if (snapshot.Entry is null || (snapshot.Target is { IsDirectory: true } && !File.IsStandalone))
        {
            Lines = [];
            Memory = WatchedFileState.None;
            problems = File.IsStandalone ? [$"{File.Path}: the file does not exist"] : [];
            IsRead = true;
            return;
        }

        if (File is { IsStandalone: false, Account: { } account })
        {
            lastUid = Lookup(account) ?? lastUid;
            if (lastUid is not { } uid)
            {
                // Debian's crontab command leaves files named tmp.* behind.
                var isTemporary = account.StartsWith("tmp.", StringComparison.Ordinal);
                problems = isTemporary
                    ? []
                    : [$"{File.Path}: the file does not run: its user does not exist, or the lookup failed"];
                return;
            }

            File = File with { IsOwnedByRoot = machine.CountsAsRoot(uid) };
        }

        if (snapshot.WhyNotRunnable(File, lastUid, machine) is { } refusal)
        {
            Lines = [];
            problems = [$"{File.Path}: the file does not run: {refusal}"];
            return;
        }

        var reading = CrontabReader.ReadWatched(snapshot.Content, File, Memory, user => Lookup(user) is not null);
        Added = [.. reading.Lines.ExceptBy(Lines.Select(line => line.Job.Name), line => line.Job.Name)];
        Lines = reading.Lines;
        Memory = reading.Memory;
        IsRead = !(reading.IsIgnored && lookups.ContainsValue(null));
        problems = [.. reading.Notes.OrderByDescending(note => note.Severity).Take(MaxProblems).Select(Describe)];
        Hints = [.. reading.Hints.Take(MaxProblems).Select(Describe)];
        if (reading.IsIgnored)
            problems[0] += ". As under cron, no line of this file runs until its errors are fixed";
        if (reading.Notes.Length > MaxProblems)
            problems.Add($"{File.Path}: {reading.Notes.Length - MaxProblems} more problems are not listed");
    }

    private string Describe(CrontabNote note) => $"{File.Path}:{note.Line}: {note.Message}";

    private uint? Lookup(string account)
    {
        if (lookups.TryGetValue(account, out var uid))
            return uid;
        uid = lookups[account] = machine.FindUid(account);
        lookedUpAt = clock.GetTimestamp();
        return uid;
    }

    private bool HasDirectoryAppeared() => isDirectoryMissing && pending is null && Directory.Exists(Folder);

    private bool HasAccountAppeared()
    {
        if (!lookups.ContainsValue(null) || clock.GetElapsedTime(lookedUpAt) < LookupRetry)
            return false;
        var hasAppeared = lookups.Any(lookup => lookup.Value is null && machine.FindUid(lookup.Key) is not null);
        lookedUpAt = clock.GetTimestamp();
        return hasAppeared;
    }
}
