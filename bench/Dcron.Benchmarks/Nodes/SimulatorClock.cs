using System.Collections.Concurrent;

namespace Dcron.Benchmarks;

/// <summary>The real time, with timers that thousands of nodes can share. With the system clock, each executor would
/// have its own timer thread, and the runtime would scan all timers whenever one is due.</summary>
/// <param name="minPeriod">Periodic timers fire no more often.</param>
internal sealed class SimulatorClock(TimeSpan minPeriod) : TimeProvider
{
    private readonly ConcurrentDictionary<TimeSpan, Lazy<Group>> groupsByPeriod = new();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (period <= TimeSpan.Zero)
            return base.CreateTimer(callback, state, dueTime, period);
        var group = groupsByPeriod
            .GetOrAdd(period > minPeriod ? period : minPeriod, key => new(() => new Group(key)))
            .Value;
        var timer = new Member(group);
        group.Callbacks[timer] = () => callback(state);
        return timer;
    }

    private sealed class Group
    {
        public Group(TimeSpan period) => Timer = System.CreateTimer(_ => Fire(), null, period, period);

        public ITimer Timer { get; }

        public ConcurrentDictionary<Member, Action> Callbacks { get; } = new();

        private void Fire()
        {
            foreach (var (_, callback) in Callbacks)
                callback();
        }
    }

    private sealed class Member(Group group) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) =>
            throw new NotSupportedException("A simulated node cannot change a periodic timer.");

        public void Dispose() => group.Callbacks.TryRemove(this, out _);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
