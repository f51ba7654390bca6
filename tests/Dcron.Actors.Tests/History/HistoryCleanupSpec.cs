using Akka.Actor;
using Akka.TestKit.Xunit;
using Dcron.Actors.History;
using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;
using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using static Dcron.Actors.Tests.History.HistoryRecords;

namespace Dcron.Actors.Tests.History;

public sealed class HistoryCleanupSpec() : TestKit(LongTimeouts.Settings + "akka.loglevel = ERROR")
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly FakeStore store = new();
    private readonly FakeTimeProvider clock = new(Noon);

    [Fact]
    public async Task A_failure_to_free_space_is_reported_from_startup_until_it_succeeds()
    {
        store.OnTidy = () => throw new IOException("No room.");
        var history = await StartAsync();
        await AwaitWarningAsync(history, ExpectedWarning(Noon, "No room."));

        store.OnTidy = () => throw new IOException("Still no room.");
        clock.Advance(Minute);
        await store.NextOlderTrimAsync();
        await AwaitWarningAsync(history, ExpectedWarning(Noon, "Still no room."));

        store.OnTidy = () => Task.CompletedTask;
        clock.Advance(Minute);
        await AwaitWarningAsync(history, "");
    }

    [Fact]
    public async Task A_failure_to_trim_a_job_is_reported_until_it_is_trimmed()
    {
        var history = await StartAsync();
        store.TrimFault = "Denied.";
        history.Tell(new TrimJobs(new Dictionary<JobId, HistoryPolicy> { [Backup] = new(1, null) }));
        await AwaitWarningAsync(history, "");

        clock.Advance(Minute);
        await AwaitWarningAsync(history, ExpectedWarning(Noon + Minute, "Denied."));

        store.TrimFault = null;
        clock.Advance(Minute);
        await AwaitWarningAsync(history, "");
    }

    [Fact]
    public async Task A_failure_to_trim_by_age_is_reported_until_trimming_by_age_succeeds()
    {
        var history = await StartAsync();
        store.OlderTrimFault = "Timed out.";
        clock.Advance(Minute);
        await AwaitWarningAsync(history, ExpectedWarning(Noon + Minute, "Timed out."));

        store.OlderTrimFault = null;
        clock.Advance(Minute);
        await AwaitWarningAsync(history, "");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_the_default_cluster_age_exempts_existing_jobs(bool isDefault)
    {
        var history = await StartAsync(isDefault);
        history.Tell(new TrimDeletedJobs([Backup]));
        await AwaitWarningAsync(history, "");

        clock.Advance(Minute);

        Assert.Equal(Noon.AddDays(-90) + Minute, await store.NextOlderTrimAsync());
        Assert.Equal(isDefault, store.ExemptJobs!.Contains(Backup));
    }

    [Fact]
    public async Task The_default_cluster_age_caps_a_longer_job_age_but_keeps_the_last_runs()
    {
        var history = await StartAsync(hasDefaultAge: true);
        var own = new HistoryPolicy(50, TimeSpan.FromDays(400));
        history.Tell(new TrimJobs(new Dictionary<JobId, HistoryPolicy> { [Backup] = own }));
        await AwaitWarningAsync(history, "");

        clock.Advance(Minute);

        Assert.Equal(own, (await store.NextTrimAsync()).Jobs[Backup]);
        var (capped, now) = await store.NextTrimAsync();
        Assert.Equal(Noon.AddDays(-90) + Minute, now - capped[Backup].MaxAge);
        Assert.True(capped[Backup].HasDefaultAge);
    }

    [Fact]
    public async Task A_migration_continues_at_once_after_a_step_and_a_minute_after_a_failure()
    {
        var steps = 0;
        store.OnMigrationStep = () => ++steps < 4 ? Noon : throw new IOException("No room.");
        var history = await StartAsync();
        await AwaitWarningAsync(history, ExpectedWarning(Noon, "No room."));
        Assert.Equal(4, steps);

        store.OnMigrationStep = () => null;
        clock.Advance(Minute);
        await AwaitWarningAsync(history, "");
    }

    [Fact]
    public void Success_with_another_task_or_job_does_not_clear_a_failure()
    {
        var failures = new CleanupFailures();
        failures.RecordFailure(CleanupTask.TrimJobs, "Denied.", Noon, [Backup]);

        failures.RecordSuccess(CleanupTask.StoreMaintenance, []);
        failures.RecordSuccess(CleanupTask.TrimJobs, [JobId.Parse("other")]);
        Assert.Equal(ExpectedWarning(Noon, "Denied."), failures.Warning);

        failures.RecordSuccess(CleanupTask.TrimJobs, [Backup]);
        Assert.Equal("", failures.Warning);
    }

    private static string ExpectedWarning(DateTimeOffset since, string cause) =>
        $"History cleanup has been failing since {since:u}, so the history may keep growing. {cause}";

    // The reply proves that the actor has started its timer.
    private async Task<IActorRef> StartAsync(bool hasDefaultAge = false)
    {
        TimeSpan? maxAge = hasDefaultAge ? null : TimeSpan.FromDays(90);
        var formats = new FormatGate(null!, () => [], NullLogger.Instance, clock);
        var history = Sys.ActorOf(Props.Create(() => new HistoryActor(store, clock, maxAge, formats)));
        await history.Ask<HistoryHealth>(AskHistoryHealth.Instance, Patience);
        return history;
    }

    private async Task AwaitWarningAsync(IActorRef history, string warning) =>
        await AwaitAssertAsync(
            async () =>
            {
                var health = await history.Ask<HistoryHealth>(AskHistoryHealth.Instance, Patience);
                Assert.Equal((warning, null), (health.CleanupFailure, health.Failing));
            },
            Patience
        );
}
