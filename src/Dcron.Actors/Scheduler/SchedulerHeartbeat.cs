using Dcron.Actors.ClusterState;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Stores;
using Dcron.Actors.Watchdog;

namespace Dcron.Actors.Scheduler;

/// <summary>Sends the scheduler's heartbeat; one child actor per term. Every second it pings the scheduler and each
/// partition, and reports the unresponsive ones to the watchdogs. A heartbeat therefore shows that the scheduler works,
/// not only that its process is alive.</summary>
internal sealed class SchedulerHeartbeat : UntypedActor
{
    private readonly long term;
    private readonly string node;
    private readonly IReadOnlyList<IActorRef> pingTargets;
    private readonly Func<IReadOnlyList<ICanTell>> getWatchdogs;
    private readonly TimeProvider clock;
    private readonly ITimer heartbeatTimer;
    private readonly StoreMemory storeMemory = StoreMemory.For(Context.System);
    private readonly long[] lastAnsweredPingByTarget;
    private readonly ExpectedDue?[] nextDueTimeByTarget;
    private long lastPingNumber;

    /// <param name="partitions">In order of their index.</param>
    public SchedulerHeartbeat(
        long term,
        string node,
        IActorRef scheduler,
        IReadOnlyList<IActorRef> partitions,
        Func<IReadOnlyList<ICanTell>> watchdogs,
        TimeProvider clock
    )
    {
        this.term = term;
        this.node = node;
        getWatchdogs = watchdogs;
        this.clock = clock;
        pingTargets = [.. partitions, scheduler];
        lastAnsweredPingByTarget = new long[pingTargets.Count];
        nextDueTimeByTarget = new ExpectedDue?[pingTargets.Count];
        var self = Self;
        self.Tell(Beat.Instance, ActorRefs.NoSender);
        heartbeatTimer = clock.CreateTickTimer(() => self.Tell(Beat.Instance, ActorRefs.NoSender));
    }

    public static SchedulerFeature Feature { get; } = new("beats", term =>
        {
            Func<IReadOnlyList<ICanTell>> watchdogs = new ClusterPeers(term.System).GetWatchdogs;
            return Props.Create(() =>
                new SchedulerHeartbeat(
                    term.Number,
                    term.Settings.NodeName,
                    term.Scheduler,
                    term.Partitions,
                    watchdogs,
                    term.Clock
                )
            );
        });

    protected override void PostStop() => heartbeatTimer.Dispose();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Beat:
                SendHeartbeatAndPings();
                break;
            case StoreWitness m:
                storeMemory.Guard?.VerifyWitness(m);
                break;
            case HeartbeatPong m:
                var lastAnswered = lastAnsweredPingByTarget[m.TargetIndex];
                lastAnsweredPingByTarget[m.TargetIndex] = Math.Max(lastAnswered, m.PingNumber);
                nextDueTimeByTarget[m.TargetIndex] = m.NextDueTime;
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void SendHeartbeatAndPings()
    {
        var silent = Enumerable
            .Range(0, pingTargets.Count)
            .Where(i => lastPingNumber - lastAnsweredPingByTarget[i] > WatchdogActor.HeartbeatTimeout.TotalSeconds)
            .Select(GetTargetName);
        var dueTimes = nextDueTimeByTarget.OfType<ExpectedDue>();
        var beat = new SchedulerBeat(term, node, clock.Now(), [.. silent], [.. dueTimes])
        {
            Witness = storeMemory.Guard is { AllowsPlanning: true } ? storeMemory.Witness : null,
        };
        // Send no heartbeat if the scheduler itself is stuck, or the watchdogs would consider it healthy.
        if (!beat.Silent.Contains(GetTargetName(pingTargets.Count - 1)))
            foreach (var watchdog in getWatchdogs())
                watchdog.Tell(beat, Self);
        lastPingNumber++;
        for (var i = 0; i < pingTargets.Count; i++)
            pingTargets[i].Tell(new HeartbeatPing(i, lastPingNumber));
    }

    private string GetTargetName(int index) => index == pingTargets.Count - 1 ? "scheduler" : $"partition {index}";

    private sealed class Beat : INotInfluenceReceiveTimeout
    {
        public static readonly Beat Instance = new();
    }
}

/// <summary>The scheduler or a partition answers with <see cref="HeartbeatPong"/> only if it processes messages and its
/// journal accepts writes.</summary>
internal sealed record HeartbeatPing(int TargetIndex, long PingNumber);

/// <param name="NextDueTime">Null unless the partition has a due time soon.</param>
internal sealed record HeartbeatPong(int TargetIndex, long PingNumber, ExpectedDue? NextDueTime);
