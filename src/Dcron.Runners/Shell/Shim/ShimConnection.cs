using Dcron.Core.Nodes;
using Dcron.Runners.Attempts;
using Dcron.Runners.Output;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Shim.Proto;

namespace Dcron.Runners.Shell.Shim;

/// <summary>A node's connection to one shim and its commands. If the shim dies, this kills the commands, which would
/// otherwise run unsupervised.</summary>
internal sealed class ShimConnection(ShimChannel channel, Action killShim, string nodeName, TimeProvider clock)
{
    /// <summary>Unanswered pings after which a shim is considered frozen. It is a count and not a timeout, because the
    /// whole machine may have been paused.</summary>
    public const int MaxUnansweredPings = 60;

    /// <summary>Unanswered pings after which new commands go to another shim.</summary>
    public const int MaxUnansweredPingsForNewCommands = 3;

    /// <summary>A shim that sent a frame this recently is not pinged before a start, to save a round trip.</summary>
    private static readonly TimeSpan PingSkipWindow = TimeSpan.FromMilliseconds(100);

    private readonly Lock gate = new();
    private readonly Dictionary<ulong, ShimCommand> runningCommands = [];
    private readonly List<ShimCommand> inheritedCommands = [];
    private readonly TaskCompletionSource<Welcome?> handshakeCompletion = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private ulong lastCommandKey;
    private TaskCompletionSource<bool>? pendingPing;
    private long lastFrameAt;
    private int unansweredPings;
    private bool isDetached,
        isDead;

    public required int Pid { get; init; }

    public bool HasSystemdScope { get; init; }

    /// <summary>Whether the node's next process can attach to the shim, which then keeps each result until the node
    /// releases it.</summary>
    public bool SupportsAdoption { get; set; }

    public Incarnation OwnerIncarnation { get; private set; }

    /// <summary>The commands that the shim had when this node attached.</summary>
    public IReadOnlyList<ShimCommand> InheritedCommands => inheritedCommands;

    public bool IsDead
    {
        get
        {
            lock (gate)
                return isDead;
        }
    }

    /// <summary>Whether a command started by this node is running or a ping is unanswered, so that the shim must stay
    /// monitored.</summary>
    public bool IsBusy
    {
        get
        {
            lock (gate)
                return (lastCommandKey > 0 && runningCommands.Count > 0) || pendingPing is not null;
        }
    }

    /// <summary>Returns null if the shim has exited or did not respond in time.</summary>
    public async Task<Welcome?> OpenAsync(TimeSpan timeout)
    {
        new Thread(RunReader) { IsBackground = true, Name = "shim reader" }.UnsafeStart();
        await handshakeCompletion.Task.WaitWithPauseTolerantTimeoutAsync(timeout, clock);
        handshakeCompletion.TrySetResult(null);
        return await handshakeCompletion.Task;
    }

    /// <summary>Returns false if the shim is frozen or dead, or the node has detached.</summary>
    public Task<bool> IsResponsiveAsync(long stamp)
    {
        lock (gate)
        {
            if (isDead || isDetached)
                return Task.FromResult(false);
            if (pendingPing is not null)
                return pendingPing.Task;
            if (clock.GetElapsedTime(lastFrameAt) < PingSkipWindow)
                return Task.FromResult(true);
            pendingPing = new(TaskCreationOptions.RunContinuationsAsynchronously);
            if (unansweredPings > MaxUnansweredPingsForNewCommands)
                pendingPing.SetResult(false);
            channel.Send(new Frame { Ping = stamp });
            return pendingPing.Task;
        }
    }

    /// <summary>Returns null, and starts nothing, if the shim has died or the node has detached.</summary>
    public ShimCommand? StartCommand(Start start, Run run)
    {
        lock (gate)
        {
            if (isDead || isDetached)
                return null;
            start.Held.Key = ++lastCommandKey;
            var command = new ShimCommand(this, run.Attempt.Id, start.Held, run.Output)
            {
                OnProcessStarted = run.OnProcessStarted,
            };
            runningCommands[lastCommandKey] = command;
            channel.Send(new Frame { Start = start });
            return command;
        }
    }

