using Akka.Actor;
using Dcron.Core.Membership;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Executor;

/// <summary>Permission to start armed attempts, valid for a short time after scheduler nodes confirm that this node is a member. With a membership table, it needs either one scheduler node that has just read both nodes in the table, or all of them confirming that they have not downed this node. Either way, its work cannot have been reassigned. Without a table, it needs the side that would survive a split: a majority, or half including the lowest address. The lease counts from the request, on a clock that includes suspend, so a response that was buffered while this process was frozen grants nothing.</summary>
internal sealed class ExecutionLease(TimeSpan length, IBootClock clock)
{
    private readonly long length = (long)length.TotalMilliseconds;
    private readonly Dictionary<Address, Confirmation> confirmed = [];
    private IReadOnlyList<Address> schedulers = [];
    private IReadOnlyList<Address> all = [];
    private long? since;
    private long? asked;

    /// <summary>Updates the set of scheduler nodes and returns the timestamp for the next request.</summary>
    /// <param name="schedulers">All scheduler-role members as this node sees them, reachable or not, the lowest address first.</param>
    /// <param name="coming">Scheduler nodes that are joining.</param>
    public long Ask(IReadOnlyList<Address> schedulers, IReadOnlyList<Address>? coming = null)
    {
        (this.schedulers, all) = (schedulers, coming is { Count: > 0 } ? [.. schedulers, .. coming] : schedulers);
        foreach (var gone in confirmed.Keys.Except(all).ToList()) confirmed.Remove(gone);
        since = Since();
        var now = clock.Milliseconds;
        asked ??= now;
        return now;
    }

    /// <summary>Whether there is no valid lease although the first request is at least one lease period old.</summary>
    public bool IsMissing => !IsValid && asked is { } at && clock.Milliseconds - at >= length;

    public bool IsValid => since is { } at && clock.Milliseconds - at < length;

    /// <param name="stamp">The timestamp of the answered request.</param>
    public void Confirm(Address by, long stamp, MembershipVerdict word = default)
    {
        var known = confirmed.GetValueOrDefault(by);
        if (stamp > clock.Milliseconds || (known is not null && stamp <= known.Stamp)) return;
        // Subtract the read's age from the request time, which gives a safe lower bound for when the table was read.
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

    // The latest timestamp since which a quorum has confirmed.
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

    /// <param name="ReadAt">A lower bound for when the confirming node last read the membership table.</param>
    private sealed record Confirmation(long Stamp, bool HasList, bool Spares, long? ReadAt);
}
