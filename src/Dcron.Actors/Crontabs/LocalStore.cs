using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;

namespace Dcron.Actors.Crontabs;

/// <summary>The local planner's files. A failing disk never stops the lines, because one of them may be the cleanup
/// that frees it. The state then passes to the next process through the <see cref="FallbackFolder"/>.
/// Thread-safe.</summary>
internal sealed class LocalStore : IDisposable
{
    private const string OutboxFolderName = "outbox";
    private const string StateFileName = "state";
    private const string OutdatedSuffix = ".outdated";

    /// <summary>A container has 64 MiB of shared memory by default.</summary>
    private const long MaxFallbackOutboxBytes = 16L * 1024 * 1024;

    private readonly Lock gate = new();
    private readonly FileStream lockFile;
    private readonly FallbackFolder fallbackFolder;
    private readonly Action<string> logWarning;
    private readonly LocalOutbox outbox;
    private LocalState? state;
    private string? lastSaveError;

    /// <exception cref="IOException">Another process of this node is running, or the directory cannot be
    /// created.</exception>
    public LocalStore(string folder, FallbackFolder fallback, Action<string> warn)
    {
        StateFile = Path.Combine(folder, StateFileName);
        this.fallbackFolder = fallback;
        logWarning = warn;
        PrivateFile.CreateFolder(folder);
        lockFile = AcquireLock(folder);
        outbox = new LocalOutbox(Path.Combine(folder, OutboxFolderName), warn);
        if (fallback.FindExistingPath() is { } kept)
            new LocalOutbox(Path.Combine(kept, OutboxFolderName), warn).MoveTo(outbox);
        var file = fallback.GetLatestPath(StateFile) is var latest && File.Exists(latest) ? latest : OutdatedStateFile;
        if (
            File.Exists(file)
            && TryFileOperation(() => state = LocalFileSerializer.DecodeState(File.ReadAllBytes(file))) is { } cause
        )
            warn(
                $"Cannot read {file}, so crontab lines begin anew, and are not paused until this node reaches the scheduler: {cause}"
            );
        // Mark the state as outdated if a newer fallback copy may have been lost, as in a new container. That is the
        // case if the file was renamed as outdated, or if the disk is read-only, so that the last process could not
        // rename it.
        if (state is not null && (file == OutdatedStateFile || (file == StateFile && !lockFile.CanWrite)))
            state = state with { Boot = LocalState.OutdatedBootId };
    }

    public string StateFile { get; }

    /// <summary>Null if there is no saved state or it was unreadable.</summary>
    public LocalState? State
    {
        get
        {
            lock (gate)
                return state;
        }
    }

    public bool HasResults
    {
        get
        {
            lock (gate)
                return !outbox.IsEmpty;
        }
    }

    private string OutdatedStateFile => StateFile + OutdatedSuffix;

    /// <exception cref="IOException">Another process of this node is running.</exception>
    public static FileStream AcquireLock(string folder) => FallbackFolder.AcquireLock(GetLockPath(folder));

    public static string GetLockPath(string folder) => Path.Combine(folder, "lock");

    /// <summary>Tells the next process that lines may have run since the state was saved. It is a rename, so it needs
    /// no free space.</summary>
    public static void MarkOutdated(string folder)
    {
        var file = Path.Combine(folder, StateFileName);
        if (File.Exists(file))
            File.Move(file, file + OutdatedSuffix, overwrite: true);
    }

    /// <summary>Runs a file operation. Returns the error message, or null on success.</summary>
    public static string? TryFileOperation(Action operation)
    {
        try
        {
            operation();
            return null;
        }
        catch (Exception e)
            when (e
                    is IOException
                        or UnauthorizedAccessException
                        or SerializationException
                        or FormatException
                        or ArgumentException
            )
        {
            return e.Message;
        }
    }

    /// <summary>Results are written first: after a crash they may then be reported twice, but never lost.</summary>
    /// <param name="next">The new state, or null if it is unchanged.</param>
    public CommitResult Commit(
        LocalState? next,
        IEnumerable<LocalResults> results,
        long recordedThrough,
        bool readsHead
    )
    {
        lock (gate)
        {
            outbox.RemoveEntriesThrough(recordedThrough);
            foreach (var part in results)
                outbox.Add(part);
            if ((next ?? (lastSaveError is null ? null : state)) is { } unsaved)
                SaveState(state = unsaved);
            return new CommitResult(readsHead ? outbox.ReadOldestBatch() : null, lastSaveError);
        }
    }

    public void Dispose()
    {
        lock (gate)
        {
            if (outbox.HasUnwrittenEntries)
                TryFileOperation(() => outbox.MoveTo(OpenFallbackOutbox(), onlyUnwritten: true));
            lockFile.Dispose();
        }
    }

    private LocalOutbox OpenFallbackOutbox() =>
        new(Path.Combine(fallbackFolder.GetOrCreatePath(), OutboxFolderName), logWarning, MaxFallbackOutboxBytes);

    private void SaveState(LocalState next)
    {
        var bytes = LocalFileSerializer.Encode(next);
        var cause = (string?)null;
        var failure = TryFileOperation(() =>
            cause = fallbackFolder.WriteWithFallback(StateFile, path => PrivateFile.Write(path, bytes))
        );
        if ((failure ?? cause) is null)
        {
            lastSaveError = null;
            TryFileOperation(() => File.Delete(OutdatedStateFile));
            return;
        }

        // A process without the fallback copy would otherwise trust the state file and repeat a due time.
        if (TryFileOperation(() => MarkOutdated(Path.GetDirectoryName(StateFile)!)) is not null)
            TryFileOperation(() => File.Delete(StateFile));
        var effect =
            failure is null ? "Lines still run, but a reboot would lose new pauses and unreported results"
            : File.Exists(StateFile) ? "Lines may not start"
            : "Lines still run, but a restart would lose new pauses and unreported results";
        lastSaveError = $"Cannot write {StateFile}. {effect}. Free or repair the disk: {failure ?? cause}";
    }
}

internal sealed record CommitResult(OutboxHead? OutboxHead, string? SaveError);
