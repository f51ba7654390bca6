using Akka.Actor;

namespace Dcron.Actors.Primitives;

/// <summary>
/// Tells an actor to <see cref="Wake"/> at an instant of the wall clock. A wake-up is only a hint: the wait is monotonic and capped, so that after a step of
/// the clock the actor looks at the time again within the cap, finds itself early, and asks anew.
/// </summary>
internal sealed class WakeTimer : IDisposable
{
    public static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(30);

    private readonly TimeProvider clock;
    private readonly ITimer timer;

    public WakeTimer(TimeProvider clock, IActorRef actor)
        : this(clock, clock.CreateTimer(_ => actor.Tell(Wake.Instance, ActorRefs.NoSender), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan))
    {
    }

    private WakeTimer(TimeProvider clock, ITimer timer) => (this.clock, this.timer) = (clock, timer);

    /// <summary>One that costs a thread, and is late by less than a millisecond. Any clock but the machine's is on time by itself.</summary>
    public static WakeTimer Punctual(TimeProvider clock, IActorRef actor) =>
        clock == TimeProvider.System ? new(clock, new PunctualTimer(clock, () => actor.Tell(Wake.Instance, ActorRefs.NoSender))) : new(clock, actor);

    /// <summary>Wakes at <paramref name="when"/>, at once if that is past; null: not at all. Replaces what was asked before.</summary>
    public void At(DateTimeOffset? when)
    {
        if (when is not { } instant)
        {
            timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            return;
        }

        var wait = instant - clock.GetUtcNow();
        if (wait < TimeSpan.Zero) wait = TimeSpan.Zero;
        if (wait > LongestWait) wait = LongestWait;
        // Timers count whole milliseconds and drop the rest; rounding up spares a wake-up just before the time.
        timer.Change(timer is PunctualTimer ? wait : TimeSpan.FromMilliseconds(Math.Ceiling(wait.TotalMilliseconds)), Timeout.InfiniteTimeSpan);
    }

    public void Dispose() => timer.Dispose();
}

/// <summary>From an actor's own <see cref="WakeTimer"/>: the instant that it asked for may have come.</summary>
internal sealed class Wake : INotInfluenceReceiveTimeout
{
    public static readonly Wake Instance = new();

    private Wake()
    {
    }
}
