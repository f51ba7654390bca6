using Dcron.Actors.Settings;
using Dcron.Runners.Shell;
using Dcron.Runners.Shell.Windows;

namespace Dcron.Actors.Executor.Starts;

/// <summary>Watches commands that an earlier process of this node started and that cannot be adopted from a shim. Their
/// exit codes are unknowable, so it only polls until they end.</summary>
internal sealed class OrphanMonitor(OrphanPolicy policy, TimeProvider clock, Action<OrphanEnded> onOrphanEnded)
    : IDisposable
{
    public static readonly TimeSpan KillGracePeriod = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private readonly CancellationTokenSource terminateAllSource = new();
    private readonly Dictionary<AttemptId, CancellationTokenSource> stopSourcesByAttempt = [];
    private readonly UnrecordedProcessFinder unrecordedProcessFinder = new();

    public Unix Unix { get; init; } = Unix.Current;

    /// <summary>Terminates or awaits an orphan, by policy. Returns the result if it has already ended. Otherwise the
    /// result callback is invoked later, on any thread.</summary>
    public OrphanEnded? Watch(StartedAttempt attempt)
    {
        const string AlreadyEnded = "the node's process crashed while it ran, and it has ended since, how is not known";
        var process = attempt.Process ?? unrecordedProcessFinder.Find(attempt.Id);
        if (process is not { } alive || !IsAlive(alive, includeSession: policy != OrphanPolicy.Wait))
            return new OrphanEnded(attempt, AlreadyEnded);
        var stop = CancellationTokenSource.CreateLinkedTokenSource(terminateAllSource.Token);
        stopSourcesByAttempt.Add(attempt.Id, stop);
        if (policy != OrphanPolicy.Wait)
            stop.Cancel();
        _ = Task.Run(async () => onOrphanEnded(new OrphanEnded(attempt, await WaitForExitAsync(alive, stop.Token))));
        return null;
    }

    /// <summary>Does nothing unless the attempt is a watched orphan.</summary>
    public void Terminate(AttemptId id)
    {
        if (stopSourcesByAttempt.TryGetValue(id, out var stop))
            stop.Cancel();
    }

    public void TerminateAll() => terminateAllSource.Cancel();

    public void StopWatching(AttemptId id)
    {
        if (stopSourcesByAttempt.Remove(id, out var stop))
            stop.Dispose();
    }

    public void Dispose() => terminateAllSource.Cancel();

    private async Task<string> WaitForExitAsync(ProcessIdentity alive, CancellationToken stop)
    {
        using var look = new PeriodicTimer(PollInterval, clock);
        for (
            DateTimeOffset? terminatedAt = null;
            IsAlive(alive, stop.IsCancellationRequested);
            await look.WaitForNextTickAsync(CancellationToken.None)
        )
        {
            if (!stop.IsCancellationRequested)
                continue;
            if (terminatedAt is null)
                SendSignal(alive, LibC.SigTerm);
            terminatedAt ??= clock.Now();
            if (clock.Now() - terminatedAt >= KillGracePeriod)
                SendSignal(alive, LibC.SigKill);
        }

        // Kill any child processes that ignored SIGTERM. This is safe, because the process and session ids have not
        // been reused yet.
        if (stop.IsCancellationRequested)
            SendSignal(alive, LibC.SigKill);
        return stop.IsCancellationRequested
            ? "the node's process crashed while it ran, and what was left of it was ended"
            : "the node's process crashed while it ran, and it went on to its end, how is not known";
    }

    // A command counts as ended when its first process ends, even if background processes remain. During termination,
    // those processes count too, because the first process may have died of a broken pipe when the node crashed. The
    // process id is not reused while any of them remain.
    private bool IsAlive(ProcessIdentity process, bool includeSession) =>
        includeSession
            ? Session.HasLiveLeaderOrMembers(process, Unix)
            : ProcessIdentity.Find(process.Pid, Unix) == process;

    private void SendSignal(ProcessIdentity process, int signal)
    {
        if (OperatingSystem.IsWindows())
        {
            JobObject.KillOrphan(process);
            return;
        }

        // The process is a session leader, like every shell command.
        Session.Signal(process.Pid, signal, Unix);
        if (signal == LibC.SigTerm)
            Session.Signal(process.Pid, Unix.SigCont, Unix);
    }
}

/// <summary>A command that an earlier process left behind has ended.</summary>
internal sealed record OrphanEnded(StartedAttempt Attempt, string Reason);
