using Dcron.Core.Findings;
using Dcron.Core.Health;
using Dcron.Core.Nodes;

namespace Dcron.Core.Alerts;

/// <summary>Raises alerts for the findings about nodes, the scheduler and the store. A finding must outlast a grace
/// period, so that a failover or restart does not alert.</summary>
public sealed class ClusterAlerts
{
    internal const string NodeKeyPrefix = "node/";

    private static readonly TimeSpan DownNodeRetention = TimeSpan.FromDays(7),
        SettlePeriod = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, DateTimeOffset> absentSince = [];
    private Dictionary<(AlertKind?, string, string), DateTimeOffset> presentSince = [];

    // A store outage also restarts the alert actor, so the first evaluation counts as its end.
    private DateTimeOffset storeDownAt = DateTimeOffset.MaxValue;

    /// <summary>The alerts that the active scheduler sends, which are all but outages.</summary>
    /// <param name="stalls">Unlike the health report, it lists every stall.</param>
    public AlertEntry EvaluateAtScheduler(
        ImmutableDictionary<string, Watch> watches,
        HealthReport health,
        StallReport stalls,
        TimeSpan nodeGrace,
        DateTimeOffset now
    )
    {
        // The outage alert already names the cause of a stuck partition.
        var isStoreDown = health.Cluster?.PartitionsDown > 0;
        if (isStoreDown || storeDownAt > now)
            storeDownAt = now;
        var stuck = FindingCode.ForStall(StallCauses.PartitionStuck);
        List<Finding> findings =
        [
            .. stalls.Stalls.Select(ClusterFindings.FromStall).Where(one => !isStoreDown || one.Code != stuck),
            .. health.Problems.Where(one => one.Code.Alert == AlertKind.Degraded && !HasJobAlert(one)),
        ];
        var nodes = health.Cluster is null
            ? new()
            : TrackNodes(watches, health.Cluster.Members, findings, nodeGrace, now);
        return AlertEntry.Merge([
            nodes,
            Evaluate(watches.RemoveRange(nodes.Forgotten), findings, "", GetGrace, CanEnd, now),
        ]);

        // A missing node cannot report whether its problem remains.
        bool CanEnd(Alert alert) =>
            alert.Kind == AlertKind.Stalled
                ? stalls.IsDetectorWarmedUp
                : health.Cluster is not null
                    && !findings.Exists(one => one.Code == FindingCode.NodeMissing && one.NodeName == alert.Node);

        TimeSpan GetGrace(Finding finding) =>
            finding.Code switch
            {
                // Stall detection has its own grace period, but lags behind a store's recovery.
                { Alert: AlertKind.Stalled } => finding.Code == stuck || finding.Since < storeDownAt
                    ? SettlePeriod
                    : TimeSpan.Zero,
                { Alert: AlertKind.NodeGone } or { StopsHeartbeat: true } => nodeGrace,
                // The next evaluation has the affected jobs of all partitions.
                _ when finding.Code == FindingCode.StoreRolledBack => TimeSpan.FromSeconds(2),
                _ => SettlePeriod,
            };

        // A line that has run before has a job, whose alert quotes the same problem.
        bool HasJobAlert(Finding finding) =>
            finding.Code == FindingCode.CrontabsProblem
            && watches
                .Values.SelectMany(watch => watch.Open.Concat(watch.Closed))
                .Any(open =>
                    open is { Reason: MissReason.LineInactive, IsOngoing: true }
                    && open.Cause.Contains(finding.Detail.Split(": ")[0] + ": ", StringComparison.Ordinal)
                );
    }

