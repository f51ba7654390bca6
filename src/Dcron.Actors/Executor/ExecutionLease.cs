namespace Dcron.Actors.Executor;

/// <summary>Permission to start armed attempts, valid for a short time after scheduler nodes confirm that this node is
/// a member. With a membership table, either one scheduler node must have just found itself and this node in the table,
/// or all must confirm that they have not downed this node. Either way, this node's work cannot have been reassigned.
/// Without a table, the side that would survive a split must confirm: a majority, or half including the lowest address.
/// The lease counts from the request, on a clock that includes suspend, so a response that was buffered while this
/// process was frozen grants nothing.</summary>
internal sealed class ExecutionLease(TimeSpan length, IBootClock clock, TimeProvider wallClock)
{
    private readonly long length = (long)length.TotalMilliseconds;
    private readonly Dictionary<Address, Confirmation> confirmationsByNode = [];
    private IReadOnlyList<Address> schedulers = [];
    private IReadOnlyList<Address> schedulersIncludingJoining = [];
    private long? validFrom;
    private long? firstRequestAt;
    private bool hasNewConfirmer;
    private long lastClockJumpAt = long.MinValue;
    private (DateTimeOffset Time, long Timestamp) lastClockReading = (wallClock.GetUtcNow(), wallClock.GetTimestamp());

    /// <summary>Updates the set of scheduler nodes and returns the timestamp for the next request.</summary>
    /// <param name="schedulers">All scheduler-role members as this node sees them, reachable or not, the lowest address
    /// first.</param>
    /// <param name="joining">Scheduler nodes that are joining.</param>
    public long BeginRequest(IReadOnlyList<Address> schedulers, IReadOnlyList<Address>? joining = null)
    {
        var all = joining is { Count: > 0 } ? [.. schedulers, .. joining] : schedulers;
        if (
            !schedulers.SequenceEqual(this.schedulers)
            || !all.SequenceEqual(schedulersIncludingJoining)
            || hasNewConfirmer
        )
        {
            this.schedulers = schedulers;
            schedulersIncludingJoining = all;
            hasNewConfirmer = false;
            foreach (var gone in confirmationsByNode.Keys.Except(all).ToList())
                confirmationsByNode.Remove(gone);
            validFrom = ComputeValidFrom();
        }

        DetectClockJump();
        var now = clock.ElapsedMilliseconds;
        firstRequestAt ??= now;
        return now;
    }

    /// <summary>Whether there is no valid lease although the first request is at least one lease period old.</summary>
    public bool IsRenewalOverdue => !IsValid && firstRequestAt is { } at && clock.ElapsedMilliseconds - at >= length;

    public bool IsValid
    {
        get
        {
            DetectClockJump();
            return validFrom is { } at && at >= lastClockJumpAt && clock.ElapsedMilliseconds - at < length;
        }
    }

    /// <param name="stamp">The timestamp of the answered request.</param>
    public void RecordConfirmation(Address by, long stamp, MembershipVerdict verdict = default)
    {
        var known = confirmationsByNode.GetValueOrDefault(by);
        if (stamp > clock.ElapsedMilliseconds || (known is not null && stamp <= known.RequestedAt))
            return;
        // The verdict says how long ago the membership table was read. Subtracting that age from the request time gives
        // a safe lower bound for the time of the read.
        var readAt = verdict.ObservationAge is { } age
            ? stamp - (long)Math.Ceiling(age.TotalMilliseconds)
            : known?.TableReadAt;
        var tableReadAt = verdict.HasMembershipTable && !verdict.IsExecutorMember ? null : readAt;
        hasNewConfirmer |= known is null;
        confirmationsByNode[by] = new(stamp, verdict.HasMembershipTable, verdict.IsExecutorMember, tableReadAt);
        validFrom = ComputeValidFrom();
    }

    // Some hypervisors stop the boot clock while a machine is paused, and then set its wall clock forward. The attempts
    // that become due by that jump may have moved, so they need a lease that began after it.
    private void DetectClockJump()
    {
        var (time, timestamp) = lastClockReading;
        lastClockReading = (wallClock.GetUtcNow(), wallClock.GetTimestamp());
        var jump = lastClockReading.Time - time - wallClock.GetElapsedTime(timestamp, lastClockReading.Timestamp);
        if (jump > Instants.MaxClockSkew)
            lastClockJumpAt = clock.ElapsedMilliseconds;
    }

    private long? ComputeValidFrom() =>
        confirmationsByNode.Values.Any(c => c.HasMembershipTable)
            ? ComputeValidFromTable()
            : ComputeValidFromMajority();

    private long? ComputeValidFromTable()
    {
        var read = confirmationsByNode.Values.Max(c => c.TableReadAt);
        bool HasNotDowned(Address node) => confirmationsByNode.TryGetValue(node, out var c) && c.HasNotDownedExecutor;
        var isSpared = schedulersIncludingJoining.Count > 0 && schedulersIncludingJoining.All(HasNotDowned);
        var spared = isSpared ? schedulersIncludingJoining.Min(a => confirmationsByNode[a].RequestedAt) : (long?)null;
        return read > spared || spared is null ? read : spared;
    }

    // Returns the latest request timestamp such that a quorum of scheduler nodes has confirmed that request or a later
    // one. Null if there is no quorum.
    private long? ComputeValidFromMajority()
    {
        var count = 0;
        var lowest = false;
        var ofSchedulers = confirmationsByNode.Where(c => schedulers.Contains(c.Key));
        foreach (var (by, confirmation) in ofSchedulers.OrderByDescending(c => c.Value.RequestedAt))
        {
            count++;
            lowest |= by == schedulers[0];
            if (2 * count > schedulers.Count || (lowest && 2 * count == schedulers.Count))
                return confirmation.RequestedAt;
        }

        return null;
    }

    /// <param name="TableReadAt">A lower bound for when the confirming node last read the membership table.</param>
    private sealed record Confirmation(
        long RequestedAt,
        bool HasMembershipTable,
        bool HasNotDownedExecutor,
        long? TableReadAt
    );
}
