using Dcron.Core.Nodes;

namespace Dcron.Core.Membership;

/// <summary>Proves when the last execution lease of a downed member ended, so that attempts due later need not stay in
/// doubt.</summary>
/// <remarks>
/// A lease counts from a time that is no later than the confirmations that it rests on, which are one of these:
/// <list type="number">
/// <item>One from a node that has read a table with itself in it and the executor not downed. The lease then also
/// counts from no later than the start of that read.</item>
/// <item>One from every scheduler node that the executor knows. If the downing is <see cref="ListChange.Free"/>, these
/// include its writer, which must be a survivor.</item>
/// </list>
/// So the last lease began no later than the latest of these times, which cover every node that was ever in the table:
/// <list type="bullet">
/// <item>For a survivor of the downing, its last confirmation. It gives none after reading the downing, and its next
/// heartbeat states the age of the last one. Without that statement from every survivor, nothing is proven.</item>
/// <item>For a node that the same change downed, such as the executor itself, its last heartbeat before the downing.
/// Each read follows a heartbeat, so the read that first shows the downing also shows that heartbeat or a later
/// one.</item>
/// <item>For a node that left the table earlier, the time when this node saw it gone.</item>
/// </list>
/// Nodes that join the table later have never confirmed the executor from a table. All times are upper bounds on this
/// node's boot clock, so only the result needs a wall clock.
/// </remarks>
internal sealed class LeaseTracker
{
    /// <summary>How long former members and unproven downings are kept.</summary>
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(1);

    private readonly Dictionary<Incarnation, LeaseHolder> holders = [];
    private readonly List<Downing> unprovenDownings = [];
    private readonly List<(Incarnation Process, TimeSpan EndsAt, TimeSpan ClockLead)> lastLeases = [];
    private MemberList? lastTable;
    private TimeSpan lastDepartureSeenAt;

    public void RecordGossip(GossipView seen, TimeSpan now)
    {
        foreach (var member in seen.Nodes)
            RecordSighting(member.Node.Process, now).LeaseDuration = member.LeaseDuration;
        foreach (var (process, holder) in holders)
            if (now - holder.SeenAt > Retention)
                holders.Remove(process);
    }

    public void RecordConfirmation(Incarnation executor, TimeSpan clockLead, TimeSpan now)
    {
        var holder = RecordSighting(executor, now);
        holder.ConfirmedAt = now;
        holder.WasConfirmed = true;
        holder.ClockLead = clockLead > TimeSpan.Zero ? clockLead : TimeSpan.Zero;
    }

    public bool HasConfirmed(Incarnation executor) => holders.GetValueOrDefault(executor) is { WasConfirmed: true };

    public LeaseTrace CreateTrace(MemberList table, TimeSpan now)
    {
        var confirmedAt = now - Retention;
        foreach (var (process, holder) in holders)
            if (holder.ConfirmedAt > confirmedAt && table.FindDowningChange(process) is not null)
                confirmedAt = holder.ConfirmedAt;
        return new LeaseTrace(table.Number, now - confirmedAt);
    }

    /// <param name="table">Null if no table decides membership.</param>
    /// <param name="heartbeats">Must have recorded the same read.</param>
    /// <param name="readAt">When the read completed.</param>
    public void RecordRead(MemberList? table, HeartbeatMonitor heartbeats, TimeSpan readAt)
    {
        if (lastTable is null || table is null || table.Number > lastTable.Number + 1)
            lastDepartureSeenAt = readAt;
        else if (table.Number > lastTable.Number)
            RecordChange(lastTable, table, heartbeats, readAt);
        lastTable = table;
        unprovenDownings.RemoveAll(downing => TryProve(downing, heartbeats) || readAt - downing.SeenAt > Retention);
    }

    /// <summary>Returns each downed member once, as soon as its last lease has provably expired.</summary>
    /// <param name="at">The wall clock, read no earlier than <paramref name="now"/>.</param>
    public ImmutableArray<ExpiredLease> TakeExpiredLeases(TimeSpan now, DateTimeOffset at)
    {
        var expired = lastLeases.FindAll(lease => lease.EndsAt <= now);
        lastLeases.RemoveAll(expired.Contains);
        var latestClock = at + Instants.MaxClockSkew;
        return [.. expired.Select(x => new ExpiredLease(x.Process, latestClock + x.ClockLead - (now - x.EndsAt)))];
    }

    private void RecordChange(MemberList before, MemberList after, HeartbeatMonitor heartbeats, TimeSpan readAt)
    {
        var change = after.Changes[^1];
        var departed = before.Members.RemoveAll(m => after.Contains(m.Process));
        if (change is { Kind: ListChangeKind.TakenOut, Free: true } && after.Members.Any(m => m.Name == change.By))
        {
            // The next process of a node overwrites its heartbeat. Older releases may read before their heartbeat is
            // visible. In both cases, the downing itself is the only bound.
            var lastReads = departed.Select(m => heartbeats.FindLeaseTrace(m.Process)?.WrittenBy ?? readAt);
            unprovenDownings.Add(new(change, after.Members, lastReads.Append(lastDepartureSeenAt).Max(), readAt));
        }

        if (!departed.IsEmpty)
            lastDepartureSeenAt = readAt;
    }

    private bool TryProve(Downing downing, HeartbeatMonitor heartbeats)
    {
        var renewedBy = downing.LastReadByFormerMember;
        foreach (var survivor in downing.Survivors)
        {
            if (heartbeats.FindLeaseTrace(survivor.Process) is not { } found)
                return false;
            if (found.Trace.TableNumber < downing.Change.Number)
                return false;
            if (found.WrittenBy - found.Trace.ConfirmationAge is var confirmedBy && confirmedBy > renewedBy)
                renewedBy = confirmedBy;
        }

        foreach (var node in downing.Change.Nodes)
            if (holders.GetValueOrDefault(node.Process) is { LeaseDuration: { } duration } holder)
                lastLeases.Add((node.Process, renewedBy + duration, holder.ClockLead));
        return true;
    }

    // The first sighting counts as a confirmation. The bound then also covers the node's previous processes, whose
    // attempts share its fate.
    private LeaseHolder RecordSighting(Incarnation process, TimeSpan now)
    {
        if (!holders.TryGetValue(process, out var holder))
            holders[process] = holder = new LeaseHolder { ConfirmedAt = now };
        holder.SeenAt = now;
        return holder;
    }

    private sealed record Downing(
        ListChange Change,
        ImmutableArray<ListedNode> Survivors,
        TimeSpan LastReadByFormerMember,
        TimeSpan SeenAt
    );

    private sealed class LeaseHolder
    {
        public TimeSpan? LeaseDuration { get; set; }
        public TimeSpan SeenAt { get; set; }
        public TimeSpan ConfirmedAt { get; set; }
        public bool WasConfirmed { get; set; }

        /// <summary>How far its wall clock was last measured to be ahead of this node's.</summary>
        public TimeSpan ClockLead { get; set; }
    }
}

/// <summary>A downed member whose last execution lease has expired.</summary>
/// <param name="StoppedBy">It started nothing after this time, by its own clock.</param>
public sealed record ExpiredLease(Incarnation Process, DateTimeOffset StoppedBy);
