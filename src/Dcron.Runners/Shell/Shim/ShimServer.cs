using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Dcron.Runners.Limits;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Shim.Proto;

namespace Dcron.Runners.Shell.Shim;

/// <summary>
/// The parent process of a node's commands, which holds their pipes, output and results in memory. Only the node
/// process that started it can start commands. Later node processes are served one at a time, each after the previous
/// connection has been read to its end.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed class ShimServer(TimeProvider clock, IBootClock bootClock)
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    // A node detaches just before it terminates its shim, but the shim may notice the detach only after the signal.
    private static readonly TimeSpan DetachWindow = TimeSpan.FromSeconds(10);

    private readonly Lock gate = new();
    private readonly Dictionary<ulong, HeldCommand> held = [];
    private readonly HashSet<HeldCommand> running = [];
    private readonly HashSet<Task> openOutputs = [];
    private readonly ConcurrentDictionary<string, Cgroups> cgroups = [];
    private Init init = new();
    private ShimSocket? address;
    private Socket? listener;
    private ShimChannel? node;
    private ITimer? tick;
    private bool isTicking;
    private bool isConfirmed;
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
        init = given;
        if (init.HasScope)
            LeaveScopeRoot();
        Serve(owner, Listen(), isOwner: true);
        while (HoldsCommands())
        {
            if (Accept() is { } successor)
                Serve(ShimChannel.FromSocket(successor), "", isOwner: false);
        }

        listener?.Dispose();
        if (File.Exists(address?.Path))
            address.Remove();
        // A daemon that a command left behind would die of SIGPIPE without a reader.
        Task closed;
        lock (gate)
            closed = Task.WhenAll(openOutputs);
        while (!isTerminated && !closed.Wait(PollInterval)) { }
    }

    // A cgroup with processes cannot have child cgroups, and a reload may enable limits at any time.
    private void LeaveScopeRoot()
    {
        try
        {
            cgroups[""] = Cgroups.Open(Cgroups.FindCurrent(), []);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            // Without cgroup v2 the node uses rlimits.
        }
    }

    /// <returns>Why a later node process cannot attach. Empty if it can, or if adoption is off.</returns>
    private string Listen()
    {
        if (init.SocketFolder.Length == 0)
            return "";
        try
        {
            address = new ShimSocket(
                init.SocketFolder,
                ProcessIdentity.Find(Environment.ProcessId) ?? throw new IOException("/proc is not mounted")
            );
            listener = address.Listen();
            return "";
        }
        catch (Exception fault)
            when (fault is IOException or UnauthorizedAccessException or SocketException or ArgumentException)
        {
            return fault.Message;
        }
    }

    private Socket? Accept()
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

    private bool HoldsCommands()
    {
        var mayBeAdopted = !isTerminated && listener is not null && File.Exists(address!.Path);
        lock (gate)
        {
            if (!isTerminated)
                return (mayBeAdopted ? held.Count : running.Count) > 0;
            foreach (var command in running.ToList())
                command.Stop.Request(Outcome.Lost, CutOff.FormatReason(init.Node));
            return running.Count > 0;
        }
    }

    private void Serve(ShimChannel channel, string whyNoSocket, bool isOwner)
    {
        lock (gate)
        {
            // Attaching does not reset the fence deadlines, because a restarted node may crash repeatedly without ever
            // reaching a scheduler.
            node = channel;
            isConfirmed = isOwner;
            foreach (var command in held.Values.Where(command => command.IsAdoptable))
                command.SendFullState(channel);
            channel.Send(
                new Frame
                {
                    Welcome = new() { Owner = init.Owner, WhyNoSocket = whyNoSocket },
                }
            );
        }

        while (channel.Receive() is { } frame)
        {
            lock (gate)
                HandleFrame(frame, channel);
        }

        lock (gate)
        {
            node = null;
            isConfirmed = false;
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
                Start(frame.Start);
                break;
            case Frame.KindOneofCase.Stop:
                held.GetValueOrDefault(frame.Stop.Key)?.Stop.Request((Outcome)frame.Stop.Outcome, frame.Stop.Reason);
                break;
            case Frame.KindOneofCase.Kill:
                held.GetValueOrDefault(frame.Kill)?.Stop.Kill();
                break;
            case Frame.KindOneofCase.Confirm:
                isConfirmed = true;
                lastHeartbeatAt = frame.Confirm;
                break;
            case Frame.KindOneofCase.Forget:
                foreach (var key in frame.Forget.Keys)
                    held.Remove(key);
                break;
            case Frame.KindOneofCase.Ping:
                if (isConfirmed)
                    lastHeartbeatAt = frame.Ping;
                from.Send(new Frame { Pong = true });
                break;
        }
    }

    private void Start(Start start)
    {
        var command = new HeldCommand(start, clock);
        held.Add(command.Key, command);
        running.Add(command);
        tick ??= clock.CreateTimer(_ => Tick(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        if (!isTicking)
            ScheduleTick();
        // This process may have been frozen since the start request was sent, and the scheduler may have abandoned the
        // attempt.
        command.EnforceFence(lastHeartbeatAt, bootClock.Milliseconds, init.Node);
        // Starting a process blocks its thread, indefinitely on a hung file system.
        _ = Task.Run(() => RunCommandAsync(command, start));
    }

    private async Task RunCommandAsync(HeldCommand command, Start start)
    {
        try
        {
            Finish(command, await command.RunAsync(start, GetCgroups));
        }
        catch (Exception fault)
        {
            // Without a result the node would wait forever.
            Finish(command, command.CreateFallbackResult(fault));
        }
    }

    private void ScheduleTick() =>
        isTicking = running.Count > 0 && tick!.Change(TickInterval, Timeout.InfiniteTimeSpan);

    private Cgroups GetCgroups(string folder) =>
        cgroups.GetOrAdd(folder, static its => Cgroups.FromOpenedFolder(its.Length > 0 ? its : Cgroups.FindCurrent()));

    private void Finish(HeldCommand command, Ended result)
    {
        lock (gate)
        {
            command.Result = result;
            running.Remove(command);
            if (!command.IsAdoptable)
                held.Remove(command.Key);
            if (node is not null)
                command.Report(node);
            if (command.OutputClosed.IsCompleted)
                return;
            openOutputs.RemoveWhere(closed => closed.IsCompleted);
            openOutputs.Add(command.OutputClosed);
        }
    }

    private void Tick()
    {
        var now = bootClock.Milliseconds;
        lock (gate)
        {
            // Check the backlog once per tick. Otherwise one verbose command would keep all later ones from reporting.
            var listening = node is { HasBacklog: false } ? node : null;
            foreach (var command in running.ToList())
            {
                command.EnforceTimeout();
                if (!isConfirmed)
                    command.EnforceFence(lastHeartbeatAt, now, init.Node);
                if (command.Result is null && listening is not null)
                    command.Report(listening);
            }

            ScheduleTick();
        }
    }
}
