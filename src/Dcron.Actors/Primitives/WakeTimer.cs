namespace Dcron.Actors.Primitives;

/// <summary>Sends <see cref="Wake"/> to an actor at a wall-clock time. A wake-up is only a hint: the wait is monotonic
/// and capped, so that the actor notices a clock step within the cap and sets the timer again.</summary>
internal sealed class WakeTimer : IDisposable
{
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Never = Timeout.InfiniteTimeSpan;

    private readonly TimeProvider clock;
    private readonly ITimer timer;

    public WakeTimer(TimeProvider clock, IActorRef actor)
        : this(clock, clock.CreateTimer(_ => actor.Tell(Wake.Instance, ActorRefs.NoSender), null, Never, Never)) { }

    private WakeTimer(TimeProvider clock, ITimer timer)
    {
        this.clock = clock;
        this.timer = timer;
    }

    /// <summary>Creates a timer that uses a dedicated thread and is less than 1 ms late.</summary>
    public static WakeTimer CreateHighPrecision(TimeProvider clock, IActorRef actor) =>
        new(
            clock,
            HighPrecisionTimer.Create(clock, "dcron-starts", () => actor.Tell(Wake.Instance, ActorRefs.NoSender))
        );

    /// <summary>Replaces the pending wake-up with one at the next housekeeping tick.</summary>
    public void WakeAtNextTick() => timer.Change(clock.GetTimeUntilNextTick(), Never);

    /// <summary>Replaces the pending wake-up with one after about this interval. Whole seconds end on a housekeeping
    /// tick, which saves an idle node a wake-up.</summary>
    public void WakeAfter(TimeSpan interval)
    {
        var isWholeTicks = interval > Clock.TickInterval && interval.Ticks % Clock.TickInterval.Ticks == 0;
        timer.Change(isWholeTicks ? interval - Clock.TickInterval + clock.GetTimeUntilNextTick() : interval, Never);
    }

    /// <summary>Replaces the pending wake-up. A past time fires at once, and null cancels it.</summary>
    public void WakeAt(DateTimeOffset? when)
    {
        if (when is not { } instant)
        {
            timer.Change(Never, Never);
            return;
        }

        var wait = instant - clock.GetUtcNow();
        if (wait < TimeSpan.Zero)
            wait = TimeSpan.Zero;
        if (wait > MaxWait)
            wait = MaxWait;
        // Timers truncate to whole milliseconds. Rounding up avoids a wake-up just before the time.
        timer.Change(
            timer is HighPrecisionTimer ? wait : TimeSpan.FromMilliseconds(Math.Ceiling(wait.TotalMilliseconds)),
            Never
        );
    }

    public void Dispose() => timer.Dispose();
}

/// <summary>Sent by an actor's <see cref="WakeTimer"/> when the requested time may have arrived.</summary>
internal sealed class Wake : INotInfluenceReceiveTimeout
{
    public static readonly Wake Instance = new();

    private Wake() { }
}
