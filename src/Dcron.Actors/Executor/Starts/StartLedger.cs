using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Akka.Event;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Executor.Starts;

/// <summary>Records in a file which attempts this process has started, so that its successor knows after a crash. Each line is written before the attempt starts, without fsync, so it survives a process crash but not a machine crash. A lock file excludes a second process of the same node.</summary>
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
    private readonly List<DueStart> fresh = [];
    private readonly StartFile held;
    private FileStream? ownership;
    private Stream? file;
    private int lines;
    private bool isDiskFileOutdated;

    private StartLedger(string? path, Incarnation self, string boot, ILoggingAdapter log, Func<string, Stream> append, FallbackFolder? fallback) =>
        (this.path, this.self, this.boot, this.log, this.append, this.fallback, held) = (path, self, boot, log, append, fallback, new StartFile(boot));

    /// <summary>Reads the entries of earlier processes and opens the file for appending.</summary>
    /// <param name="path">Null to keep no file, so that attempts are in doubt after a crash.</param>
    /// <param name="boot">The current <see cref="BootId"/>.</param>
    /// <param name="append">Opens the file for appending, or null for the default.</param>
    /// <param name="fallback">Holds the file while its disk is failing.</param>
    /// <exception cref="StartsUnusableException">The file cannot be written, or another process has locked it.</exception>
    public static StartLedger Open(
        string? path, Incarnation self, string boot, ILoggingAdapter log, Func<string, Stream>? append = null, FallbackFolder? fallback = null)
    {
        var ledger = new StartLedger(path, self, boot, log, append ?? Append, fallback);
        if (path is not null) ledger.Open(path);
        return ledger;
    }

    /// <summary>Earlier processes of this node. Any of their attempts that is not in <see cref="Unsettled"/> was either settled or never started.</summary>
    public ImmutableArray<Incarnation> Predecessors { get; private set; } = [];

    /// <summary>The attempts that earlier processes started and that are not acknowledged.</summary>
    public ImmutableArray<StartedAttempt> Unsettled { get; private set; } = [];

    /// <summary>False if the file can be neither written nor removed. Nothing may start then, because the next process would conclude that it never did.</summary>
    public bool MayStart { get; private set; } = true;

    private Dictionary<AttemptId, StartedAttempt> Live
    {
        get
        {
            foreach (var (attempt, at) in fresh) held.Live[attempt.Id] = StartedAttempt.Of(attempt, at);
            fresh.Clear();
            return held.Live;
        }
    }

    /// <summary>Records attempts that are about to start. Returns false if they must not. See <see cref="MayStart"/>.</summary>
    public bool Starting(IReadOnlyList<DueStart> due)
    {
        lock (gate)
        {
            if (file is null) return MayStart;
            DateTimeOffset? said = null;
            foreach (var (attempt, at) in due)
            {
                if (said != at) pending.Time(at);
                said = at;
                pending.Start(attempt.Id, attempt.Trigger, attempt.Revision, attempt.History);
            }

            fresh.AddRange(due);
            lines += due.Count;
            Write();
            return MayStart;
        }
    }

    /// <summary>Records an attempt's process. Thread-safe.</summary>
    public void Began(AttemptId id, int pid)
    {
        if (ProcessIdentity.Of(pid) is not { } process) return;
        lock (gate)
        {
            if (file is null) return;
            if (Live.TryGetValue(id, out var attempt)) Live[id] = attempt with { Process = process };
            pending.Work(id, process);
            lines++;
            Write();
        }
    }

    /// <summary>Buffers a result until the next <see cref="Flush"/>, which precedes any report.</summary>
    public void Ended(AttemptId id, AttemptResult result)
    {
        lock (gate)
        {
            if (file is null) return;
            ref var attempt = ref CollectionsMarshal.GetValueRefOrNullRef(Live, id);
            if (!Unsafe.IsNullRef(ref attempt)) attempt = attempt with { Result = result };
            pending.End(id, result);
            lines++;
        }
    }

    /// <summary>Marks a result as acknowledged by the scheduler and the history. Buffered until the next write.</summary>
    public void Settled(AttemptId id)
    {
        lock (gate)
        {
            if (file is null || !Live.Remove(id)) return;
            pending.Settled(id);
            lines++;
        }
    }

    public void Flush()
    {
        lock (gate)
        {
            Write();
            if (file is not null && lines > CompactAfter && lines > 8 * Live.Count) Rewrite();
            if (isDiskFileOutdated) RemoveOutdated();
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
            TakeOver(Read(fallback?.Latest(at) ?? at));
            PutInPlace();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            ownership?.Dispose();
            throw new StartsUnusableException(
                $"Cannot open the start ledger '{at}': "
                    + $"{e.Message} Check that no node with the same name and dcron.data-dir is already running, and that this user can write there.", e);
        }
    }

    private StartFile Read(string at)
    {
        if (!File.Exists(at)) return new StartFile(boot);
        try
        {
            using var from = File.OpenRead(at);
            return StartFile.Read(from, boot);
        }
        catch (FormatException e)
        {
            log.Error("The start ledger '{0}' is corrupt ({1}). Creating a new one; "
                + "the attempts that this node's previous process started are unknown.", at, e.Message);
            return new StartFile(boot);
        }
    }

    private void TakeOver(StartFile before)
    {
        Predecessors = [.. before.Processes.Where(p => p != self)];
        Unsettled = [.. before.Live.Values];
        held.Processes.AddRange(before.Processes.Where(p => p != self));
        held.Processes.Add(self);
        foreach (var (id, attempt) in before.Live) held.Live[id] = attempt;
    }

    private void Write()
    {
        if (file is null || pending.Written.IsEmpty) return;
        try
        {
            file.Write(pending.Written);
            pending.Clear();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            if (fallback is null) GiveUp(e);
            else Rewrite();
        }
    }

    private void Rewrite()
    {
        try
        {
            PutInPlace();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            GiveUp(e);
        }
    }

    private void PutInPlace()
    {
        if (fallback is null) WriteTo(path!);
        else isDiskFileOutdated = fallback.Write(path!, WriteTo) is not null;
    }

    // The outdated file would hide later starts from a process that cannot find the fallback copy, as in a new container.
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

    // Writes only unsettled attempts, to a temporary file that is then renamed, so that a crash leaves one complete version.
    private void WriteTo(string target)
    {
        pending.Clear();
        foreach (var process in held.Processes) pending.Process(process, boot);
        foreach (var attempt in Live.Values)
        {
            pending.Time(attempt.StartedAt);
            pending.Start(attempt.Id, attempt.Trigger, attempt.Revision, attempt.Keep);
            if (attempt.Process is { } process) pending.Work(attempt.Id, process);
            if (attempt.Result is { } result) pending.End(attempt.Id, result);
        }

        using (var draft = PrivateFile.Create(target + ".new")) draft.Write(pending.Written);
        file?.Dispose();
        File.Move(target + ".new", target, overwrite: true);
        file = append(target);
        pending.Clear();
        lines = 0;
    }

    // Unbuffered, so that every write reaches the operating system and survives a process crash.
    private static FileStream Append(string to) => new(to, FileMode.Append, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);

    // A file with a missing start would claim that the attempt never ran. Without a file, the next process treats it as unknown.
    private void GiveUp(Exception cause)
    {
        pending.Clear();
        try
        {
            file?.Dispose();
            File.Delete(path!);
            log.Error(cause, "Cannot write the start ledger '{0}': {1} It was removed and jobs continue to run; "
                + "if this process crashes, attempts that it may have started are recorded as lost.", path, cause.Message);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            MayStart = false;
            log.Error(e, "Cannot write or remove the start ledger '{0}': {1} This node will start no more attempts; "
                + "fix the disk and restart the node.", path, e.Message);
        }

        file = null;
    }
}