    public void Send(Frame frame) => channel.Send(frame);

    /// <summary>Call this every second. Pings also serve as the heartbeat that resets the shim's
    /// <see cref="FencingDeadlines"/> deadlines.</summary>
    public void Ping(long stamp)
    {
        int count;
        lock (gate)
        {
            if ((runningCommands.Count == 0 && pendingPing is null) || isDetached)
                return;
            count = ++unansweredPings;
            if (count > MaxUnansweredPingsForNewCommands)
                pendingPing?.TrySetResult(false);
        }

        if (count > MaxUnansweredPings)
            killShim();
        else
            channel.Send(new Frame { Ping = stamp });
    }

    /// <summary>Disconnects and leaves the commands running. Completes when all frames are written.</summary>
    public Task Detach()
    {
        lock (gate)
        {
            isDetached = true;
            CompletePing(false);
        }

        channel.Close();
        return channel.FlushCompleted;
    }

    private void RunReader()
    {
        while (channel.Receive() is { } frame)
        {
            lock (gate)
            {
                unansweredPings = 0;
                lastFrameAt = clock.GetTimestamp();
                CompletePing(true);
                if (!isDetached)
                    HandleFrame(frame);
            }
        }

        channel.Close();
        List<ShimCommand> abandoned;
        lock (gate)
        {
            isDead = true;
            CompletePing(false);
            abandoned = isDetached ? [] : [.. runningCommands.Values];
            if (!isDetached)
                runningCommands.Clear();
        }

        handshakeCompletion.TrySetResult(null);
        if (abandoned.Count == 0)
            return;
        // The shim may still be alive if it only sent invalid data. It must not start anything else.
        killShim();
        KillAbandonedCommands(abandoned);
    }

    private void CompletePing(bool responds)
    {
        pendingPing?.TrySetResult(responds);
        pendingPing = null;
    }

    private void HandleFrame(Frame frame)
    {
        switch (frame.KindCase)
        {
            case Frame.KindOneofCase.Held when AttemptId.TryParse(frame.Held.Attempt, out var id):
                var inherited = new ShimCommand(this, id, frame.Held, new OutputBuffer(frame.Held.OutputLimit));
                runningCommands[frame.Held.Key] = inherited;
                inheritedCommands.Add(inherited);
                break;
            case Frame.KindOneofCase.Welcome:
                OwnerIncarnation = new Incarnation(frame.Welcome.Owner);
                SupportsAdoption &= frame.Welcome.WhyNoSocket.Length == 0;
                handshakeCompletion.TrySetResult(frame.Welcome);
                break;
            case Frame.KindOneofCase.Began when runningCommands.TryGetValue(frame.Began.Key, out var started):
                started.SetStarted(new(frame.Began.Pid, frame.Began.Started));
                break;
            case Frame.KindOneofCase.Output when runningCommands.TryGetValue(frame.Output.Key, out var writer):
                writer.Output.AppendReplicatedChunk(frame.Output.Offset, frame.Output.Bytes.Span);
                break;
            case Frame.KindOneofCase.Ended when runningCommands.Remove(frame.Ended.Key, out var command):
                command.SetResult(frame.Ended.ToRunEnd(), frame.Ended.ToUsage());
                break;
        }
    }

    private void KillAbandonedCommands(List<ShimCommand> abandoned)
    {
        var unreported = new UnrecordedProcessFinder();
        foreach (var command in abandoned)
        {
            var reason = $"killed because the shim of node {nodeName} ended while it ran";
            try
            {
                if ((command.Process ?? unreported.Find(command.Id)) is not { } process)
                    reason =
                        $"the shim of node {nodeName} ended before it confirmed the start; the command may not have run";
                else if (Session.HasLiveLeaderOrMembers(process, Unix.Current))
                    Session.Signal(process.Pid, LibC.SigKill, Unix.Current);
            }
            catch (IOException fault)
            {
                reason =
                    $"the shim of node {nodeName} ended while it ran, and its processes could not be found: {fault.Message}";
            }

            command.SetResult(new RunEnd(Outcome.Lost, null, reason) { OutputFileResults = [] }, null);
        }
    }
}
