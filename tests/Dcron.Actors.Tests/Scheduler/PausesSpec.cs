using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Label-wide and cluster-wide pauses, tested through the scheduler and its partitions.</summary>
public sealed class PausesSpec(ITestOutputHelper output) : SingleNodeTest(output)
{
    private static readonly JobLabel Pool = new("pool", "db");

    [Fact]
    public async Task Pauses_all_jobs_with_a_label_and_resumes_them()
    {
        var scheduler = await StartAsync();
        var set = await SetPauseAsync(scheduler, new SetPause(Pool, "the database moves", "ada", null));

        Assert.Equal((JobChange.Created, "the database moves"), (set.Change, set.Rule?.Reason));
        Assert.Empty(set.Unreached);
        for (var i = 0; i < 6; i++)
            Assert.Equal(set.Rule?.Id, (await FindAsync(scheduler, $"db{i}"))!.Pause?.Rule);
        Assert.Null((await FindAsync(scheduler, "other"))!.Pause);
        Assert.Equal([set.Rule!], (await GetSchedulerStatusAsync(scheduler)).Pauses);

        Assert.Equal(JobChange.Deleted, (await LiftPauseAsync(scheduler, set.Rule!.Id)).Change);
        for (var i = 0; i < 6; i++)
            Assert.Null((await FindAsync(scheduler, $"db{i}"))!.Pause);
        Assert.Empty((await GetSchedulerStatusAsync(scheduler)).Pauses);
    }

    [Fact]
    public async Task A_pause_applies_to_a_job_created_after_a_failover()
    {
        var scheduler = await StartAsync();
        await SetPauseAsync(scheduler, new SetPause(null, "", "", null));
        await StopAsync(scheduler);
        scheduler = StartScheduler();
        await PutAsync(scheduler, Job("late"));

        Assert.Equal(PauseRule.AllJobsRuleId, (await FindAsync(scheduler, "late"))!.Pause?.Rule);
        await AdvanceAsync(scheduler, TimeSpan.FromSeconds(3));
        Assert.Equal(0, Runner.StartedCount);
        Assert.Single((await GetSchedulerStatusAsync(scheduler)).Pauses);
    }

    [Fact]
    public async Task The_first_status_after_a_failover_includes_the_pauses()
    {
        var scheduler = await StartAsync();
        await SetPauseAsync(scheduler, new SetPause(null, "", "", null));
        await StopAsync(scheduler);

        Assert.Single((await GetSchedulerStatusAsync(StartScheduler())).Pauses);
    }

    [Fact]
    public async Task Refuses_a_pause_that_would_make_the_status_too_large_for_a_message()
    {
        var scheduler = await StartAsync();
        // One huge reason simulates hundreds of pauses with the longest label and reason.
        var reason = new string('x', MessageSize.MaxBytes / 2);
        await SetPauseAsync(scheduler, new SetPause(Pool, reason, "", null));

        var refused = await scheduler.Ask<object>(
            new SetPause(new JobLabel("pool", "web"), reason, "", null),
            Patience
        );

        Assert.Contains(
            "Resume some of them",
            Assert.IsType<JobReply.Refused>(refused).Reason,
            StringComparison.Ordinal
        );
        Assert.Single((await GetSchedulerStatusAsync(scheduler)).Pauses);
        Assert.Equal(JobChange.Created, (await SetPauseAsync(scheduler, new SetPause(null, reason, "", null))).Change);
    }

    [Fact]
    public async Task A_timed_pause_expires()
    {
        var scheduler = await StartAsync();
        await SetPauseAsync(scheduler, new SetPause(Pool, "", "", Clock.GetUtcNow().AddSeconds(3)));

        await AdvanceAsync(scheduler, TimeSpan.FromSeconds(2));
        Assert.NotNull((await FindAsync(scheduler, "db0"))!.Pause);
        await AdvanceUntilAsync(
            scheduler,
            async () => (await FindAsync(scheduler, "db0"))!.Pause is null,
            "the pause is over"
        );
        await AdvanceUntilAsync(
            scheduler,
            async () => (await GetSchedulerStatusAsync(scheduler)).Pauses.IsEmpty,
            "it is no longer shown"
        );
    }

