using Dcron.Actors.Executor;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Tests.Simulation;
using Dcron.Actors.Tests.Simulation.Crontabs;
using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Crontabs;

/// <summary>A crontab line becomes a new job when its file is renamed, or when its name or its <c>once</c> option
/// changes.</summary>
public sealed class RenamedLinesSpec : IDisposable
{
    private readonly CrontabWorld world = new();

    public static MatrixTheoryData<bool, bool, string> Changes =>
        new([false, true], [false, true], ["running", "answer in flight", "offline", "stopped"]);

    public void Dispose() => world.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_due_time_during_the_swap_with_cron_runs_and_a_rename_does_not_repeat_it(bool isOnce)
    {
        var (before, after) = Lines(isOnce, isOnce);
        world.Run(11);
        world.CronStoppedAt = world.Now;
        world.Run(11);
        var a = world.AddMachine("a", before);
        world.Run(4);
        a.WriteCrontab(after);
        world.Run(8);

        Assert.Equal([20], world.GetStartedSeconds(before.IdOn("a")));
        Assert.Equal([30], world.GetStartedSeconds(after.IdOn("a")));
    }

    [Theory]
    [MemberData(nameof(Changes))]
    public void The_new_job_inherits_a_pause_and_can_be_resumed(bool wasOnce, bool isOnce, string node)
    {
        var (before, after) = Lines(wasOnce, isOnce);
        var a = world.AddMachine("a", before);
        world.Run(2);
        world.Ask(new JobCommand.Pause(before.IdOn("a"), "audit"));
        world.Run(2);

        if (node == "offline")
            a.SetOnline(false);
        if (node == "stopped")
            a.Crash();
        if (node == "answer in flight")
            a.WriteCrontab(before);
        world.Run(0.25);
        a.WriteCrontab(after);
        a.Start();
        world.Run(12);
        a.SetOnline(true);
        world.Run(12);

        Assert.Empty(world.Starts);
        Assert.Equal("audit", world.FindJob(after.IdOn("a"))!.Pause?.Reason);
        world.Ask(new JobCommand.Resume(after.IdOn("a")));
        world.Run(10);
        Assert.Equal([30], world.GetStartedSeconds(after.IdOn("a")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_new_job_does_not_inherit_a_drain_or_global_pause(bool isDrain)
    {
        var (before, after) = Lines(wasOnce: false, isOnce: false);
        var a = world.AddMachine("a", before);
        var paused = PauseRules.None.With(new PauseRule(null, "upgrade", "ada", world.Now, null));
        var drained = Drains.None.With(new Drain("a", "", "", world.Now));
        world.Run(2);
        world.Scheduler.Tell(isDrain ? drained : new ApplyPauses(paused, new CallbackActorRef("pauses", _ => { })));
        world.Run(2);
        a.WriteCrontab(after);
        world.Run(10);

        world.Scheduler.Tell(
            isDrain
                ? Drains.None
                : new ApplyPauses(new PauseRules(paused.Version + 1, []), new CallbackActorRef("pauses", _ => { }))
        );
        world.Run(10);

        Assert.Equal([20], world.GetStartedSeconds(after.IdOn("a")));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_rename_does_not_run_a_due_time_twice_when_the_nodes_clock_is_ahead(bool wasOnce, bool isOnce)
    {
        var (before, after) = Lines(wasOnce, isOnce);
        var a = world.AddMachine("a", before);
        a.ClockError = TimeSpan.FromSeconds(2);
        world.Run(8.25);
        a.WriteCrontab(after);
        world.Run(15);

        Assert.Equal([10], world.GetStartedSeconds(before.IdOn("a")));
        Assert.Equal([20], world.GetStartedSeconds(after.IdOn("a")));
    }

    [Theory]
    [InlineData(OverlapPolicy.Skip, false, true)]
    [InlineData(OverlapPolicy.Allow, false, false)]
    [InlineData(OverlapPolicy.Skip, true, false)]
    public void A_run_under_the_old_name_counts_for_the_overlap_policy(
        OverlapPolicy overlap,
        bool oldLineRemains,
        bool isSkipped
    )
    {
        var old = new Line("old").ToWatchedLine("a");
        var renamed = old with { Job = old.Job with { Name = JobId.Parse("new") } };
        using var crontabs = new NodeCrontabs();
        crontabs.PublishScan(new WatchedCrontabs(oldLineRemains ? [old, renamed] : [renamed], []));
        var running = IdOf(old);
        var digest = old.Job.Crontab!.Digest;
        crontabs.RunningLineDigests[running] = digest;
        var attempt = new ArmedAttempt(
            IdOf(renamed),
            CrontabWorld.Origin,
            Trigger.Schedule,
            1,
            old.Job.Work,
            null,
            TimeSpan.Zero,
            HistoryPolicy.Default
        );

        crontabs.ResolveLine(attempt with { LineDigest = digest, Overlap = overlap }, out var why);

        Assert.Equal(isSkipped ? $"overlap: {running.Execution} was still open" : "", why);

        static AttemptId IdOf(WatchedLine line) =>
            new(ExecutionId.Scheduled(line.Job.Name, CrontabWorld.Origin), "a", 1);
    }

    private static (Line Before, Line After) Lines(bool wasOnce, bool isOnce) =>
        (
            new("old", "*/10 * * * * *") { IsOnce = wasOnce },
            new(wasOnce == isOnce ? "new" : "old", "*/10 * * * * *") { IsOnce = isOnce }
        );
}
