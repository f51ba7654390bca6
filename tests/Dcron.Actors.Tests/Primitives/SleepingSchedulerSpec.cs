using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Dcron.Actors.Primitives;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Primitives;

public sealed class SleepingSchedulerSpec : IDisposable
{
    // Starting at zero makes the monotonic clock equal the time since the test began.
    private readonly FakeTimeProvider clock = new(DateTimeOffset.MinValue);
    private readonly List<string> runs = [];
    private readonly SleepingScheduler scheduler;

    public SleepingSchedulerSpec()
    {
        var config = ConfigurationFactory.ParseString("akka.scheduler.tick-duration = 100ms");
        scheduler = new SleepingScheduler(config, NoLogger.Instance, clock);
    }

    private IAdvancedScheduler Tasks => ((IScheduler)scheduler).Advanced;

    public void Dispose() => scheduler.Dispose();

    [Fact]
    public void Runs_tasks_in_order_at_the_resolution_and_never_early()
    {
        Tasks.ScheduleOnce(TimeSpan.MaxValue, Record("never"));
        Tasks.ScheduleOnce(TimeSpan.FromSeconds(45), Record("d"));
        Tasks.ScheduleOnce(TimeSpan.FromMilliseconds(201), Record("c"));
        Tasks.ScheduleOnce(TimeSpan.FromMilliseconds(101), Record("a"));
        Tasks.ScheduleOnce(TimeSpan.FromMilliseconds(200), Record("b"));

        AdvanceInSteps(TimeSpan.FromMinutes(1));

        Assert.Equal(["a 200", "b 200", "c 300", "d 45000"], runs);
    }

    [Theory]
    [InlineData(250, "100 300 500 800 1000 1300 1500 1800 2000 2300 2500")]
    [InlineData(1000, "100 1000 2000")]
    [InlineData(1200, "100 1300 2500")]
    public void Only_tasks_that_repeat_within_a_second_are_aligned_to_their_interval(int intervalMs, string times)
    {
        Tasks.ScheduleRepeatedly(TimeSpan.FromMilliseconds(70), TimeSpan.FromMilliseconds(intervalMs), Record("a"));

        AdvanceInSteps(TimeSpan.FromMilliseconds(2500));

        Assert.Equal(times.Split(' ').Select(time => $"a {time}"), runs);
    }

    [Fact]
    public void Frequent_tasks_run_once_a_second_while_the_node_is_alone_and_resume_at_once()
    {
        Tasks.ScheduleRepeatedly(TimeSpan.FromMilliseconds(70), TimeSpan.FromMilliseconds(250), Record("a"));
        Tasks.ScheduleOnce(TimeSpan.FromMilliseconds(1200), Record("once"));

        scheduler.SetNodeAlone(true);
        AdvanceInSteps(TimeSpan.FromMilliseconds(2100));
        scheduler.SetNodeAlone(false);
        AdvanceInSteps(TimeSpan.FromSeconds(3));

        Assert.Equal(["a 100", "a 1000", "once 1200", "a 2000", "a 2300", "a 2500", "a 2800", "a 3000"], runs);
    }

    [Fact]
    public void A_repeating_task_runs_once_after_a_freeze_and_no_more_after_it_is_cancelled()
    {
        using var cancelable = new Cancelable(Tasks);
        Tasks.ScheduleRepeatedly(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1), Record("a"), cancelable);

        clock.Advance(TimeSpan.FromSeconds(20));
        cancelable.Cancel();
        clock.Advance(TimeSpan.FromSeconds(20));

        Assert.Equal(["a 20000"], runs);
    }

    [Fact]
    public void A_failed_task_does_not_stop_the_others()
    {
        Tasks.ScheduleOnce(TimeSpan.FromSeconds(1), () => throw new InvalidOperationException());
        Tasks.ScheduleOnce(TimeSpan.FromSeconds(1), Record("a"));

        clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(["a 1000"], runs);
    }

    [Fact]
    public void Termination_runs_the_remaining_one_time_tasks_and_refuses_new_ones()
    {
        Tasks.ScheduleOnce(TimeSpan.FromHours(1), Record("once"));
        Tasks.ScheduleRepeatedly(TimeSpan.FromHours(1), TimeSpan.FromHours(1), Record("repeated"));

        scheduler.Dispose();

        Assert.Equal(["once 0"], runs);
        Assert.Throws<SchedulerException>(() => Tasks.ScheduleOnce(TimeSpan.Zero, Record("late")));
    }

    private Action Record(string name) => () => runs.Add($"{name} {(long)scheduler.MonotonicClock.TotalMilliseconds}");

    private void AdvanceInSteps(TimeSpan length)
    {
        while (scheduler.MonotonicClock < length)
            clock.Advance(TimeSpan.FromMilliseconds(10));
    }
}
