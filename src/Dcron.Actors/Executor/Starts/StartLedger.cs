namespace Dcron.Actors.Executor.Starts;

/// <summary>Records in a file which attempts this process has started, so that its successor knows after a crash. Each
/// line is written before the attempt starts, without fsync, so it survives a process crash but not a machine crash. A
/// lock file excludes a second process of the same node.</summary>
internal sealed class StartLedger : IDisposable
{
    /// <summary>The file is compacted when it has this many lines and most are settled.</summary>
    private const int CompactionThresholdLines = 50_000;

    private readonly Lock gate = new();
    private readonly string? path;
    private readonly Incarnation ownIncarnation;
    private readonly string bootId;
    private readonly ILoggingAdapter log;
    private readonly Func<string, Stream> openForAppend;
    private readonly FallbackFolder? fallback;
    private readonly StartLedgerWriter writeBuffer = new();

    // Written to the file but not yet indexed, which is deferred until all due attempts have started.
    private readonly List<DueAttemptStart> unindexedStarts = [];
    private readonly StartLedgerContents contents;
    private FileStream? lockFile;
    private Stream? file;
    private int appendedLineCount;
    private bool isDiskFileOutdated;

    private StartLedger(
        string? path,
        Incarnation self,
        string boot,
        ILoggingAdapter log,
        Func<string, Stream> append,
        FallbackFolder? fallback
    )
    {
        this.path = path;
        ownIncarnation = self;
        bootId = boot;
        this.log = log;
        openForAppend = append;
        this.fallback = fallback;
        contents = new StartLedgerContents(boot);
    }

    /// <summary>Reads the entries of earlier processes and opens the file for appending.</summary>
    /// <param name="path">Null to keep no file, so that attempts are in doubt after a crash.</param>
    /// <param name="boot">The current <see cref="BootId"/>.</param>
    /// <param name="append">Opens the file for appending, or null for the default.</param>
    /// <param name="fallback">Holds the file while its disk is failing.</param>
    /// <exception cref="StartLedgerException">The file cannot be written, or another process has locked it.</exception>
    public static StartLedger Open(
        string? path,
        Incarnation self,
        string boot,
        ILoggingAdapter log,
        Func<string, Stream>? append = null,
        FallbackFolder? fallback = null
    )
    {
        var ledger = new StartLedger(path, self, boot, log, append ?? OpenForAppend, fallback);
        if (path is not null)
            ledger.Open(path);
        return ledger;
    }

    public static string GetLockPath(string path) => path + ".lock";

    /// <summary>Earlier processes of this node. Any of their attempts that is not in
    /// <see cref="InheritedUnsettledAttempts"/> was either settled or never started.</summary>
    public ImmutableArray<Incarnation> Predecessors { get; private set; } = [];

    /// <summary>The attempts that earlier processes started and that are not acknowledged.</summary>
    public ImmutableArray<StartedAttempt> InheritedUnsettledAttempts { get; private set; } = [];

    /// <summary>False if the file can be neither written nor removed. No attempt may start then, because the next
    /// process would conclude that it never started.</summary>
    public bool MayStartAttempts { get; private set; } = true;

    private Dictionary<AttemptId, StartedAttempt> UnsettledAttempts
    {
        get
        {
            foreach (var (attempt, at) in unindexedStarts)
                contents.UnsettledAttempts[attempt.Id] = StartedAttempt.FromArmed(attempt, at);
            unindexedStarts.Clear();
            return contents.UnsettledAttempts;
        }
    }

    /// <summary>Records attempts that are about to start. Returns false if they must not. See
    /// <see cref="MayStartAttempts"/>.</summary>
    public bool TryRecordStarts(IReadOnlyList<DueAttemptStart> due)
    {
        lock (gate)
        {
            if (file is null)
                return MayStartAttempts;
            DateTimeOffset? lastWrittenTime = null;
            foreach (var (attempt, at) in due)
            {
                if (lastWrittenTime != at)
                    writeBuffer.WriteStartTime(at);
                lastWrittenTime = at;
                writeBuffer.WriteStart(attempt.Id, attempt.Trigger, attempt.Revision, attempt.History);
            }

            unindexedStarts.AddRange(due);
            appendedLineCount += due.Count;
            WriteBufferedLines();
            return MayStartAttempts;
        }
    }

    /// <summary>Records an attempt's process. Thread-safe.</summary>
    public void RecordProcess(AttemptId id, int pid)
    {
        if (ProcessIdentity.Find(pid) is not { } process)
            return;
        lock (gate)
        {
            if (file is null)
                return;
            if (UnsettledAttempts.TryGetValue(id, out var attempt))
                UnsettledAttempts[id] = attempt with { Process = process };
            writeBuffer.WriteProcessId(id, process);
            appendedLineCount++;
            WriteBufferedLines();
        }
    }

    /// <summary>Buffers a result until the next <see cref="Flush"/>, which precedes any report.</summary>
    public void RecordResult(AttemptId id, AttemptResult result)
    {
        lock (gate)
        {
            if (file is null)
                return;
            ref var attempt = ref CollectionsMarshal.GetValueRefOrNullRef(UnsettledAttempts, id);
            if (!Unsafe.IsNullRef(ref attempt))
                attempt = attempt with { Result = result };
            writeBuffer.WriteResult(id, result);
            appendedLineCount++;
        }
    }

