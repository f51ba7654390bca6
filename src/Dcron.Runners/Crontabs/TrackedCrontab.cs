using Dcron.Core.Schedules;

namespace Dcron.Runners.Crontabs;

/// <summary>Tracks one crontab and reads it once a change is stable. A read failure keeps its lines.</summary>
internal sealed class TrackedCrontab(
    WatchedFile file,
    WatchedFileState initialState,
    CrontabMachine machine,
    TimeProvider clock
)
{
    public const int DefaultMaxProblems = 10;

    // With one scan per second, DebounceDelay ends at the next scan and PartialFileDebounceDelay at the third scan.
    private static readonly TimeSpan DebounceDelay = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan PartialFileDebounceDelay = TimeSpan.FromSeconds(2.5);

    private static readonly TimeSpan AccountLookupRetryInterval = TimeSpan.FromSeconds(3);

    private readonly Dictionary<string, uint?> uidByAccount = [];
    private CrontabSnapshot? acceptedSnapshot;
    private int timeZoneVersion;
    private CrontabSnapshot? pendingSnapshot;
    private long pendingSince;
    private long lastAccountLookupAt;
    private uint? lastUid;
    private string? readError;
    private bool isDirectoryMissing;
    private List<string> problems = [];

    public WatchedFile File { get; private set; } = file;

    public WatchedFileState PersistedState { get; private set; } = initialState;

    public ImmutableArray<WatchedLine> Lines { get; private set; } = [];

    /// <summary>The lines that the latest read added.</summary>
    public IReadOnlyList<WatchedLine> AddedLines { get; private set; } = [];

    /// <summary>False while its lines are unknown, because the file is unreadable or refused, or an account that it
    /// needs is missing.</summary>
    public bool AreLinesKnown { get; private set; }

    public required bool IsReadByCronDaemon { get; init; }

    public required int MaxProblems { get; init; }

    /// <inheritdoc cref="WatchedParseResult.DifferencesFromCron"/>
    public IEnumerable<string> DifferencesFromCron { get; private set; } = [];

    public IEnumerable<string> Problems => readError is null ? problems : problems.Prepend(readError);

    public IReadOnlyList<string> Hints { get; private set; } = [];

    public bool HasSnapshotOrError => acceptedSnapshot is not null || readError is not null;

    public bool IsDeleted =>
        acceptedSnapshot is { EntryStatus: null }
        && pendingSnapshot is null
        && readError is null
        && !isDirectoryMissing;

    /// <summary>Whether the file is missing or empty. Its lines are kept for now, in case a writer is replacing
    /// it.</summary>
    public bool IsRemovalPending => pendingSnapshot is { Content: [], LooksPartiallyWritten: true };

    private string? Folder => Path.GetDirectoryName(File.Path);

    public void AcceptPendingRemoval()
    {
        acceptedSnapshot = pendingSnapshot;
        pendingSnapshot = null;
        PersistedState = WatchedFileState.None;
        ApplySnapshot(acceptedSnapshot!);
    }

    /// <summary>Returns whether the lines or the persisted state may have changed.</summary>
    /// <param name="isFirstScan">On the first scan, a file that was not modified recently is accepted without
    /// waiting.</param>
    public bool Refresh(string? zone, bool isFirstScan)
    {
        try
        {
            var stable = PollForStableSnapshot(isFirstScan);
            readError = null;
            if ((stable ?? acceptedSnapshot) is not { } snapshot)
                return false;
            var hasSameZones = zone == File.TimeZone && timeZoneVersion == TimeZones.Version;
            if (stable is null && hasSameZones && !HasAccountAppeared() && !HasDirectoryAppeared())
                return false;
            timeZoneVersion = TimeZones.Version;
            File = File with { TimeZone = zone };
            ApplySnapshot(snapshot);
            acceptedSnapshot = snapshot;
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            readError = $"{File.Path}: cannot read the file, so changes to it have no effect: {e.Message}";
            return false;
        }
    }

    private CrontabSnapshot? PollForStableSnapshot(bool isFirstScan)
    {
        if (pendingSnapshot is null && acceptedSnapshot?.IsCurrent(File.Path) == true)
            return null;
        if (CrontabSnapshot.Capture(File.Path) is not { } now)
            return null;

        // Compare by content, so that a file rewritten unchanged every second still counts as stable.
        if (pendingSnapshot is null || !pendingSnapshot.Content.AsSpan().SequenceEqual(now.Content))
            pendingSince = clock.GetTimestamp();
        pendingSnapshot = now;
        var wait = now.LooksPartiallyWritten ? PartialFileDebounceDelay : DebounceDelay;
        var modifiedTicks = (now.TargetStatus?.ModifiedUnixNanoseconds ?? 0) / TimeSpan.NanosecondsPerTick;
        var age = clock.GetUtcNow() - DateTimeOffset.UnixEpoch.AddTicks(modifiedTicks);
        if (clock.GetElapsedTime(pendingSince) < wait && !(isFirstScan && age.Duration() >= wait))
            return null;
        pendingSnapshot = null;
        return now;
    }

    private void ApplySnapshot(CrontabSnapshot snapshot)
    {
        uidByAccount.Clear();
        AreLinesKnown = false;
        AddedLines = [];
        Hints = [];
        DifferencesFromCron = [];
        // Deleting a file removes its jobs, but a missing directory does not. That is more likely a lost mount or a
        // failed deployment.
        isDirectoryMissing =
            snapshot.EntryStatus is null && PersistedState.Lines.Count > 0 && !Directory.Exists(Folder);
        if (isDirectoryMissing)
        {
            Lines = [];
            const string remedy = "restore it, or create it empty to remove the jobs";
            problems = [$"{File.Path}: the file does not run: {Folder} does not exist; {remedy}"];
            return;
        }

        if (snapshot.EntryStatus is null || (snapshot.TargetStatus is { IsDirectory: true } && !File.IsStandalone))
        {
            Lines = [];
            PersistedState = WatchedFileState.None;
            problems = File.IsStandalone ? [$"{File.Path}: the file does not exist"] : [];
            AreLinesKnown = true;
            return;
        }

        if (File is { IsStandalone: false, OwnerAccount: { } account })
        {
            lastUid = LookUpUid(account) ?? lastUid;
            if (lastUid is not { } uid)
            {
                // Do not report files named tmp.*, which Debian's crontab command leaves behind.
                var isTemporary = account.StartsWith("tmp.", StringComparison.Ordinal);
                problems = isTemporary
                    ? []
                    : [$"{File.Path}: the file does not run: its user does not exist, or the lookup failed"];
                return;
            }

            File = File with { IsOwnedByRoot = machine.CountsAsRoot(uid) };
        }

        if (snapshot.WhyNotRunnable(File, lastUid, IsReadByCronDaemon, machine) is { } refusal)
        {
            Lines = [];
            problems = [$"{File.Path}: the file does not run: {refusal}"];
            return;
        }

        var reading = CrontabReader.ReadWatched(snapshot.Content, File, PersistedState, user =>
            LookUpUid(user) is not null
        );
        AddedLines = [.. reading.Lines.ExceptBy(Lines.Select(line => line.Job.Name), line => line.Job.Name)];
        Lines = reading.Lines;
        PersistedState = reading.NextFileState;
        AreLinesKnown = !(reading.IsFileIgnored && uidByAccount.ContainsValue(null));
        problems = [.. reading.Notes.OrderByDescending(note => note.Severity).Take(MaxProblems).Select(FormatNote)];
        Hints = [.. reading.Hints.Take(MaxProblems).Select(FormatNote)];
        DifferencesFromCron = reading.DifferencesFromCron.Select(FormatNote);
        if (reading.IsFileIgnored)
            problems[0] += ". As under cron, no line of this file runs until its errors are fixed";
        if (reading.Notes.Length > MaxProblems)
            problems.Add($"{File.Path}: {reading.Notes.Length - MaxProblems} more problems are not listed");
    }

    private string FormatNote(CrontabNote note) => $"{File.Path}:{note.LineNumber}: {note.Message}";

    private uint? LookUpUid(string account)
    {
        if (uidByAccount.TryGetValue(account, out var uid))
            return uid;
        uid = uidByAccount[account] = machine.FindUid(account);
        lastAccountLookupAt = clock.GetTimestamp();
        return uid;
    }

    private bool HasDirectoryAppeared() => isDirectoryMissing && pendingSnapshot is null && Directory.Exists(Folder);

    private bool HasAccountAppeared()
    {
        if (!uidByAccount.ContainsValue(null) || clock.GetElapsedTime(lastAccountLookupAt) < AccountLookupRetryInterval)
            return false;
        var hasAppeared = uidByAccount.Any(lookup => lookup.Value is null && machine.FindUid(lookup.Key) is not null);
        lastAccountLookupAt = clock.GetTimestamp();
        return hasAppeared;
    }
}
