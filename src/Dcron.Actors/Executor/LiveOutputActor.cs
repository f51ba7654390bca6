using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Executor;

/// <summary>Serves the output of this node's running attempts. It is a child of the executor, with its own mailbox.
/// Readers pull one part at a time, so a slow one blocks nothing and sees a gap instead. It retains only buffers that
/// are being read, briefly beyond their attempt's end. After a crash, readers retry.</summary>
internal sealed class LiveOutputActor : UntypedActor
{
    public const string Name = ClusterPeers.LiveOutputName;

    /// <summary>After this time, a reader gets a response even if it is empty.</summary>
    public static readonly TimeSpan LongPollTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Must stay well below the remoting frame size.</summary>
    private const int MaxPartBytes = 64 * 1024;

    // Polling coalesces small writes, because each response is a message.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ReaderIdleTimeout = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<AttemptId, OutputBuffer> runningOutputs;
    private readonly TimeProvider clock;
    private readonly WakeTimer timer;
    private readonly Dictionary<AttemptId, (OutputBuffer Output, DateTimeOffset AskedAt)> retainedBuffers = [];
    private readonly List<Reader> waitingReaders = [];
    private TimeSpan? pendingWait;

    /// <param name="running">The output buffers of the running attempts.</param>
    public LiveOutputActor(ConcurrentDictionary<AttemptId, OutputBuffer> running, TimeProvider clock)
    {
        runningOutputs = running;
        this.clock = clock;
        timer = new WakeTimer(clock, Self);
    }

    protected override void PostStop() => timer.Dispose();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case AskOutput m:
                HandleRequest(m);
                break;
            case Wake:
                PollWaitingReaders();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void HandleRequest(AskOutput asked)
    {
        var now = clock.GetUtcNow();
        var isRunning = runningOutputs.TryGetValue(asked.Attempt, out var output);
        if (isRunning)
            retainedBuffers[asked.Attempt] = (output!, now);
        // An ended attempt's buffer serves only readers that have already started. New readers use the history, where
        // the output may have been deleted.
        var answer = isRunning || asked.Offset > 0 ? ReadOutputPart(asked) : OutputRead.AttemptNotOnNode;
        if (asked.Wait && answer is { Here: true, Ended: false, Part: null })
            waitingReaders.Add(new Reader(asked, Sender, now + LongPollTimeout));
        else
            Sender.Tell(answer);
        SetTimer(now);
    }

    private void PollWaitingReaders()
    {
        var now = clock.GetUtcNow();
        pendingWait = null;
        waitingReaders.RemoveAll(reader =>
        {
            var answer = ReadOutputPart(reader.Request);
            if (answer is { Here: true, Ended: false, Part: null } && now < reader.Deadline)
                return false;
            reader.ReplyTo.Tell(answer);
            return true;
        });
        foreach (var (attempt, (_, askedAt)) in retainedBuffers)
            if (now - askedAt >= ReaderIdleTimeout)
                retainedBuffers.Remove(attempt);
        SetTimer(now);
    }

    private OutputRead ReadOutputPart(AskOutput asked)
    {
        if (!retainedBuffers.TryGetValue(asked.Attempt, out var known))
            return OutputRead.AttemptNotOnNode;
        // Check before reading, because nothing is written after the attempt ends.
        var ended = !runningOutputs.ContainsKey(asked.Attempt);
        var part = known.Output.Read(asked.Offset, MaxPartBytes, ended);
        var written = known.Output.BytesWritten;
        return new OutputRead(Here: true, ended && (part is null || part.Next >= written), written, part);
    }

    // A request never postpones the pending wake-up. Otherwise one busy reader would starve the waiting ones, and keep
    // the buffers of ended attempts forever.
    private void SetTimer(DateTimeOffset now)
    {
        if (waitingReaders.Count == 0 && retainedBuffers.Count == 0)
            return;
        var wait = waitingReaders.Count > 0 ? PollInterval : ReaderIdleTimeout;
        if (pendingWait <= wait)
            return;
        pendingWait = wait;
        timer.WakeAt(now + wait);
    }

    private sealed record Reader(AskOutput Request, IActorRef ReplyTo, DateTimeOffset Deadline);
}
