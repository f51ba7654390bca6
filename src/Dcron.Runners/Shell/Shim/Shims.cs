using System.Diagnostics.CodeAnalysis;
using Dcron.Runners.Attempts;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Shim.Proto;

namespace Dcron.Runners.Shell.Shim;

/// <summary>The shims of one executor process: its own, which starts all its commands, and its predecessors' until
/// their results are acknowledged. A shim is never upgraded or reconfigured, because each executor process starts a new
/// one. Thread-safe.</summary>
public sealed class Shims
{
    // How long a crash is reported. A dead shim is replaced immediately, so a crash loop would otherwise look healthy.
    private static readonly TimeSpan CrashReportDuration = TimeSpan.FromHours(1);

    private readonly Lock gate = new();
    private readonly ShimOptions options;
    private readonly TimeProvider clock;
    private readonly IBootClock bootClock;
    private readonly Action<string> logWarning;
    private readonly List<ShimConnection> previousShims = [];
    private readonly Dictionary<AttemptId, ShimCommand> unacknowledgedCommands = [];
    private readonly List<ShimCommand> acknowledgedCommands = [];
    private readonly ITimer pingTimer;
    private List<ShimCommand> adoptedCommands = [];
    private Task<ShimConnection>? currentShim;
    private volatile string? startupProblem;
    private volatile ShimCrash? lastCrash;
    private bool isDetached;

    public Shims(ShimOptions options, TimeProvider clock, IBootClock bootClock, Action<string> warn)
    {
        this.options = options;
        this.clock = clock;
        this.bootClock = bootClock;
        logWarning = warn;
        pingTimer = clock.CreateTickTimer(() =>
            GetConnections().ForEach(shim => shim.Ping(bootClock.ElapsedMilliseconds))
        );
    }

    /// <summary>The number of running commands that the node's next process could adopt.</summary>
    public int AdoptableCommandCount
    {
        get
        {
            lock (gate)
                return unacknowledgedCommands.Values.Count(command => !command.HasEnded);
        }
    }

    /// <inheritdoc cref="Dcron.Core.Executor.PulseRequest.ShimProblem"/>
    public string? Problem => startupProblem ?? RecentCrash;

    private string? RecentCrash =>
        lastCrash is { } death && clock.GetElapsedTime(death.Timestamp) < CrashReportDuration
            ? death.Description
            : null;

    /// <summary>The pid of the shim that starts new commands, or null if none is running.</summary>
    public int? CurrentShimPid =>
        Volatile.Read(ref currentShim) is { IsCompletedSuccessfully: true, Result: { IsDead: false } shim }
            ? shim.Pid
            : null;

    /// <inheritdoc cref="ShimOptions.ShimCommandLine"/>
    internal ImmutableArray<string> ShimCommandLine => options.ShimCommandLine;

    /// <summary>Whether the attempt is running and the node's next process could adopt it.</summary>
    public bool IsAdoptable(AttemptId id)
    {
        lock (gate)
            return unacknowledgedCommands.TryGetValue(id, out var command) && !command.HasEnded;
    }

    /// <summary>Stops the commands of a node that will not return. The node process must already have
    /// detached.</summary>
    public static void TerminateAll(string socketFolder)
    {
        foreach (var socket in ShimSocket.FindAll(socketFolder))
        {
            using var connected = socket.Connect();
            if (connected is not null && socket.ShimProcess.IsAlive)
                _ = LibC.kill(socket.ShimProcess.Pid, LibC.SigTerm);
        }
    }

    /// <summary>Lets shims that will not be adopted exit once their commands end. Their results are dropped.</summary>
    /// <returns>The number of those shims that are still running.</returns>
    public static int ReleaseAll(string socketFolder)
    {
        var sockets = ShimSocket.FindAll(socketFolder);
        foreach (var socket in sockets)
            File.Delete(socket.Path);
        return sockets.Count(socket => socket.ShimProcess.IsAlive);
    }

