using Dcron.Core.Findings;
using Dcron.Core.Health;
using Dcron.Core.Nodes;

namespace Dcron.Core.Alerts;

/// <summary>Raises alerts for the findings about nodes, the scheduler and the store. A finding must outlast a grace
/// period, so that a failover or restart does not alert.</summary>
public sealed class ClusterAlerts
{
    internal const string NodeKeyPrefix = "node/";

    private static readonly TimeSpan SettlePeriod = TimeSpan.FromSeconds(30);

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
        var present = (health.Cluster?.Members ?? []).Where(IsPresent).Select(node => node.Name).ToHashSet();
        var offline = (health.Cluster?.OfflineNodes ?? [])
            .Where(node => !present.Contains(node.Name))
            .ToDictionary(node => node.Name);
        findings.AddRange(FindMissingNodes(health.Cluster?.Members ?? [], present, offline));
        var nodes = ForgetNodes(watches, present, offline, now);
        return AlertEntry.Merge([
            nodes,
            Evaluate(watches.RemoveRange(nodes.Forgotten), findings, "", GetGrace, CanEnd, now),
        ]);

        // A missing node cannot report whether its problem remains.
        bool CanEnd(Alert alert) =>
            alert.Kind switch
            {
                AlertKind.Stalled => stalls.IsDetectorWarmedUp,
                AlertKind.NodeGone => present.Contains(alert.Subject),
                _ => health.Cluster is not null
                    && !findings.Exists(one => one.Code == FindingCode.NodeMissing && one.NodeName == alert.Node),
            };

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
            found.Add(tracker.ForgetSubject());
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

    /// <summary>One finding per kind of alert: the first of the most severe, which explains the others.</summary>
    public static IEnumerable<Finding> SummarizeOutages(IReadOnlyList<Finding> outages)
    {
        // Failed writes are a symptom, and the store's own check may know their cause, such as a deleted file.
        var store = outages.FirstOrDefault(one =>
            one.Code == FindingCode.StoreDown || one.Code == FindingCode.StoreAtRisk
        );
        return from one in outages.OrderByDescending(one => one.Code.StopsHeartbeat).DistinctBy(one => one.Code.Alert)
            select store is not null && (one.Code == FindingCode.JournalDown || one.Code == FindingCode.HistoryFailing)
                ? one with
                {
                    Cause = $"{store.CauseAndRemedy.TrimEnd('.')}. {one.Cause}",
                }
                : one;
    }

    // One outage fails one check after another, so only its severity distinguishes causes. A store that returns empty
    // is news.
    internal static string GetCauseKey(Finding finding) =>
        finding.Code.Alert!.Value.IsOutage() && finding.Code != FindingCode.StoreEmptied
            ? $"{finding.Code.StopsHeartbeat}"
            : finding.Code.Name + string.Concat(finding.Detail.Split(':', ' ').Where(word => !word.All(char.IsDigit)));

    /// <summary>The nodes that have an alert state, each with the start of its alert if it has one.</summary>
    public static IEnumerable<(string Name, DateTimeOffset Since)> ListNodes(
        IEnumerable<Watch> watches,
        DateTimeOffset now
    ) =>
        from watch in watches
        where watch.Key.StartsWith(NodeKeyPrefix, StringComparison.Ordinal)
        select (watch.Key[NodeKeyPrefix.Length..], watch.Open is [var gone] ? gone.At : now);

    private static bool IsPresent(NodeView node) => node.Status is not (NodeStatus.Unreachable or NodeStatus.Down);

    private static IEnumerable<Finding> FindMissingNodes(
        ImmutableArray<NodeView> members,
        HashSet<string> present,
        Dictionary<string, NodeRecord> offline
    )
    {
        var unreachable = members
            .Where(node => node.Drain is null && !present.Contains(node.Name) && !offline.ContainsKey(node.Name))
            .Select(node => (node.Name, Reason: "it is unreachable"));
        // The detail is constant, so that downing an unreachable node does not notify again.
        return from node in offline
                .Values.Where(node => node.IsMissing)
                .Select(node => (node.Name, node.Reason))
                .Union(unreachable)
            let remedy = $"Start it, or run 'dcron node retire {node.Name}' if it is gone for good."
            select new Finding(FindingCode.NodeMissing, node.Reason, remedy) { Detail = "down" }.ForNodes(node.Name);
    }

    // A state without alerts is from an earlier release, and stays until the node returns or retires.
    private static AlertEntry ForgetNodes(
        ImmutableDictionary<string, Watch> watches,
        HashSet<string> present,
        Dictionary<string, NodeRecord> offline,
        DateTimeOffset now
    )
    {
        List<AlertEntry> found = [];
        foreach (var (name, _) in ListNodes(watches.Values, now))
        {
            var tracker = new IncidentTracker(watches[NodeKeyPrefix + name], now);
            if (offline.GetValueOrDefault(name) is { IsMissing: false } node)
                tracker.Withdraw(
                    _ => true,
                    node.State == NodeState.Retired
                        ? $"the node is retired: {node.Reason}"
                        : "the node's absence is expected"
                );
            else if (tracker.State.HasAlerts || !present.Contains(name))
                continue;
            found.Add(tracker.ForgetSubject());
        }
        return AlertEntry.Merge(found);
    }
}