    /// <param name="canEnd">False if the source of that alert's findings did not respond.</param>
    public AlertEntry Evaluate(
        ImmutableDictionary<string, Watch> watches,
        IReadOnlyList<Finding> findings,
        string cluster,
        Func<Finding, TimeSpan> getGrace,
        Func<Alert, bool> canEnd,
        DateTimeOffset now
    )
    {
        presentSince = findings
            .Select(Identify)
            .Distinct()
            .ToDictionary(id => id, id => Instants.Earlier(presentSince.GetValueOrDefault(id, now), now));
        var present = findings.ToLookup(one => Alert.GetSubjectKey(one.Code.Alert!.Value, GetSubject(one)));
        List<AlertEntry> found = [];
        foreach (var same in present)
        {
            absentSince.Remove(same.Key);
            // The newest cause comes first, because a long list is truncated.
            var lasting =
                from one in same
                let since = presentSince[Identify(one)]
                where now - since >= getGrace(one)
                orderby since descending
                select one with
                {
                    Since = one.Since ?? since,
                };
            var tracker = new IncidentTracker(
                watches.GetValueOrDefault(same.Key) ?? new(same.Key, now, []),
                now,
                GetSubject(same.First())
            );
            if (lasting.ToList() is [_, ..] confirmed)
                tracker.Report(confirmed);
            found.Add(tracker.Changes);
        }

        foreach (var watch in watches.Values.Where(one => one.HasAlerts && !one.IsOfJob && !present.Contains(one.Key)))
        {
            var alert = watch.Open.Concat(watch.Closed).First();
            var kind = alert.Kind;
            if (!canEnd(alert) || !absentSince.ContainsKey(watch.Key))
                absentSince[watch.Key] = now;
            // A restarting node reports its problems again only after a while.
            if (
                !canEnd(alert)
                || (kind == AlertKind.Degraded && (now - absentSince[watch.Key]).Duration() < SettlePeriod)
            )
                continue;
            absentSince.Remove(watch.Key);
            var tracker = new IncidentTracker(watch, now);
            tracker.End(_ => true, now);
            found.Add(kind == AlertKind.NodeGone ? tracker.Changes : tracker.ForgetSubject());
        }

        return AlertEntry.Merge(found);

        (AlertKind?, string, string) Identify(Finding one) => (one.Code.Alert, GetSubject(one), GetCauseKey(one));

        string GetSubject(Finding one) =>
            one.Code.Alert switch
            {
                AlertKind.NodeGone or AlertKind.Stalled => one.NodeName!,
                AlertKind.Degraded => one.Code.Name,
                _ => cluster,
            };
    }

    // One outage fails one check after another, so only its severity distinguishes causes. A store that returns empty
    // is news.
    internal static string GetCauseKey(Finding finding) =>
        finding.Code.Alert!.Value.IsOutage() && finding.Code != FindingCode.StoreEmptied
            ? $"{finding.Code.StopsHeartbeat}"
            : finding.Code.Name + string.Concat(finding.Detail.Split(':', ' ').Where(word => !word.All(char.IsDigit)));

    // Every known node is expected to stay up, unless it is drained before it leaves.
    private static AlertEntry TrackNodes(
        ImmutableDictionary<string, Watch> watches,
        ImmutableArray<NodeView> nodes,
        List<Finding> missing,
        TimeSpan grace,
        DateTimeOffset now
    )
    {
        var there = nodes
            .Where(node => node.Status is not (NodeStatus.Unreachable or NodeStatus.Down))
            .DistinctBy(node => node.Name)
            .ToDictionary(node => NodeKeyPrefix + node.Name);
        var added = there.Where(node => node.Value.Drain is null && !watches.ContainsKey(node.Key));
        List<AlertEntry> found = [new() { Watches = [.. added.Select(node => new Watch(node.Key, now, []))] }];
        var cause = $"unreachable for {DurationText.FormatElapsed(grace)}, and it was not drained first";
        foreach (var watch in watches.Values.Where(w => w.Key.StartsWith(NodeKeyPrefix, StringComparison.Ordinal)))
        {
            var node = there.GetValueOrDefault(watch.Key);
            if (
                watch.Open is [var gone]
                    ? now - gone.At > DownNodeRetention
                    : watch.HasAlerts || node?.Drain is not null
            )
            {
                var tracker = new IncidentTracker(watch, now);
                tracker.Withdraw(_ => true, $"the node has been down for {DownNodeRetention.Days} days");
                found.Add(tracker.ForgetSubject());
            }
            else if (node is null)
                missing.Add(new Finding(FindingCode.NodeMissing, cause).ForNodes(watch.Key[NodeKeyPrefix.Length..]));
        }

        return AlertEntry.Merge(found);
    }
}
