namespace Dcron.Core.Nodes;

/// <summary>Decides when a node is absent, retired and finally dropped.</summary>
public static class NodeRecordRules
{
    /// <summary>Applies to nodes without <c>dcron.node.forget-after</c>.</summary>
    public static readonly TimeSpan MaxAbsence = TimeSpan.FromDays(7);

    // Long enough for the partitions, the alerts and the trust list to act on a retirement.
    private static readonly TimeSpan RetiredRetention = TimeSpan.FromHours(1);

    // No node could return while there was no scheduler.
    private static readonly TimeSpan ReconnectPeriod = TimeSpan.FromMinutes(5);

    /// <summary>The changes that follow from the connected nodes and from the time. Both lists may be limited to
    /// the same names.</summary>
    public static NodeRecordEntry Review(IReadOnlyDictionary<string, NodeRecord> records, NodeObservation seen)
    {
        List<NodeRecord> changed = [];
        List<string> dropped = [];
        foreach (var node in seen.Connected.Values)
            if (records.GetValueOrDefault(node.Name) is not { IsOffline: false } known || known.Process != node.Process)
                changed.Add(node with { Since = seen.Now });
        foreach (var record in records.Values.Where(record => !seen.Connected.ContainsKey(record.Name)))
        {
            if (ReviewDisconnected(record, seen) is { } next)
                changed.Add(next);
            else if (record.State == NodeState.Retired && HasLasted(record, RetiredRetention, seen))
                dropped.Add(record.Name);
        }
        return new([.. changed], [.. dropped]);
    }

    /// <param name="isLeaving">Whether a connected node is about to shut down. Otherwise it stays as it is.</param>
    /// <param name="key">As in <see cref="NodeRecord.Key"/>.</param>
    public static NodeRecord Retire(
        NodeRecord record,
        string why,
        bool isLeaving,
        DateTimeOffset now,
        string key = ""
    ) =>
        record.State switch
        {
            _ when record.IsDecommissioned && record.Key == key => record,
            _ when record.IsOffline => Enter(record, NodeState.Retired, why, now) with
            {
                IsDecommissioned = true,
                Key = key,
            },
            NodeState.Connected when isLeaving => Enter(record, NodeState.Leaving, why, now),
            _ => record,
        };

    /// <summary>Whether the node's key may expire and be left out of a CA rotation. That locks the machine out, so it
    /// takes an operator's action or setting, and not just a long absence.</summary>
    public static bool ReleasesKey(NodeRecord record) =>
        record.State == NodeState.Retired
        && (record.ForgetAfter > TimeSpan.Zero || record.Reason != DescribeAbsence(MaxAbsence));

    public static bool WasRetiredByOperator(NodeRecord record) =>
        ReleasesKey(record) && record.Reason != DescribeAbsence(record.ForgetAfter);

    private static string DescribeAbsence(TimeSpan period) => $"it was absent for {DurationText.Format(period)}";

    /// <summary>Null if nothing changes.</summary>
    private static NodeRecord? ReviewDisconnected(NodeRecord record, NodeObservation seen)
    {
        var limit = record.ForgetAfter > TimeSpan.Zero ? record.ForgetAfter : MaxAbsence;
        return record.State switch
        {
            _ when record.IsDecommissioned => null,
            _ when seen.IsRevoked(record.Name) => Enter(record, NodeState.Retired, "it was revoked", seen.Now) with
            {
                IsDecommissioned = true,
            },
            NodeState.Retired => null,
            NodeState.Leaving => Enter(record, NodeState.Retired, record.Reason, seen.Now) with
            {
                IsDecommissioned = record.ForgetAfter > TimeSpan.Zero,
            },
            NodeState.Connected => Enter(record, NodeState.Absent, seen.WhyGone(record.Process), seen.Now),
            _ when HasLasted(record, limit, seen) => Enter(
                record,
                NodeState.Retired,
                DescribeAbsence(limit),
                seen.Now
            ) with
            {
                IsDecommissioned = record.ForgetAfter > TimeSpan.Zero,
            },
            _ => null,
        };
    }

    private static bool HasLasted(NodeRecord record, TimeSpan period, NodeObservation seen) =>
        seen.Now - record.Since >= period
        && seen.Now - seen.TermStartedAt >= (period < ReconnectPeriod ? period : ReconnectPeriod);

    private static NodeRecord Enter(NodeRecord record, NodeState state, string why, DateTimeOffset now) =>
        record with
        {
            State = state,
            Reason = why,
            Since = now,
        };
}

/// <param name="Connected">The members and the admitted linked executors, by name.</param>
/// <param name="WhyGone">Why a process is no longer connected, as a clause.</param>
public sealed record NodeObservation(
    IReadOnlyDictionary<string, NodeRecord> Connected,
    Func<Incarnation, string> WhyGone,
    Func<string, bool> IsRevoked,
    DateTimeOffset TermStartedAt,
    DateTimeOffset Now
);