    [Fact]
    public async Task Lifts_a_pause_that_expired_while_no_scheduler_was_active()
    {
        var scheduler = await StartAsync();
        await SetPauseAsync(scheduler, new SetPause(Pool, "", "", Clock.GetUtcNow().AddSeconds(3)));
        await StopAsync(scheduler);
        Clock.Advance(TimeSpan.FromSeconds(10));
        scheduler = StartScheduler();

        await AdvanceUntilAsync(
            scheduler,
            async () => (await FindAsync(scheduler, "db0"))!.Pause is null,
            "the pause is over"
        );
    }

    [Fact]
    public async Task An_identical_pause_changes_nothing_and_a_different_one_replaces_it()
    {
        var scheduler = await StartAsync();
        await SetPauseAsync(scheduler, new SetPause(Pool, "a", "", null));

        Assert.Equal(JobChange.None, (await SetPauseAsync(scheduler, new SetPause(Pool, "a", "", null))).Change);
        Assert.Equal(JobChange.Updated, (await SetPauseAsync(scheduler, new SetPause(Pool, "b", "", null))).Change);
        Assert.Equal("b", (await FindAsync(scheduler, "db0"))!.Pause?.Reason);
        Assert.Null((await LiftPauseAsync(scheduler, "nothing")).Rule);
    }

    [Fact]
    public async Task Replies_only_after_every_partition_has_recorded_the_pause()
    {
        var scheduler = await StartAsync();
        Journal.Hold("partition-0");
        var asked = SetPauseAsync(scheduler, new SetPause(null, "", "", null));
        await Journal.WaitForHeldWriteAsync();
        await GetSchedulerStatusAsync(scheduler);
        Assert.False(asked.IsCompleted);

        Journal.ReleaseWrites();

        Assert.Equal(JobChange.Created, (await asked).Change);
        for (var i = 0; i < 3; i++)
            Assert.Single(Journal.Entries($"partition-{i}").OfType<PauseRules>());
    }

    [Fact]
    public async Task Accepts_pauses_again_after_a_failed_write()
    {
        var scheduler = await StartAsync();
        await SetPauseAsync(scheduler, new SetPause(Pool, "", "", null));
        Journal.FailNext();
        scheduler.Tell(new SetPause(null, "", "", null));

        // The request whose write failed is lost. A retry succeeds once the pause actor has restarted.
        await AwaitAssertAsync(
            async () =>
                Assert.NotNull(
                    (await scheduler.Ask<PauseAnswer>(new SetPause(null, "", "", null), TimeSpan.FromSeconds(1))).Rule
                ),
            Patience
        );

        Assert.Equal(2, (await GetSchedulerStatusAsync(scheduler)).Pauses.Length);
        for (var i = 0; i < 6; i++)
            Assert.Equal(PauseRule.AllJobsRuleId, (await FindAsync(scheduler, $"db{i}"))!.Pause?.Rule);
    }

    private async Task<IActorRef> StartAsync()
    {
        await JoinAsync();
        await StartDirectoryAsync();
        StartExecutor();
        var scheduler = StartScheduler();
        for (var i = 0; i < 6; i++)
            await PutAsync(scheduler, Job($"db{i}") with { Labels = Job("x").Labels.Add("pool", "db") });
        await PutAsync(scheduler, Job("other"));
        return scheduler;
    }

    private static Task<PauseAnswer> SetPauseAsync(IActorRef scheduler, SetPause pause) =>
        scheduler.Ask<PauseAnswer>(pause, Patience);

    private static Task<PauseAnswer> LiftPauseAsync(IActorRef scheduler, string id) =>
        scheduler.Ask<PauseAnswer>(new LiftPause(id), Patience);

    private static JobDefinition Job(string name) =>
        new()
        {
            Name = JobId.Parse(name),
            Schedule = ScheduleParser.Parse("@every 1h", null, JobId.Parse(name)),
            Work = new Dcron.Core.Work.NoopWork(),
        };
}