    /// <summary>Marks a result as acknowledged by the scheduler and the history. Buffered until the next
    /// write.</summary>
    public void RecordResultAcknowledged(AttemptId id)
    {
        lock (gate)
        {
            if (file is null || !UnsettledAttempts.Remove(id))
                return;
            writeBuffer.WriteSettled(id);
            appendedLineCount++;
        }
    }

    public void Flush()
    {
        lock (gate)
        {
            WriteBufferedLines();
            var isLarge = file is not null && appendedLineCount > CompactionThresholdLines;
            if (isLarge && appendedLineCount > 8 * UnsettledAttempts.Count)
                RewriteOrAbandonFile();
            if (isDiskFileOutdated)
                DeleteOutdatedFile();
        }
    }

    public void Dispose()
    {
        lock (gate)
        {
            WriteBufferedLines();
            file?.Dispose();
            file = null;
            lockFile?.Dispose();
        }
    }

    private void Open(string at)
    {
        try
        {
            PrivateFile.CreateFolder(Path.GetDirectoryName(Path.GetFullPath(at))!);
            lockFile = FallbackFolder.AcquireLock(GetLockPath(at));
            LoadEarlierProcessEntries(Read(fallback?.GetLatestPath(at) ?? at));
            ReplaceFile();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            lockFile?.Dispose();
            throw new StartLedgerException(
                $"Cannot open the start ledger '{at}': "
                    + $"{e.Message} Check that no node with the same name and dcron.data-dir is already running, and that this user can write there.",
                e
            );
        }
    }

    private StartLedgerContents Read(string at)
    {
        if (!File.Exists(at))
            return new StartLedgerContents(bootId);
        try
        {
            using var from = File.OpenRead(at);
            return StartLedgerContents.Read(from, bootId);
        }
        catch (FormatException e)
        {
            const string Effect =
                "Creating a new one; the attempts that this node's previous process started are unknown.";
            log.Error("The start ledger '{0}' is corrupt ({1}). " + Effect, at, e.Message);
            return new StartLedgerContents(bootId);
        }
    }

    private void LoadEarlierProcessEntries(StartLedgerContents before)
    {
        Predecessors = [.. before.Processes.Where(p => p != ownIncarnation)];
        InheritedUnsettledAttempts = [.. before.UnsettledAttempts.Values];
        contents.Processes.AddRange(before.Processes.Where(p => p != ownIncarnation));
        contents.Processes.Add(ownIncarnation);
        foreach (var (id, attempt) in before.UnsettledAttempts)
            contents.UnsettledAttempts[id] = attempt;
    }

    private void WriteBufferedLines()
    {
        if (file is null || writeBuffer.WrittenBytes.IsEmpty)
            return;
        try
        {
            file.Write(writeBuffer.WrittenBytes);
            writeBuffer.Clear();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            if (fallback is null)
                AbandonFile(e);
            else
                RewriteOrAbandonFile();
        }
    }

    private void RewriteOrAbandonFile()
    {
        try
        {
            ReplaceFile();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            AbandonFile(e);
        }
    }

    private void ReplaceFile()
    {
        if (fallback is null)
            WriteCompactedFile(path!);
        else
            isDiskFileOutdated = fallback.WriteWithFallback(path!, WriteCompactedFile) is not null;
    }

    // Deletes the outdated ledger on the disk. A process that cannot find the fallback copy, as in a new container,
    // would otherwise trust that file and miss the later starts.
    private void DeleteOutdatedFile()
    {
        try
        {
            File.Delete(path!);
            isDiskFileOutdated = false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The disk is still read-only.
        }
    }

    // Writes only unsettled attempts, to a temporary file that is then renamed, so that a crash leaves one complete
    // version.
    private void WriteCompactedFile(string target)
    {
        writeBuffer.Clear();
        foreach (var process in contents.Processes)
            writeBuffer.WriteProcessHeader(process, bootId);
        foreach (var attempt in UnsettledAttempts.Values)
        {
            writeBuffer.WriteStartTime(attempt.StartedAt);
            writeBuffer.WriteStart(attempt.Id, attempt.Trigger, attempt.JobRevision, attempt.Retention);
            if (attempt.Process is { } process)
                writeBuffer.WriteProcessId(attempt.Id, process);
            if (attempt.Result is { } result)
                writeBuffer.WriteResult(attempt.Id, result);
        }

        using (var draft = PrivateFile.Create(target + ".new"))
            draft.Write(writeBuffer.WrittenBytes);
        file?.Dispose();
        File.Move(target + ".new", target, overwrite: true);
        file = openForAppend(target);
        writeBuffer.Clear();
        appendedLineCount = 0;
    }

    // Unbuffered, so that every write reaches the operating system and survives a process crash.
    private static FileStream OpenForAppend(string to) =>
        new(to, FileMode.Append, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);

    // Deletes the ledger after a failed write, because a ledger that lacks a start would claim that the attempt never
    // ran. Without the file, the next process treats the attempt as in doubt.
    private void AbandonFile(Exception cause)
    {
        writeBuffer.Clear();
        try
        {
            file?.Dispose();
            File.Delete(path!);
            log.Error(
                cause,
                "Cannot write the start ledger '{0}': {1} It was removed and jobs continue to run; "
                    + "if this process crashes, attempts that it may have started are recorded as lost.",
                path,
                cause.Message
            );
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            MayStartAttempts = false;
            const string Effect = "This node will start no more attempts; fix the disk and restart the node.";
            log.Error(e, "Cannot write or remove the start ledger '{0}': {1} " + Effect, path, e.Message);
        }

        file = null;
    }
}
