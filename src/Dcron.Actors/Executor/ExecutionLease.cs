using Akka.Actor;
using Dcron.Core.Membership;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Executor;

/// <summary>
/// Leave to start armed work, for a while after scheduler nodes have confirmed that this node belongs. Where they keep a list in the store it
/// takes one that has just read there that both belong, or the word of every one of them that it has not taken this node out: so nobody can
/// have given its work away. Where there is no list it takes as many as would live on after a split: most of them, or half of them with the
/// one of the lowest address. Counted from the moment the confirmation was asked for, on a clock that also counts suspend: an answer that lay
/// in a buffer while this process was stopped grants nothing.
/// </summary>
internal sealed class ExecutionLease(TimeSpan length, IBootClock clock)
{
    private readonly long length = (long)length.TotalMilliseconds;
    private readonly Dictionary<Address, Confirmation> confirmed = [];
    private IReadOnlyList<Address> schedulers = [];
    private IReadOnlyList<Address> all = [];
    private long? since;
    private long? asked;

    /// <summary>The stamp for the next request.</summary>
    /// <param name="schedulers">All scheduler-role members as this node sees them, reachable or not, the lowest address first.</param>
    /// <param name="coming">Those that are joining.</param>
    public long Ask(IReadOnlyList<Address> schedulers, IReadOnlyList<Address>? coming = null)
    {
        (this.schedulers, all) = (schedulers, coming is { Count: > 0 } ? [.. schedulers, .. coming] : schedulers);
        foreach (var gone in confirmed.Keys.Except(all).ToList()) confirmed.Remove(gone);
        since = Since();
        var now = clock.Milliseconds;
        asked ??= now;
        return now;
    }

    /// <summary>There is none, although it has been asked for since as long as one lasts: too few answer.</summary>
    public bool IsMissing => !IsValid && asked is { } at && clock.Milliseconds - at >= length;

    public bool IsValid => since is { } at && clock.Milliseconds - at < length;

    /// <param name="stamp">Of the request that was answered.</param>
    public void Confirm(Address by, long stamp, MembershipVerdict word = default)
    {
        var known = confirmed.GetValueOrDefault(by);
        if (stamp > clock.Milliseconds || (known is not null && stamp <= known.Stamp)) return;
        // It had read that when it answered, or before: no later than it was asked.
        var readAt = word.LookAge is { } age ? stamp - (long)Math.Ceiling(age.TotalMilliseconds) : known?.ReadAt;
        confirmed[by] = new Confirmation(stamp, word.HasList, word.Spares, word.HasList && !word.Spares ? null : readAt);
        since = Since();
    }

    private long? Since() => confirmed.Values.Any(c => c.HasList) ? SinceByList() : SinceByMost();

    private long? SinceByList()
    {
        var read = confirmed.Values.Max(c => c.ReadAt);
        var isSpared = all.Count > 0 && all.All(a => confirmed.TryGetValue(a, out var c) && c.Spares);
        var spared = isSpared ? all.Min(a => confirmed[a].Stamp) : (long?)null;
        return read > spared || spared is null ? read : spared;
    }

    // The latest moment from which on enough of them have confirmed.
    private long? SinceByMost()
    {
        var (count, lowest) = (0, false);
        foreach (var (by, stamp) in confirmed.Where(c => schedulers.Contains(c.Key)).Select(c => (c.Key, c.Value.Stamp)).OrderByDescending(c => c.Stamp))
        {
            count++;
            lowest |= by == schedulers[0];
            if (2 * count > schedulers.Count || (lowest && 2 * count == schedulers.Count)) return stamp;
        }

        return null;
    }

    /// <param name="ReadAt">When it asked for what it has read in the store, at the latest.</param>
    private sealed record Confirmation(long Stamp, bool HasList, bool Spares, long? ReadAt);
}
