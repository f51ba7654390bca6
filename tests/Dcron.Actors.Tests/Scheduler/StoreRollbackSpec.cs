using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;
using Dcron.Actors.Wire;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>A daily job that is due in the missing window of a restored store.</summary>
public sealed class StoreRollbackSpec(ITestOutputHelper output) : SingleNodeTest(output)
{
    private readonly RollbackFile file = RollbackFile.ForNode(
        Directory.CreateTempSubdirectory("dcron-rollback-").FullName,
        "n1"
    )!;

    private IEnumerable<JobEvent> Events =>
        Enumerable
            .Range(0, 3)
            .SelectMany(p => Journal.Entries($"partition-{p}"))
            .OfType<PartitionEvents>()
            .SelectMany(entry => entry.Events);

    [Fact]
    public async Task Skips_a_due_time_in_the_missing_window_and_keeps_the_rollback_record_in_later_terms()
    {
        var scheduler = await RestartAsync(catchUp: false, paused: false);

        await AdvanceUntilAsync(
            scheduler,
            () =>
                Task.FromResult(Events.Any(e => e is JobEvent.DueTimesSkipped { Reason: Rollbacks.MayHaveRunReason })),
            "it is skipped"
        );
        Assert.Empty(Events.OfType<JobEvent.ExecutionPlanned>());
        Assert.Null(file.Read());

        await StopAsync(scheduler);
        var terms = (await GetSchedulerStatusAsync(StartScheduler())).Terms;
        Assert.NotNull(terms[^1].Rollback);
        Assert.Equal(terms[^2].Rollback, terms[^1].ToProto().ToCore().Rollback);
    }

    [Fact]
    public async Task A_paused_catch_up_runs_the_due_time_only_after_a_resume()
    {
        var scheduler = await RestartAsync(catchUp: true, paused: true);

        await AdvanceUntilAsync(scheduler, () => Task.FromResult(file.Read() is null), "all partitions are paused");
        Assert.Empty(Events.OfType<JobEvent.ExecutionPlanned>());

        scheduler.Tell(new LiftPause(PauseRule.AllJobsRuleId), TestActor);
        await AdvanceUntilAsync(scheduler, () => Task.FromResult(Runner.StartedCount == 1), "the job runs");
    }

    [Fact]
    public void A_corrupt_rollback_file_defaults_to_pausing_jobs_without_catch_up()
    {
        File.WriteAllText(file.Path, "{\"At\":");

        Assert.True(file.Read() is { CatchUp: false, Paused: true });
    }

    protected override void AfterAll()
    {
        Directory.Delete(Path.GetDirectoryName(file.Path)!, recursive: true);
        base.AfterAll();
    }

    private async Task<IActorRef> RestartAsync(bool catchUp, bool paused)
    {
        Settings = Settings with { RollbackFile = file };
        await JoinAsync();
        await StartDirectoryAsync();
        StartExecutor();
        var before = StartScheduler();
        var name = JobId.Parse("daily");
        await PutAsync(
            before,
            new()
            {
                Name = name,
                Schedule = ScheduleParser.Parse("0 1 12 * * *", null, name),
                Work = new ShellWork { Command = "true" },
            }
        );
        await StopAsync(before);
        Clock.Advance(TimeSpan.FromMinutes(2));
        file.Write(new RollbackNotice(Clock.GetUtcNow(), catchUp, paused));
        return StartScheduler();
    }
}
