using System.Runtime.Serialization;
using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;
using Dcron.Core.Jobs;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Crontabs;

/// <summary>The local planner's files. A failing disk never stops the lines, because one of them may be the cleanup that frees it. Thread-safe.</summary>
internal sealed class LocalStore : IDisposable
{
    private readonly Lock gate = new();
    private readonly FileStream ownership;
    private readonly LocalOutbox outbox;
    private LocalState? state;
    private string? problem;

    /// <exception cref="IOException">Another process of this node is running, or the directory cannot be created.</exception>
    public LocalStore(string folder, Action<string> warn)
    {
        StateFile = Path.Combine(folder, "state");
        PrivateFile.CreateFolder(folder);
        ownership = Own(folder);
        outbox = new LocalOutbox(Path.Combine(folder, "outbox"), warn);
        if (File.Exists(StateFile) && Try(() => state = LocalFiles.DecodeState(File.ReadAllBytes(StateFile))) is { } cause)
            warn($"Cannot read {StateFile}, so crontab lines begin anew, and are not paused until this node reaches the scheduler: {cause}");
    }

    public string StateFile { get; }

    /// <summary>Null: there is none, or it was unreadable.</summary>
    public LocalState? State
    {
        get { lock (gate) return state; }
    }

    /// <exception cref="IOException">Another process of this node is running.</exception>
    public static FileStream Own(string folder) => new(Path.Combine(folder, "lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);

    /// <summary>Runs a file operation. Returns why it failed; null: it succeeded.</summary>
    public static string? Try(Action operation)
    {
        try
        {
            operation();
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SerializationException or FormatException or ArgumentException)
        {
            return e.Message;
        }
    }

    /// <summary>Results are written first: after a crash they may then be reported twice, but never lost.</summary>
    /// <param name="next">Null: unchanged.</param>
    public Committed Commit(LocalState? next, IEnumerable<LocalResults> results, long recordedThrough, bool readsHead)
    {
        lock (gate)
        {
            outbox.RemoveThrough(recordedThrough);
            foreach (var part in results) outbox.Add(part);
            if ((next ?? (problem is null ? null : state)) is { } unsaved) Save(state = unsaved);
            return new Committed(readsHead ? outbox.ReadHead() : null, problem);
        }
    }

    public void Dispose() => ownership.Dispose();

    // An outdated file would let the next process repeat a due time. Without one, it begins at its own start.
    private void Save(LocalState next)
    {
        problem = null;
        if (Try(() => PrivateFile.Write(StateFile, LocalFiles.Encode(next))) is not { } cause) return;
        Try(() => File.Delete(StateFile));
        problem = $"Cannot write {StateFile}. Lines still run, but a restart would lose pauses and unreported results. Free or repair the disk: {cause}";
    }
}

/// <param name="Problem">Why the state is not on disk; null: it is.</param>
internal sealed record Committed(OutboxHead? Head, string? Problem);
