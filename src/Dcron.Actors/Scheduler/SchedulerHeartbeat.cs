using Akka.Actor;
using Dcron.Actors.ClusterState;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Watchdog;

namespace Dcron.Actors.Scheduler;

/// <summary>
/// Sends the scheduler's heartbeat; one child actor per term. Every second it pings the scheduler and each partition,
/// and reports the unresponsive ones to the watchdogs. A heartbeat therefore shows that the scheduler works, not only
/// that its process is alive.
/// </summary>
internal sealed class SchedulerHeartbeat : UntypedActor
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly long term;
    private readonly string node;
    private readonly IReadOnlyList<IActorRef> targets;
    private readonly Func<IReadOnlyList<ICanTell>> watchdogs;
    private readonly TimeProvider clock;
    private readonly ITimer everySecond;
    private readonly long[] lastAnswered;
    private readonly ExpectedDue?[] expected;
    private long number;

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
        this.watchdogs = watchdogs;
        this.clock = clock;
        targets = [.. partitions, scheduler];
        lastAnswered = new long[targets.Count];
        expected = new ExpectedDue?[targets.Count];
        var self = Self;
        everySecond = clock.CreateTimer(_ => self.Tell(Beat.Instance, ActorRefs.NoSender), null, TimeSpan.Zero, Second);
    }

    public static SchedulerFeature Feature { get; } = new("beats", term =>
        {
            Func<IReadOnlyList<ICanTell>> watchdogs = new ClusterPeers(term.System).Watchdogs;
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

    protected override void PostStop() => everySecond.Dispose();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Beat:
                SendBeat();
                break;
            case HeartbeatPong m:
                lastAnswered[m.Index] = Math.Max(lastAnswered[m.Index], m.Number);
                expected[m.Index] = m.Expected;
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void SendBeat()
    {
        var silent = Enumerable
            .Range(0, targets.Count)
            .Where(i => number - lastAnswered[i] > WatchdogActor.HeartbeatTimeout.TotalSeconds)
            .Select(NameOf);
        var beat = new SchedulerBeat(term, node, clock.Now(), [.. silent], [.. expected.OfType<ExpectedDue>()]);
        // Send no heartbeat if the scheduler itself is stuck, or the watchdogs would consider it healthy.
        if (!beat.Silent.Contains(NameOf(targets.Count - 1)))
            foreach (var watchdog in watchdogs())
                watchdog.Tell(beat, Self);
        number++;
        for (var i = 0; i < targets.Count; i++)
            targets[i].Tell(new HeartbeatPing(i, number));
    }

    private string NameOf(int index) => index == targets.Count - 1 ? "scheduler" : $"partition {index}";

    private sealed class Beat : INotInfluenceReceiveTimeout
    {
        public static readonly Beat Instance = new();
    }
}

/// <summary>The scheduler or a partition answers with <see cref="HeartbeatPong"/> only if it processes messages and its
/// journal accepts writes.</summary>
internal sealed record HeartbeatPing(int Index, long Number);

/// <param name="Expected">Null unless the partition has a due time soon.</param>
internal sealed record HeartbeatPong(int Index, long Number, ExpectedDue? Expected);
