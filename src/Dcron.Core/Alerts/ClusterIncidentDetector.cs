using Dcron.Core.Health;
using Dcron.Core.Nodes;

namespace Dcron.Core.Alerts;

/// <summary>Detects incidents of nodes, the scheduler and the store. An incident starts only after a grace period, so a
/// failover or restart does not alert.</summary>
public sealed class ClusterIncidentDetector
{
    internal const string NodeKeyPrefix = "node/",
        StallKeyPrefix = "stall/",
        ClusterKeyPrefix = "cluster/";

    private static readonly TimeSpan DownNodeRetention = TimeSpan.FromDays(7);

    private readonly Dictionary<string, DateTimeOffset> unhealthySince = [];

    /// <summary>Every known node is expected to stay up, unless it is drained before it leaves.</summary>
    public AlertEntry EvaluateNodes(
        ImmutableDictionary<string, Watch> watches,
        IEnumerable<NodeView> nodes,
        TimeSpan grace,
        DateTimeOffset now
    )
    {
        var there = nodes
            .Where(node => node.Status is not (NodeStatus.Unreachable or NodeStatus.Down))
            .DistinctBy(node => node.Name)
            .ToDictionary(n => NodeKeyPrefix + n.Name);
        var added = there.Where(n => n.Value.Drain is null && !watches.ContainsKey(n.Key));
        List<AlertEntry> found = [new() { Watches = [.. added.Select(n => new Watch(n.Key, now, []))] }];
        foreach (var watch in watches.Values.Where(w => w.Key.StartsWith(NodeKeyPrefix, StringComparison.Ordinal)))
        {
            var node = there.GetValueOrDefault(watch.Key);
            if (watch.Open is [var gone] ? now - gone.At > DownNodeRetention : node?.Drain is not null)
            {
                unhealthySince.Remove(watch.Key);
                found.Add(new AlertEntry { Forgotten = [watch.Key] });
                continue;
            }

            var why = node is null
                ? $"unreachable for {AlertFormatter.FormatDuration(grace)}, and it was not drained first"
                : null;
            var name = watch.Key[NodeKeyPrefix.Length..];
            found.Add(RaiseOrResolveAlert(watch, AlertKind.NodeGone, name, why, grace, now));
        }

        return AlertEntry.Merge(found);
    }

    /// <summary>Raises one alert per stalled node, at once: stall detection has its own grace period.</summary>
    public static AlertEntry EvaluateStalls(
        ImmutableDictionary<string, Watch> watches,
        StallReport report,
        DateTimeOffset now
    )
    {
        var stalls = report.Stalls.ToDictionary(stall => StallKeyPrefix + stall.Node);
        var begun = stalls
            .Where(stall => !watches.ContainsKey(stall.Key))
            .Select(stall => new Watch(stall.Key, now, [CreateStallAlert(stall.Value)]))
            .ToList();
        var stalled = watches.Values.Where(watch => watch.Key.StartsWith(StallKeyPrefix, StringComparison.Ordinal));
        var over = stalled.Where(watch => report.IsDetectorWarmedUp && !stalls.ContainsKey(watch.Key)).ToList();
        var recoveries = over.SelectMany(watch => watch.Open).Select(CreateRecovery);
        return new AlertEntry
        {
            Watches = [.. begun],
            Forgotten = [.. over.Select(watch => watch.Key)],
            Alerts = [.. begun.SelectMany(watch => watch.Open), .. recoveries],
        };

        static Alert CreateStallAlert(Stall stall) =>
            new Alert(AlertKind.Stalled, stall.Node, stall.Since, $"{stall.Summary}. {stall.Remedy}")
            {
                Node = stall.Node,
            }.TruncateForStorage();

        Alert CreateRecovery(Alert firing) =>
            new(AlertKind.Recovered, firing.Subject, now, AlertFormatter.FormatRecoveryCause(now - firing.At))
            {
                Was = [AlertKind.Stalled],
                Node = firing.Node,
            };
    }

    /// <param name="problem">The current problem, or null if there is none.</param>
    public AlertEntry EvaluateClusterCondition(
        AlertState state,
        AlertKind kind,
        string cluster,
        string? problem,
        TimeSpan grace,
        DateTimeOffset now
    )
    {
        var key = ClusterKeyPrefix + kind.ToName();
        var watch = state.StatesBySubject.GetValueOrDefault(key) ?? new Watch(key, now, []);
        return RaiseOrResolveAlert(watch, kind, cluster, problem, grace, now);
    }

    private AlertEntry RaiseOrResolveAlert(
        Watch watch,
        AlertKind kind,
        string subject,
        string? problem,
        TimeSpan grace,
        DateTimeOffset now
    )
    {
        var node = kind == AlertKind.NodeGone ? subject : "";
        if (problem is null)
        {
            unhealthySince.Remove(watch.Key);
            if (watch.FindFiringAlert(kind) is not { } over)
                return new AlertEntry();
            var recovery = new Alert(
                AlertKind.Recovered,
                subject,
                now,
                AlertFormatter.FormatRecoveryCause(now - over.At)
            )
            {
                Was = [kind],
                Node = node,
            };
            return new AlertEntry { Watches = [watch with { Open = [] }], Alerts = [recovery] };
        }

        if (!unhealthySince.TryGetValue(watch.Key, out var since) || since > now)
            unhealthySince[watch.Key] = since = now;
        if (!watch.Open.IsEmpty || now - since < grace)
            return new AlertEntry();
        var alert = new Alert(kind, subject, since, problem) { Node = node }.TruncateForStorage();
        return new AlertEntry { Watches = [watch with { Open = [alert] }], Alerts = [alert] };
    }
}