    /// <summary>Attaches to the shims of earlier processes and starts a new one. The caller must hold the lock of the
    /// node's start ledger.</summary>
    public async Task OpenAsync()
    {
        string?[] folders = [options.SocketFolder, options.FallbackSocketFolder?.FindExistingPath()];
        var attached = await Task.WhenAll(folders.OfType<string>().SelectMany(ShimSocket.FindAll).Select(AttachAsync));
        lock (gate)
        {
            previousShims.AddRange(attached.OfType<ShimConnection>());
            foreach (var command in previousShims.SelectMany(shim => shim.InheritedCommands))
                unacknowledgedCommands[command.Id] = command;
            adoptedCommands = [.. unacknowledgedCommands.Values];
        }

        // A shim that will be unable to listen starts now, so that its problem is reported before a command needs it.
        var socketFolder = options.IsAdoptionEnabled ? options.SocketFolder : null;
        if (!options.StartsOnDemand || (socketFolder is not null && !FallbackFolder.IsWritable(socketFolder)))
            TryGetOrStartShim(out _);
    }

    /// <summary>Returns the running and ended commands of earlier processes. Later calls return an empty
    /// list.</summary>
    public IReadOnlyList<ShimCommand> TakeAdoptedCommands() => Interlocked.Exchange(ref adoptedCommands, []);

    /// <summary>Reports that the scheduler has confirmed the adoption, so the shims need not fence the
    /// commands.</summary>
    public void ConfirmAdoption() =>
        GetConnections().ForEach(shim => shim.Send(new Frame { Confirm = bootClock.ElapsedMilliseconds }));

    /// <summary>Marks a result as acknowledged by the scheduler and the history.
    /// <see cref="ReleaseAcknowledgedResults"/> then notifies its shim.</summary>
    public void MarkResultAcknowledged(AttemptId id)
    {
        lock (gate)
        {
            if (unacknowledgedCommands.Count > 0 && unacknowledgedCommands.Remove(id, out var command))
                acknowledgedCommands.Add(command);
        }
    }

    /// <summary>Lets the shims drop acknowledged results, and detaches from earlier shims that hold nothing
    /// else.</summary>
    public void ReleaseAcknowledgedResults()
    {
        lock (gate)
        {
            foreach (var ofShim in acknowledgedCommands.GroupBy(command => command.Shim))
                ofShim.Key.Send(new Frame { Forget = new() { Keys = { ofShim.Select(command => command.Key) } } });
            acknowledgedCommands.Clear();
            bool HasResults(ShimConnection shim) => unacknowledgedCommands.Values.Any(command => command.Shim == shim);
            foreach (var done in previousShims.FindAll(shim => !shim.IsBusy && !HasResults(shim)))
            {
                previousShims.Remove(done);
                _ = done.Detach();
            }
        }
    }

    /// <summary>Disconnects from all shims and leaves their commands running. No further requests or results are
    /// exchanged. Completes when the channels are flushed.</summary>
    public Task DetachAsync()
    {
        ReleaseAcknowledgedResults();
        pingTimer.Dispose();
        lock (gate)
            isDetached = true;
        _ = currentShim?.ContinueWith(
            started => started.IsCompletedSuccessfully ? started.Result.Detach() : Task.CompletedTask,
            TaskScheduler.Default
        );
        return Task.WhenAll(GetConnections().ConvertAll(shim => shim.Detach()));
    }

    /// <exception cref="CannotStartException"/>
    internal async Task<RunEnd> RunAsync(Command command, Run run, CancellationToken stop)
    {
        if (!TryGetOrStartShim(out var starting))
            return new RunEnd(Outcome.Lost, null, CutOff.FormatReason(run.NodeName));
        var responding = GetResponsiveShimAsync(starting);
        await ((Task)responding).WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (stop.IsCancellationRequested)
            return RunEnd.Failed("stopped before it was started");
        if (await responding is not { } shim)
            return await RunAsync(command, run, stop);
        var start = command.ToProto(shim.HasSystemdScope);
        AddAttemptDetails(start, run, shim.SupportsAdoption);
        ShimCommand? started;
        lock (gate)
        {
            started = shim.StartCommand(start, run);
            if (started is not null && shim.SupportsAdoption && run.AdoptionInfo is not null)
                unacknowledgedCommands[started.Id] = started;
        }

        return await (started?.WaitForResultAsync(run, stop) ?? RunAsync(command, run, stop));
    }

