using Akka.Dispatch;

namespace Dcron.Actors.Primitives;

/// <summary>The <c>akka.scheduler.implementation</c>. It sleeps until a task is due, whereas Akka's own scheduler wakes
/// the thread pool at every <c>tick-duration</c>. Tasks run on one dedicated thread, so they must not block.</summary>
internal sealed class SleepingScheduler : SchedulerBase, IDisposable
{
    private readonly Lock gate = new();
    private readonly PriorityQueue<ScheduledTask, (TimeSpan DueAt, long Sequence)> tasks = new();
    private readonly TimeProvider clock;
    private readonly TimeSpan resolution;
    private readonly ITimer timer;
    private long lastSequence;
    private bool isNodeAlone;
    private bool isDisposed;

    public SleepingScheduler(Config config, ILoggingAdapter log)
        : this(config, log, TimeProvider.System) { }

    internal SleepingScheduler(Config config, ILoggingAdapter log, TimeProvider clock)
        : base(config, log)
    {
        this.clock = clock;
        resolution = config.GetTimeSpan("akka.scheduler.tick-duration");
        if (resolution <= TimeSpan.Zero)
            throw new ConfigurationException("akka.scheduler.tick-duration must be positive.");
        timer = HighPrecisionTimer.Create(clock, "akka-scheduler", RunDueTasks);
    }

    public override TimeSpan MonotonicClock => clock.GetTickTime();

    public override TimeSpan HighResMonotonicClock => MonotonicClock;

    protected override DateTimeOffset TimeNow => clock.GetUtcNow();

    /// <summary>While the node is alone, gossip and leader actions have nothing to do, so no task repeats more often
    /// than the housekeeping tick. The configured intervals resume at once, so that joining and leaving stay
    /// fast.</summary>
    public void SetNodeAlone(bool isAlone)
    {
        lock (gate)
        {
            var resumes = isNodeAlone && !isAlone;
            isNodeAlone = isAlone;
            if (!resumes || isDisposed)
                return;
            var slowed = tasks.UnorderedItems.Where(item => item.Element.Interval < Clock.TickInterval).ToList();
            foreach (var (task, _) in slowed)
            {
                tasks.Remove(task, out _, out _);
                Enqueue(task, GetNextRepetition(task.Interval!.Value));
            }

            SetTimer();
        }
    }

    /// <summary>Runs the remaining one-time tasks early, as Akka's scheduler does, so that nothing waits for them
    /// forever.</summary>
    public void Dispose()
    {
        List<ScheduledTask> remaining;
        lock (gate)
        {
            isDisposed = true;
            timer.Dispose();
            remaining = [.. tasks.UnorderedItems.Select(item => item.Element).Where(task => task.Interval is null)];
            tasks.Clear();
        }

        remaining.ForEach(Run);
    }

    protected override void InternalScheduleTellOnce(
        TimeSpan delay,
        ICanTell receiver,
        object message,
        IActorRef sender,
        ICancelable? cancelable
    ) => Schedule(delay, new(() => receiver.Tell(message, sender), Interval: null, cancelable));

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay,
        TimeSpan interval,
        ICanTell receiver,
        object message,
        IActorRef sender,
        ICancelable? cancelable
    ) => Schedule(initialDelay, new(() => receiver.Tell(message, sender), interval, cancelable));

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable? cancelable) =>
        Schedule(delay, new(action, Interval: null, cancelable));

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable? cancelable) =>
        InternalScheduleOnce(delay, action.Run, cancelable);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay,
        TimeSpan interval,
        Action action,
        ICancelable? cancelable
    ) => Schedule(initialDelay, new(action, interval, cancelable));

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay,
        TimeSpan interval,
        IRunnable action,
        ICancelable? cancelable
    ) => InternalScheduleRepeatedly(initialDelay, interval, action.Run, cancelable);

    private void Schedule(TimeSpan delay, ScheduledTask task)
    {
        lock (gate)
        {
            if (isDisposed)
                throw new SchedulerException("Cannot schedule a task, because the actor system has terminated.");
            // The limit prevents an overflow if a caller passes TimeSpan.MaxValue for "never".
            Enqueue(task, MonotonicClock + TimeSpan.FromTicks(Math.Min(delay.Ticks, long.MaxValue / 2)));
            SetTimer();
        }
    }

    private void Enqueue(ScheduledTask task, TimeSpan dueAt) =>
        tasks.Enqueue(task, (RoundUp(dueAt, resolution), ++lastSequence));

    // Counts from the current time, so that a task runs only once after the process was frozen. Frequent tasks run at
    // multiples of their interval, which lets them share wake-ups with each other and with the housekeeping tick.
    private TimeSpan GetNextRepetition(TimeSpan interval) =>
        interval <= Clock.TickInterval
            ? RoundUp(MonotonicClock + TimeSpan.FromTicks(1), isNodeAlone ? Clock.TickInterval : interval)
            : MonotonicClock + interval;

    private static TimeSpan RoundUp(TimeSpan time, TimeSpan step) =>
        TimeSpan.FromTicks((time.Ticks + step.Ticks - 1) / step.Ticks * step.Ticks);

    private void SetTimer()
    {
        while (tasks.TryPeek(out var first, out _) && first.IsCancelled)
            tasks.Dequeue();
        var wait = tasks.TryPeek(out _, out var next) ? next.DueAt - MonotonicClock : WakeTimer.MaxWait;
        timer.Change(TimeSpan.FromTicks(Math.Clamp(wait.Ticks, 0, WakeTimer.MaxWait.Ticks)), Timeout.InfiniteTimeSpan);
    }

    private void RunDueTasks()
    {
        while (TakeDueTask() is { } task)
            Run(task);
    }

    private ScheduledTask? TakeDueTask()
    {
        lock (gate)
        {
            if (!tasks.TryPeek(out var task, out var next) || next.DueAt > MonotonicClock)
            {
                if (!isDisposed)
                    SetTimer();
                return null;
            }

            tasks.Dequeue();
            if (task is { Interval: { } interval, IsCancelled: false })
                Enqueue(task, GetNextRepetition(interval));
            return task;
        }
    }

    private void Run(ScheduledTask task)
    {
        try
        {
            if (!task.IsCancelled)
                task.Action();
        }
        catch (SchedulerException)
        {
            // The task tried to schedule another one during termination.
        }
        catch (Exception e)
        {
            // An unhandled exception would end the process.
            Log.Error(e, "A task of Akka's scheduler failed.");
        }
    }

    private sealed record ScheduledTask(Action Action, TimeSpan? Interval, ICancelable? Cancelable)
    {
        public bool IsCancelled => Cancelable is { IsCancellationRequested: true };
    }
}
