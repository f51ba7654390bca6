using Dcron.Runners.Limits;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Shim.Proto;

namespace Dcron.Runners.Shell.Shim;

/// <summary>The parent process of a node's commands, which holds their pipes, output and results in memory. A node
/// process starts commands only in its own shim. Later node processes are served one at a time, each after the
/// previous connection has been read to its end.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class ShimServer(TimeProvider clock, IBootClock bootClock)
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    // A termination signal still counts if the node detaches within this time. A node detaches just before it sends the
    // signal, but the shim may notice the two in the opposite order.
    private static readonly TimeSpan DetachWindow = TimeSpan.FromSeconds(10);

    private readonly Lock gate = new();
    private readonly Dictionary<ulong, SupervisedCommand> commandsByKey = [];
    private readonly HashSet<SupervisedCommand> runningCommands = [];
    private readonly HashSet<Task> outputClosedTasks = [];
    private readonly ConcurrentDictionary<string, Cgroups> cgroupsByFolder = [];
    private Init initMessage = new();
    private ShimSocket? socketFile;
    private Socket? listener;
    private ShimChannel? nodeChannel;
    private ITimer? tickTimer;
    private bool isTickScheduled;
    private bool isNodeConfirmedByScheduler;
    private long lastHeartbeatAt = long.MinValue;
    private long terminatedAt;
    private volatile bool isTerminated;

    /// <summary>Stops the commands, unless a node stays attached and therefore remains in control of them.</summary>
    public void Terminate()
    {
        lock (gate)
        {
            terminatedAt = clock.GetTimestamp();
            isTerminated = true;
        }
    }

    /// <summary>Returns when no node needs this shim and no process writes to its pipes.</summary>
    public void Run(Init given, ShimChannel owner)
    {
        initMessage = given;
        if (initMessage.HasScope)
            MoveOutOfScopeRootCgroup();
        ServeNodeConnection(owner, Listen(), isOwner: true);
        while (ShouldKeepServing())
        {
            if (AcceptNodeConnection() is { } successor)
                ServeNodeConnection(ShimChannel.FromSocket(successor), "", isOwner: false);
        }

        listener?.Dispose();
        if (File.Exists(socketFile?.Path))
            socketFile.Remove();
        // Keep reading until all output pipes are closed. Otherwise a daemon that a command left behind would die of
        // SIGPIPE.
        Task closed;
        lock (gate)
            closed = Task.WhenAll(outputClosedTasks);
        while (!isTerminated && !closed.Wait(PollInterval)) { }
    }

    // Moves this process into a child cgroup of its scope. A cgroup with processes cannot have per-attempt child
    // cgroups, and a reload may enable limits at any time.
    private void MoveOutOfScopeRootCgroup()
    {
        try
        {
            cgroupsByFolder[""] = Cgroups.Open(Cgroups.FindCurrentFolder(), []);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            // Without cgroup v2 the node uses rlimits.
        }
    }

    /// <returns>Why a later node process cannot attach. Empty if it can, or if adoption is off.</returns>
    private string Listen()
    {
        if (initMessage.SocketFolder.Length == 0)
            return "";
        try
        {
            var self = ProcessIdentity.Find(Environment.ProcessId) ?? throw new IOException("/proc is not mounted");
            socketFile = new ShimSocket(initMessage.SocketFolder, self);
            listener = socketFile.Listen();
            return "";
        }
        catch (Exception fault)
            when (fault is IOException or UnauthorizedAccessException or SocketException or ArgumentException)
        {
            return fault.Message;
        }
    }

    private Socket? AcceptNodeConnection()
    {
        if (listener is null)
        {
            Task.Delay(TickInterval, TimeProvider.System).Wait();
            return null;
        }

        try
        {
            if (!listener.Poll(PollInterval, SelectMode.SelectRead))
                return null;
            var successor = listener.Accept();
            if (ShimSocket.IsSameUser(successor))
                return successor;
            successor.Dispose();
        }
        catch (SocketException)
        {
            // The peer disconnected, or this process is temporarily out of descriptors.
            Task.Delay(TickInterval, TimeProvider.System).Wait();
        }

        return null;
    }

    private bool ShouldKeepServing()
    {
        var mayBeAdopted = !isTerminated && listener is not null && File.Exists(socketFile!.Path);
        lock (gate)
        {
            if (!isTerminated)
                return (mayBeAdopted ? commandsByKey.Count : runningCommands.Count) > 0;
            foreach (var command in runningCommands.ToList())
                command.StopControl.RequestStop(Outcome.Lost, CutOff.FormatReason(initMessage.Node));
            return runningCommands.Count > 0;
        }
    }

    private void ServeNodeConnection(ShimChannel channel, string whyNoSocket, bool isOwner)
    {
        lock (gate)
        {
            // Attaching does not reset the fence deadlines, because a restarted node may crash repeatedly without ever
            // reaching a scheduler.
            nodeChannel = channel;
            isNodeConfirmedByScheduler = isOwner;
            foreach (var command in commandsByKey.Values.Where(command => command.IsAdoptable))
                command.SendFullState(channel);
            var welcome = new Welcome { Owner = initMessage.Owner, WhyNoSocket = whyNoSocket };
            channel.Send(new Frame { Welcome = welcome });
        }

        while (channel.Receive() is { } frame)
        {
            lock (gate)
                HandleFrame(frame, channel);
        }

        lock (gate)
        {
            nodeChannel = null;
            isNodeConfirmedByScheduler = false;
            if (clock.GetElapsedTime(terminatedAt) > DetachWindow)
                isTerminated = false;
        }

        channel.Close();
    }

    private void HandleFrame(Frame frame, ShimChannel from)
    {
        switch (frame.KindCase)
        {
            case Frame.KindOneofCase.Start:
                StartCommand(frame.Start);
                break;
            case Frame.KindOneofCase.Stop when commandsByKey.TryGetValue(frame.Stop.Key, out var command):
                command.StopControl.RequestStop((Outcome)frame.Stop.Outcome, frame.Stop.Reason);
                break;
            case Frame.KindOneofCase.Kill:
                commandsByKey.GetValueOrDefault(frame.Kill)?.StopControl.Kill();
                break;
            case Frame.KindOneofCase.Confirm:
                isNodeConfirmedByScheduler = true;
                lastHeartbeatAt = frame.Confirm;
                break;
            case Frame.KindOneofCase.Forget:
                foreach (var key in frame.Forget.Keys)
                    commandsByKey.Remove(key);
                break;
            case Frame.KindOneofCase.Ping:
                if (isNodeConfirmedByScheduler)
                    lastHeartbeatAt = frame.Ping;
                from.Send(new Frame { Pong = true });
                break;
        }
    }

    private void StartCommand(Start start)
    {
        var command = new SupervisedCommand(start, clock);
        commandsByKey.Add(command.Key, command);
        runningCommands.Add(command);
        var never = Timeout.InfiniteTimeSpan;
        tickTimer ??= clock.CreateTimer(_ => EnforceDeadlinesAndSendUpdates(), null, never, never);
        if (!isTickScheduled)
            ScheduleTick();
        // Check the fence deadlines before starting. This process may have been frozen since the start request was
        // sent, and the scheduler may have abandoned the attempt.
        command.EnforceFencingDeadlines(lastHeartbeatAt, bootClock.ElapsedMilliseconds, initMessage.Node);
        // Starting a process blocks its thread, indefinitely on a hung file system.
        _ = Task.Run(() => RunCommandAsync(command, start));
    }

    private async Task RunCommandAsync(SupervisedCommand command, Start start)
    {
        try
        {
            CompleteCommand(command, await command.RunAsync(start, GetCgroups));
        }
        catch (Exception fault)
        {
            // Without a result the node would wait forever.
            CompleteCommand(command, command.CreateFallbackResult(fault));
        }
    }

    private void ScheduleTick() =>
        isTickScheduled = runningCommands.Count > 0 && tickTimer!.Change(TickInterval, Timeout.InfiniteTimeSpan);

    private Cgroups GetCgroups(string folder) =>
        cgroupsByFolder.GetOrAdd(folder, static its =>
            Cgroups.FromOpenedFolder(its.Length > 0 ? its : Cgroups.FindCurrentFolder())
        );

    private void CompleteCommand(SupervisedCommand command, Ended result)
    {
        lock (gate)
        {
            command.Result = result;
            runningCommands.Remove(command);
            if (!command.IsAdoptable)
                commandsByKey.Remove(command.Key);
            if (nodeChannel is not null)
                command.SendUpdates(nodeChannel);
            if (command.OutputClosed.IsCompleted)
                return;
            outputClosedTasks.RemoveWhere(closed => closed.IsCompleted);
            outputClosedTasks.Add(command.OutputClosed);
        }
    }

    private void EnforceDeadlinesAndSendUpdates()
    {
        var now = bootClock.ElapsedMilliseconds;
        lock (gate)
        {
            // Check the backlog once per tick and not once per command. Otherwise one verbose command would keep all
            // later commands from reporting.
            var listening = nodeChannel is { HasBacklog: false } ? nodeChannel : null;
            foreach (var command in runningCommands.ToList())
            {
                command.EnforceTimeout();
                if (!isNodeConfirmedByScheduler)
                    command.EnforceFencingDeadlines(lastHeartbeatAt, now, initMessage.Node);
                if (command.Result is null && listening is not null)
                    command.SendUpdates(listening);
            }

            ScheduleTick();
        }
    }
}
