using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Akka.Event;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Executor.Starts;

/// <summary>
/// Records in a file which attempts this process has started, so that its successor knows after a crash. Each line is
/// written before the attempt starts, without fsync, so it survives a process crash but not a machine crash. A lock
/// file excludes a second process of the same node.
/// </summary>
internal sealed class StartLedger : IDisposable
{
    /// <summary>The file is compacted when it has this many lines and most are settled.</summary>
    private const int CompactAfter = 50_000;

    private readonly Lock gate = new();
    private readonly string? path;
    private readonly Incarnation self;
    private readonly string boot;
    private readonly ILoggingAdapter log;
    private readonly Func<string, Stream> append;
    private readonly FallbackFolder? fallback;
    private readonly StartWriter pending = new();

    // Written to the file but not yet indexed, which is deferred until all due attempts have started.
    private readonly List<DueStart> unindexedStarts = [];
    private readonly StartFile contents;
    private FileStream? ownership;
    private Stream? file;
    private int lines;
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
        this.self = self;
        this.boot = boot;
        this.log = log;
        this.append = append;
        this.fallback = fallback;
        contents = new StartFile(boot);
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

    /// <summary>
    /// Earlier processes of this node. Any of their attempts that is not in <see cref="Unsettled"/> was either settled
    /// or never started.
    /// </summary>
    public ImmutableArray<Incarnation> Predecessors { get; private set; } = [];

    /// <summary>The attempts that earlier processes started and that are not acknowledged.</summary>
    public ImmutableArray<StartedAttempt> Unsettled { get; private set; } = [];

    /// <summary>False if the file can be neither written nor removed. No attempt may start then, because the next
    /// process would conclude that it never started.</summary>
    public bool MayStart { get; private set; } = true;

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

    /// <summary>
    /// Records attempts that are about to start. Returns false if they must not. See <see cref="MayStart"/>.
    /// </summary>
    public bool TryRecordStarts(IReadOnlyList<DueStart> due)
    {
        lock (gate)
        {
            if (file is null)
                return MayStart;
            DateTimeOffset? lastWrittenTime = null;
            foreach (var (attempt, at) in due)
            {
                if (lastWrittenTime != at)
                    pending.WriteStartTime(at);
                lastWrittenTime = at;
                pending.WriteStart(attempt.Id, attempt.Trigger, attempt.Revision, attempt.History);
            }

            unindexedStarts.AddRange(due);
            lines += due.Count;
            Write();
            return MayStart;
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
            pending.WriteProcessId(id, process);
            lines++;
            Write();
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
            pending.WriteResult(id, result);
            lines++;
        }
    }

    /// <summary>
    /// Marks a result as acknowledged by the scheduler and the history. Buffered until the next write.
    /// </summary>
    public void RecordSettled(AttemptId id)
    {
        lock (gate)
        {
            if (file is null || !UnsettledAttempts.Remove(id))
                return;
            pending.WriteSettled(id);
            lines++;
        }
    }

    public void Flush()
    {
        lock (gate)
        {
            Write();
            if (file is not null && lines > CompactAfter && lines > 8 * UnsettledAttempts.Count)
                Rewrite();
            if (isDiskFileOutdated)
                RemoveOutdated();
        }
    }

    public void Dispose()
    {
        lock (gate)
        {
            Write();
            file?.Dispose();
            file = null;
            ownership?.Dispose();
        }
    }

    private void Open(string at)
    {
        try
        {
            PrivateFile.CreateFolder(Path.GetDirectoryName(Path.GetFullPath(at))!);
            ownership = FallbackFolder.TakeLock(at + ".lock");
            LoadPrevious(Read(fallback?.GetLatestPath(at) ?? at));
            ReplaceFile();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            ownership?.Dispose();
            throw new StartLedgerException(
                $"Cannot open the start ledger '{at}': "
                    + $"{e.Message} Check that no node with the same name and dcron.data-dir is already running, and that this user can write there.",
                e
            );
        }
    }

    private StartFile Read(string at)
    {
        if (!File.Exists(at))
            return new StartFile(boot);
        try
        {
            using var from = File.OpenRead(at);
            return StartFile.Read(from, boot);
        }
        catch (FormatException e)
        {
            log.Error(
                "The start ledger '{0}' is corrupt ({1}). Creating a new one; "
                    + "the attempts that this node's previous process started are unknown.",
                at,
                e.Message
            );
            return new StartFile(boot);
        }
    }

    private void LoadPrevious(StartFile before)
    {
        Predecessors = [.. before.Processes.Where(p => p != self)];
        Unsettled = [.. before.UnsettledAttempts.Values];
        contents.Processes.AddRange(before.Processes.Where(p => p != self));
        contents.Processes.Add(self);
        foreach (var (id, attempt) in before.UnsettledAttempts)
            contents.UnsettledAttempts[id] = attempt;
    }

    private void Write()
    {
        if (file is null || pending.Written.IsEmpty)
            return;
        try
        {
            file.Write(pending.Written);
            pending.Clear();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            if (fallback is null)
                AbandonFile(e);
            else
                Rewrite();
        }
    }

    private void Rewrite()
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
            WriteTo(path!);
        else
            isDiskFileOutdated = fallback.Write(path!, WriteTo) is not null;
    }

    // The outdated file would hide later starts from a process that cannot find the fallback copy, as in a new
    // container.
    private void RemoveOutdated()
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
    private void WriteTo(string target)
    {
        pending.Clear();
        foreach (var process in contents.Processes)
            pending.WriteProcessHeader(process, boot);
        foreach (var attempt in UnsettledAttempts.Values)
        {
            pending.WriteStartTime(attempt.StartedAt);
            pending.WriteStart(attempt.Id, attempt.Trigger, attempt.Revision, attempt.Retention);
            if (attempt.Process is { } process)
                pending.WriteProcessId(attempt.Id, process);
            if (attempt.Result is { } result)
                pending.WriteResult(attempt.Id, result);
        }

        using (var draft = PrivateFile.Create(target + ".new"))
            draft.Write(pending.Written);
        file?.Dispose();
        File.Move(target + ".new", target, overwrite: true);
        file = append(target);
        pending.Clear();
        lines = 0;
    }

    // Unbuffered, so that every write reaches the operating system and survives a process crash.
    private static FileStream OpenForAppend(string to) =>
        new(to, FileMode.Append, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);

    // A file with a missing start would claim that the attempt never ran. Without a file, the next process treats it as
    // unknown.
    private void AbandonFile(Exception cause)
    {
        pending.Clear();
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
            MayStart = false;
            log.Error(
                e,
                "Cannot write or remove the start ledger '{0}': {1} This node will start no more attempts; "
                    + "fix the disk and restart the node.",
                path,
                e.Message
            );
        }

        file = null;
    }
}
