using Akka.Actor;
using Akka.TestKit.Xunit;
using Dcron.Actors.History;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Microsoft.Extensions.Time.Testing;
using static Dcron.Actors.Tests.History.HistoryRecords;

namespace Dcron.Actors.Tests.History;

public sealed class HistoryCleanupSpec() : TestKit(Patient.Settings + "akka.loglevel = ERROR")
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly FakeStore store = new();
    private readonly FakeTimeProvider clock = new(Noon);

    [Fact]
    public async Task A_failure_to_free_space_is_reported_from_startup_until_it_succeeds()
    {
        store.Tidying = () => throw new IOException("No room.");
        var history = await StartAsync();
        await WarnsAsync(history, Warning(Noon, "No room."));

        store.Tidying = () => throw new IOException("Still no room.");
        clock.Advance(Minute);
        await store.NextOlderTrimAsync();
        await WarnsAsync(history, Warning(Noon, "Still no room."));

        store.Tidying = () => Task.CompletedTask;
        clock.Advance(Minute);
        await WarnsAsync(history, "");
    }

    [Fact]
    public async Task A_failure_to_trim_a_job_is_reported_until_it_is_trimmed()
    {
        var history = await StartAsync();
        store.TrimFault = "Denied.";
        history.Tell(new TrimJobs(new Dictionary<JobId, HistoryPolicy> { [Backup] = new(1, null) }));
        await WarnsAsync(history, "");

        clock.Advance(Minute);
        await WarnsAsync(history, Warning(Noon + Minute, "Denied."));

        store.TrimFault = null;
        clock.Advance(Minute);
        await WarnsAsync(history, "");
    }

    [Fact]
    public async Task A_failure_to_trim_by_age_is_reported_until_that_succeeds()
    {
        var history = await StartAsync();
        store.OlderTrimFault = "Timed out.";
        clock.Advance(Minute);
        await WarnsAsync(history, Warning(Noon + Minute, "Timed out."));

        store.OlderTrimFault = null;
        clock.Advance(Minute);
        await WarnsAsync(history, "");
    }

    [Fact]
    public void Success_with_another_task_or_job_does_not_clear_a_failure()
    {
        var failures = new CleanupFailures();
        failures.Failed(CleanupTask.TrimJobs, "Denied.", Noon, [Backup]);

        failures.Succeeded(CleanupTask.Tidy, []);
        failures.Succeeded(CleanupTask.TrimJobs, [JobId.Of("other")]);
        Assert.Equal(Warning(Noon, "Denied."), failures.Warning);

        failures.Succeeded(CleanupTask.TrimJobs, [Backup]);
        Assert.Equal("", failures.Warning);
    }

    private static string Warning(DateTimeOffset since, string cause) =>
        $"History cleanup has been failing since {since:u}, so the history may keep growing. {cause}";

    // The reply proves that the actor has started its timer.
    private async Task<IActorRef> StartAsync()
    {
        var history = Sys.ActorOf(Props.Create(() => new HistoryActor(store, clock, TimeSpan.FromDays(90))));
        await history.Ask<HistoryHealth>(AskHistoryHealth.Instance, Patience);
        return history;
    }

    private async Task WarnsAsync(IActorRef history, string warning) => await AwaitAssertAsync(async () =>
    {
        var health = await history.Ask<HistoryHealth>(AskHistoryHealth.Instance, Patience);
        Assert.Equal((warning, null), (health.CleanupFailure, health.Failing));
    }, Patience);
}