    /// <summary>Returns null if the shim is dead or frozen. A frozen shim gets no start requests, because they could
    /// not be revoked.</summary>
    private async Task<ShimConnection?> GetResponsiveShimAsync(Task<ShimConnection> starting)
    {
        var shim = await starting;
        if (await shim.IsResponsiveAsync(bootClock.ElapsedMilliseconds))
            return shim;
        lock (gate)
        {
            if (currentShim != starting || isDetached || shim.IsDead)
                return null;
            // The shim may only be slow, so keep it and give its commands more time.
            previousShims.Add(shim);
            currentShim = null;
        }

        logWarning(
            $"The shim (process {shim.Pid}) does not respond. New commands start in a new shim. Unless it recovers, it is killed with its commands."
        );
        return null;
    }

    private void AddAttemptDetails(Start start, Run run, bool isAdoptable)
    {
        start.Stamp = bootClock.ElapsedMilliseconds;
        start.Held = new Held { OutputLimit = run.Output.Capacity };
        if (run.Attempt.Timeout is { } timeout)
            start.Timeout = timeout.ToWholeMilliseconds();
        if (run.AdoptionInfo is not { } handover)
            return;
        if (handover.MaxNodeDowntime is { } grace)
            start.Fence = grace.ToWholeMilliseconds();
        if (!isAdoptable)
            return;
        start.Held.Attempt = run.Attempt.Id.ToString();
        start.Held.StartedAt = handover.StartedAt.ToUnixTimeMilliseconds();
        start.Held.Context = UnsafeByteOperations.UnsafeWrap(handover.EncodedAttempt);
    }

    /// <summary>Starts a shim if there is none. Returns false if the node has detached.</summary>
    private bool TryGetOrStartShim([NotNullWhen(true)] out Task<ShimConnection>? shim)
    {
        lock (gate)
        {
            shim = currentShim;
            if (isDetached)
                return false;
            if (shim is null or { IsFaulted: true } or { IsCompletedSuccessfully: true, Result.IsDead: true })
                shim = currentShim = Task.Run(StartShimAsync);
            return true;
        }
    }

    private async Task<ShimConnection> StartShimAsync()
    {
        try
        {
            var launcher = new ShimLauncher(options, clock, logWarning, RecordCrash);
            var shim = await launcher.StartAsync();
            startupProblem = launcher.AdoptionProblem;
            return shim;
        }
        catch (CannotStartException fault)
        {
            logWarning(
                startupProblem =
                    $"Cannot start the shim, so commands fail on this node: {fault.Message}. Check the installation, and restart the node."
            );
            throw new CannotStartException($"node {options.NodeName} cannot start its shim: {fault.Message}", fault);
        }
    }

    private void RecordCrash(string cause) =>
        lastCrash = new ShimCrash(
            clock.GetTimestamp(),
            $"The shim died at {Instants.Format(clock.GetUtcNow())} ({cause}), and any commands in it were lost. "
                + "Check the node's log, and the kernel's log for an out-of-memory kill."
        );

    private async Task<ShimConnection?> AttachAsync(ShimSocket socket)
    {
        try
        {
            if (socket.Connect() is not { } connected)
                return null;
            var shim = new ShimConnection(ShimChannel.FromSocket(connected), KillShim, options.NodeName, clock)
            {
                Pid = socket.ShimProcess.Pid,
                SupportsAdoption = true,
            };
            if (await shim.OpenAsync(options.AttachTimeout) is not null)
                return shim;
            if (shim.IsDead)
                return null;
            logWarning(
                $"The shim of an earlier process (process {socket.ShimProcess.Pid}) does not respond. Killing it; its commands are lost."
            );
            await shim.Detach();
            KillShim();
            socket.Remove();
        }
        catch (Exception fault)
            when (fault is IOException or UnauthorizedAccessException or SocketException or ArgumentException)
        {
            logWarning($"Cannot attach to the shim at {socket.Path}: {fault.Message}. Its commands are lost.");
        }

        return null;

        void KillShim()
        {
            if (socket.ShimProcess.IsAlive)
                _ = LibC.kill(socket.ShimProcess.Pid, LibC.SigKill);
        }
    }

    private List<ShimConnection> GetConnections()
    {
        lock (gate)
            return currentShim is { IsCompletedSuccessfully: true }
                ? [.. previousShims, currentShim.Result]
                : [.. previousShims];
    }

    private sealed record ShimCrash(long Timestamp, string Description);
}
