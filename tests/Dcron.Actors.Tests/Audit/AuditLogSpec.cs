using Akka.Actor;
using Dcron.Actors.Audit;
using Dcron.Actors.Protocol;
using Dcron.Core.Audit;
using Dcron.Runners.Tests;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Audit;

/// <summary>An API node's audit log, written through two scheduler nodes. The first node's store is down.</summary>
public sealed class AuditLogSpec : Akka.TestKit.Xunit.TestKit
{
    private static readonly AuditEntry PauseRequest = new(
        new AuditCaller("token", "deploy", "id1", "192.0.2.7", "api"),
        "job.pause",
        "job/backup"
    );

    private readonly FakeTimeProvider clock = new();
    private readonly FakeAuditStore store = new();
    private readonly AuditLog audit;

    public AuditLogSpec()
    {
        audit = new AuditLog(
            new AuditClient(new[] { Start(new FakeAuditStore { IsDown = true }), Start(store) }.AsReadOnly, Patience),
            "a",
            clock,
            Sys.Log
        );

        ICanTell Start(FakeAuditStore own) =>
            Sys.ActorOf(Props.Create(() => new AuditActor(own, TimeSpan.FromDays(366), clock)));
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Records_the_request_before_the_change_and_the_outcome_before_responding()
    {
        await RecordAsync(() => Assert.Equal(AuditOutcome.Unknown, Assert.Single(store.All).Outcome));

        Assert.Equal(
            PauseRequest.WithDoneOutcome() with
            {
                Id = store.All[0].Id,
                At = clock.GetUtcNow(),
                Node = "a",
            },
            Assert.Single(store.All)
        );
        await Runs.Until(
            () => store.TrimmedBefore == clock.GetUtcNow().AddDays(-366),
            "what is older than a year is removed"
        );
    }

    [Fact]
    public async Task Rejects_a_change_that_it_cannot_record()
    {
        store.IsDown = true;

        var refusal = await Assert.ThrowsAsync<SchedulerUnavailableException>(() =>
            RecordAsync(() => Assert.Fail("It was done."))
        );

        Assert.Matches("^Nothing was changed.*the disk is full", refusal.Message);
    }

    [Fact]
    public async Task Records_the_outcome_once_the_store_recovers()
    {
        await RecordAsync(() => store.IsDown = true);
        Assert.Equal(AuditOutcome.Unknown, store.All[0].Outcome);

        store.IsDown = false;
        clock.Advance(AuditLog.RetryInterval);

        await Runs.Until(() => store.All is [{ Outcome: AuditOutcome.Done }], "the outcome is there");
    }

    [Fact]
    public async Task Backs_off_while_the_store_is_down()
    {
        await RecordAsync(() => store.IsDown = true);
        var before = store.WriteCount;

        for (var tick = 0; tick < 60; tick++)
        {
            clock.Advance(AuditLog.RetryInterval);
            await audit.RetryIfDueAsync();
        }

        Assert.InRange(store.WriteCount - before, 10, 16);
    }

    [Fact]
    public async Task Logs_unwritten_entries_on_shutdown()
    {
        await RecordAsync(() => store.IsDown = true);
        await EventFilter
            .Warning(contains: "\"outcome\":\"Done\"")
            .ExpectOneAsync(Patience, () => audit.CloseAsync(Patience), Cancel);
    }

    [Fact]
    public async Task Leaves_the_outcome_unknown_if_the_scheduler_does_not_respond()
    {
        await Assert.ThrowsAsync<SchedulerUnavailableException>(() =>
            RecordAsync(() => throw new SchedulerUnavailableException("no answer"))
        );
        Assert.Equal(AuditOutcome.Unknown, Assert.Single(store.All).Outcome);
    }

    [Fact]
    public async Task Aggregates_a_flood_of_anonymous_denials_but_keeps_authenticated_callers()
    {
        for (var i = 0; i < 1000; i++)
            audit.RecordEvent(
                new AuditEntry(
                    new AuditCaller("anonymous", $"x{i / 2}", "", "", "api"),
                    "request",
                    "a\0\n"
                ).WithOutcome(AuditOutcome.Denied, "")
            );
        audit.RecordEvent(PauseRequest.WithOutcome(AuditOutcome.Denied, "no right"));
        await audit.CloseAsync(Patience);

        Assert.Equal(
            [1, 960, .. Enumerable.Repeat(2, AuditAggregator.MaxEntriesPerCaller)],
            store.All.Select(entry => entry.Count)
        );
        Assert.Equal((PauseRequest.Who, "a  "), (store.All[0].Who, store.All[^1].Thing));
    }

    [Fact]
    public async Task Pages_through_the_entries_that_match_a_query()
    {
        var start = clock.GetUtcNow();
        for (var second = 0; second < 3; second++, clock.Advance(TimeSpan.FromSeconds(1)))
            await Task.WhenAll(
                Enumerable
                    .Range(0, 300)
                    .Select(i =>
                        RecordAsync(() => { }, PauseRequest with { Action = i % 3 == 0 ? "job.run" : "jobs.x" })
                    )
            );
        var query = new AuditQuery
        {
            Who = "id1",
            Action = "job",
            From = start.AddSeconds(1),
            To = start.AddSeconds(2),
        };

        var first = await audit.ListAsync(query, null, 70, Cancel);
        var rest = await audit.ListAsync(query, first.Next, 70, Cancel);

        Assert.Equal((70, 30, null), (first.Items.Length, rest.Items.Length, rest.Next));
        Assert.Equal(
            store.All.Where(entry => entry.At == query.From && entry.Action == "job.run"),
            first.Items.Concat(rest.Items)
        );
    }

    private Task<bool> RecordAsync(Action change, AuditEntry? asked = null) =>
        audit.RunAuditedChangeAsync(
            asked ?? PauseRequest,
            () =>
            {
                change();
                return Task.FromResult(true);
            },
            (entry, _) => entry.WithDoneOutcome(),
            Cancel
        );

    private sealed class FakeAuditStore : IAuditStore
    {
        private readonly System.Collections.Concurrent.ConcurrentDictionary<string, AuditEntry> entriesById = [];

        public bool IsDown { get; set; }

        public int WriteCount { get; private set; }

        public DateTimeOffset TrimmedBefore { get; private set; }

        public List<AuditEntry> All =>
            [.. entriesById.Values.OrderByDescending(entry => entry.Id, StringComparer.Ordinal)];

        public Task WriteAsync(IReadOnlyList<AuditEntry> entries, CancellationToken cancel)
        {
            WriteCount++;
            if (IsDown)
                throw new IOException("the disk is full");
            foreach (var entry in entries)
                entriesById[entry.Id] = entry;
            return Task.CompletedTask;
        }

        public Task<IReadOnlyList<AuditEntry>> ReadAsync(
            string? thing,
            string? before,
            int limit,
            CancellationToken cancel
        ) =>
            Task.FromResult<IReadOnlyList<AuditEntry>>([
                .. All.Where(entry => string.CompareOrdinal(entry.Id, before ?? "~") < 0).Take(limit),
            ]);

        public Task DeleteOlderThanAsync(DateTimeOffset before, CancellationToken cancel) =>
            Task.FromResult(TrimmedBefore = before);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
