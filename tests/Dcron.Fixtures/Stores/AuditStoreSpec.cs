using Dcron.Actors.Audit;
using Dcron.Core.Audit;

namespace Dcron.Fixtures;

/// <summary>Contract tests for every <see cref="IAuditStore"/>.</summary>
public abstract class AuditStoreSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Returns_entries_from_two_writers_newest_first_until_they_are_trimmed()
    {
        var open = await CreateStoreAsync();
        var all = Enumerable.Range(0, 150).Reverse().Select(Entry).ToList();
        await using (
            IAuditStore one = open(),
                other = open()
        )
            await Task.WhenAll(one.WriteAsync(all[..130], Cancel), other.WriteAsync(all[100..], Cancel));
        await using var store = open();

        AssertSameEntries(all, await store.ReadAsync(null, null, 200, Cancel));
        AssertSameEntries(all[11..14], await store.ReadAsync(null, all[10].Id, 3, Cancel));
        AssertSameEntries(
            all[11..].Where(entry => entry.Thing == "job/ä'"),
            await store.ReadAsync("job/ä'", AuditEntry.GetIdPrefix(all[10].At), 200, Cancel)
        );
        Assert.Empty(await store.ReadAsync("\0", null, 1, Cancel));

        await store.DeleteOlderThanAsync(all[3].At, Cancel);
        AssertSameEntries(all[..4], await store.ReadAsync(null, null, 200, Cancel));
        AssertSameEntries([all[1], all[3]], await store.ReadAsync("job/ä'", null, 200, Cancel));
    }

    [Fact]
    public async Task Accepts_maximum_size_entries_and_keeps_the_outcome_of_an_entry_that_is_written_again()
    {
        await using var store = (await CreateStoreAsync())();
        var large = $$"""{"a":"{{new string('x', 98_000)}}"}""";
        var asked = Enumerable
            .Range(0, 10)
            .Reverse()
            .Select(i => AuditSizeLimits.Truncate(Entry(i) with { Before = large, After = large }))
            .ToList();

        await store.WriteAsync(asked, Cancel);
        await store.WriteAsync([asked[0].WithDoneOutcome(), asked[1].WithOutcome(AuditOutcome.Unchanged, "")], Cancel);
        await store.WriteAsync([asked[0]], Cancel);

        AssertSameEntries(
            [asked[0].WithDoneOutcome() with { After = large }, .. asked[2..]],
            await store.ReadAsync(null, null, 200, Cancel)
        );
    }

    /// <summary>Creates an empty store and returns a function that opens it.</summary>
    protected abstract Task<Func<IAuditStore>> CreateStoreAsync();

    private static AuditEntry Entry(int i) =>
        new(
            new AuditCaller("token", "deploy", "id1", "192.0.2.7", "api"),
            "job.put",
            i % 2 == 0 ? "job/ä'" : "job/ä'/x"
        )
        {
            Id = AuditEntry.GetIdPrefix(Noon.AddSeconds(i)) + "-0a",
            At = Noon.AddSeconds(i),
            After = """{"a":"\u0000"}""",
        };

    private static void AssertSameEntries(IEnumerable<AuditEntry> expected, IEnumerable<AuditEntry> found) =>
        Assert.Equal(expected.Select(AuditJson.Serialize), found.Select(AuditJson.Serialize));
}
