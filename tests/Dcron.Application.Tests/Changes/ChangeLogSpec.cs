using Dcron.Actors.Changes;
using Dcron.Actors.Protocol;
using Dcron.Core.Changes;
using Dcron.Core.Identity;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Application.Tests.Changes;

public sealed class ChangeLogSpec : IDisposable
{
    private readonly FakeTimeProvider clock = new();
    private readonly TaskCompletionSource release = new();
    private readonly FakeChanges store;
    private readonly ChangeLog log;
    private long stepIds;

    public ChangeLogSpec()
    {
        store = new FakeChanges(clock);
        log = new ChangeLog(store, clock, NullLogger<ChangeLog>.Instance);
    }

    public void Dispose() => log.Dispose();

    [Fact]
    public async Task Updates_that_arrive_during_a_write_are_batched_into_the_next_write()
    {
        store.Blocker = release.Task;
        var first = AddAsync("first");
        await Until.TrueAsync("the first write has begun", () => store.Writes == 1);
        var rest = Enumerable.Range(0, 900).Select(i => AddAsync(i % 2 == 0 ? "group" : $"c{i}")).ToList();
        Assert.False(first.IsCompleted);

        release.SetResult();
        await Task.WhenAll([first, .. rest]);

        Assert.Equal((2, 450), (store.Writes, (await FindAsync("group")).Items));
    }

    [Fact]
    public async Task An_unresponsive_store_delays_only_one_request_and_loses_no_change()
    {
        await AddAsync("old");
        store.Blocker = release.Task;
        var first = AddAsync("first");
        clock.Advance(ChangeLog.MaxWriteWait);
        await first;
        Assert.True(AddAsync("second").IsCompleted);

        var latest = FindAsync(FindChange.LatestChangeId);
        clock.Advance(ChangeLog.FlushTimeout);
        await Assert.ThrowsAsync<SchedulerUnavailableException>(() => latest);

        release.SetResult();
        Assert.True(await FindAsync(FindChange.LatestChangeId) is { Header.Id: "second", PrecedesGap: false });
    }

    [Fact]
    public async Task A_failed_write_is_retried()
    {
        store.Fails = true;
        var added = AddAsync("a");
        await AdvanceUntilAsync(() => store.Writes >= 2);

        store.Fails = false;
        await AdvanceUntilAsync(() => store.Stored == 1);

        await added;
        Assert.Equal(1, (await FindAsync("a")).Items);
    }

    [Fact]
    public async Task An_update_that_overflows_the_queue_is_recorded_as_a_gap_in_the_change_log()
    {
        store.Blocker = release.Task;
        var added = Enumerable.Range(0, 9).Select(i => AddAsync($"c{i}", ChangeLog.MaxQueuedBytes / 8)).ToList();

        release.SetResult();
        await Task.WhenAll(added);

        Assert.True(await FindAsync(FindChange.LatestChangeId) is { Header.Id: "c6", PrecedesGap: true });
    }

    [Fact]
    public async Task Skips_recording_without_delay_when_the_scheduler_runs_an_earlier_release()
    {
        await AddAsync("old");
        store.IsSupported = false;

        Assert.True(AddAsync("lost").IsCompleted);
        Assert.Contains(
            "0.2.0",
            (await Assert.ThrowsAsync<SchedulerUnavailableException>(() => FindAsync("old"))).Message
        );
        Assert.Equal(1, store.Writes);

        store.IsSupported = true;
        await AdvanceUntilAsync(() => store.Stored == 2);
        Assert.True(await FindAsync(FindChange.LatestChangeId) is { Header.Id: "old", PrecedesGap: true });
    }

    private Task AdvanceUntilAsync(Func<bool> condition) => Until.TrueAsync("the log has tried again", () =>
        {
            clock.Advance(ChangeLog.RetryDelay);
            return condition();
        });

    private Task AddAsync(string id, int bytes = 10) =>
        log.AddAsync(
            new ChangeUpdate(new ChangeHeader(id, Caller.Anonymous, "", clock.GetUtcNow()))
            {
                Steps =
                [
                    new RecordedStep(StepTarget.Job, $"j{++stepIds}", StepAction.Deleted, new string('x', bytes))
                    {
                        Id = stepIds,
                    },
                ],
            }
        );

    private async Task<ChangeSummary> FindAsync(string id) =>
        (await log.AskAsync(new FindChange(Caller.Anonymous, id), CancellationToken.None)).Changes.Single();
}
