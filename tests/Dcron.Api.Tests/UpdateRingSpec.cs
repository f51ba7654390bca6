using Dcron.Api.Native;
using Dcron.Application.Events;
using Dcron.Core.Updates;

namespace Dcron.Api.Tests;

public sealed class UpdateRingSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private readonly UpdateRing ring = new("g", capacity: 4);

    [Fact]
    public void Numbers_updates_and_returns_those_after_a_given_number()
    {
        AddTermUpdates(1, 2, 3);

        Assert.Equal(3, ring.LastSequenceNumber);
        Assert.Equal([1L, 2, 3], GetTerms(ring.ReadAfter(0, 10, out var missed, out _)));
        Assert.False(missed);
        Assert.Equal([3L], GetTerms(ring.ReadAfter(2, 10, out _, out _)));
        Assert.Equal([1L, 2], GetTerms(ring.ReadAfter(0, 2, out _, out _)));
        Assert.Empty(ring.ReadAfter(3, 10, out missed, out _));
        Assert.False(missed);
    }

    [Theory]
    [InlineData(2, false, new long[] { 3, 4, 5, 6 })]
    [InlineData(1, true, new long[] { 3, 4, 5, 6 })]
    [InlineData(5, false, new long[] { 6 })]
    public void Reports_missed_updates_after_they_are_overwritten(long after, bool misses, long[] rest)
    {
        AddTermUpdates(1, 2, 3);
        AddTermUpdates(4, 5, 6);

        Assert.Equal(rest, GetTerms(ring.ReadAfter(after, 10, out var missed, out _)));
        Assert.Equal(misses, missed);
    }

    [Fact]
    public void Signals_waiting_readers_when_an_update_arrives()
    {
        ring.ReadAfter(0, 10, out _, out var changed);
        Assert.False(changed.IsCompleted);

        AddTermUpdates(1);
        Assert.True(changed.IsCompletedSuccessfully);
        ring.ReadAfter(1, 10, out _, out changed);
        Assert.False(changed.IsCompleted);
    }

    [Theory]
    [InlineData("g-7", 7L)]
    [InlineData("g-0", 0L)]
    [InlineData("h-7", null)]
    [InlineData("g-", null)]
    [InlineData("g--1", null)]
    [InlineData("g-1x", null)]
    [InlineData("g-99999999999999999999", null)]
    [InlineData("", null)]
    public void Parses_only_valid_event_ids_of_its_own_generation(string text, long? place) =>
        Assert.Equal(place, EventPosition.ParseOrNull("g", text));

    private void AddTermUpdates(params long[] terms) =>
        ring.Add(new UpdateBatch([.. terms.Select(t => new Update.TermBegan(Noon, t, "n1"))]));

    private static IEnumerable<long> GetTerms(IEnumerable<NumberedUpdate> found) =>
        found.Select(f => ((Update.TermBegan)f.Update).Term);
}
