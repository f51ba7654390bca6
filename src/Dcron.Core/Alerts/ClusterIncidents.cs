using System.Collections.Immutable;
using Dcron.Core.Health;
using Dcron.Core.Nodes;

namespace Dcron.Core.Alerts;

/// <summary>Detects incidents of nodes, the scheduler and the store. An incident starts only after a grace period, so a failover or restart does not alert.</summary>
public sealed class ClusterIncidents
{
    internal const string NodePrefix = "node/", StallPrefix = "stall/", ClusterPrefix = "cluster/";

    private static readonly TimeSpan NodeForgottenAfter = TimeSpan.FromDays(7);

    private readonly Dictionary<string, DateTimeOffset> wrongSince = [];

    /// <summary>Every node that has been seen is expected to stay up, unless it is drained before it leaves.</summary>
    public AlertEntry JudgeNodes(ImmutableDictionary<string, Watch> watches, IEnumerable<NodeView> nodes, TimeSpan grace, DateTimeOffset now)
    {
        var there = nodes.Where(node => node.Status is not ("unreachable" or "down")).DistinctBy(node => node.Name).ToDictionary(n => NodePrefix + n.Name);
        List<AlertEntry> found =
            [new() { Watches = [.. there.Where(n => n.Value.Drain is null && !watches.ContainsKey(n.Key)).Select(n => new Watch(n.Key, now, []))] }];
        foreach (var watch in watches.Values.Where(watch => watch.Key.StartsWith(NodePrefix, StringComparison.Ordinal)))
        {
            var node = there.GetValueOrDefault(watch.Key);
            if (watch.Open is [var gone] ? now - gone.At > NodeForgottenAfter : node?.Drain is not null)
            {
                wrongSince.Remove(watch.Key);
                found.Add(new AlertEntry { Forgotten = [watch.Key] });
                continue;
            }

            var why = node is null ? $"unreachable for {AlertWords.Rounded(grace)}, and it was not drained first" : null;
            found.Add(Judge(watch, AlertKind.NodeGone, watch.Key[NodePrefix.Length..], why, grace, now));
        }

        return AlertEntry.Of(found);
    }

    /// <summary>Raises one alert per stalled node. No grace period applies, because stall detection already has one.</summary>
    public static AlertEntry JudgeStalls(ImmutableDictionary<string, Watch> watches, StallReport report, DateTimeOffset now)
    {
        var stalls = report.Stalls.ToDictionary(stall => StallPrefix + stall.Node);
        var begun = stalls.Where(stall => !watches.ContainsKey(stall.Key)).Select(stall => new Watch(stall.Key, now, [AlertOf(stall.Value)])).ToList();
        var over = watches.Values
            .Where(watch => report.IsSettled && watch.Key.StartsWith(StallPrefix, StringComparison.Ordinal) && !stalls.ContainsKey(watch.Key)).ToList();
        return new AlertEntry
        {
            Watches = [.. begun],
            Forgotten = [.. over.Select(watch => watch.Key)],
            Alerts = [.. begun.SelectMany(watch => watch.Open), .. over.SelectMany(watch => watch.Open).Select(RecoveryOf)],
        };

        static Alert AlertOf(Stall stall) =>
            new Alert(AlertKind.Stalled, stall.Node, stall.Since, $"{stall.Summary}. {stall.Remedy}") { Node = stall.Node }.Shortened();

        Alert RecoveryOf(Alert stalled) =>
            new(AlertKind.Recovered, stalled.Subject, now, AlertWords.After(now - stalled.At)) { Was = [AlertKind.Stalled], Node = stalled.Node };
    }

    /// <param name="wrong">The current problem, or null if there is none.</param>
    public AlertEntry Judge(AlertState book, AlertKind kind, string cluster, string? wrong, TimeSpan grace, DateTimeOffset now)
    {
        var key = ClusterPrefix + kind.Word();
        return Judge(book.Watches.GetValueOrDefault(key) ?? new Watch(key, now, []), kind, cluster, wrong, grace, now);
    }

    private AlertEntry Judge(Watch watch, AlertKind kind, string subject, string? wrong, TimeSpan grace, DateTimeOffset now)
    {
        var node = kind == AlertKind.NodeGone ? subject : "";
        if (wrong is null)
        {
            wrongSince.Remove(watch.Key);
            if (watch.Find(kind) is not { } over) return new AlertEntry();
            var recovery = new Alert(AlertKind.Recovered, subject, now, AlertWords.After(now - over.At)) { Was = [kind], Node = node };
            return new AlertEntry { Watches = [watch with { Open = [] }], Alerts = [recovery] };
        }

        if (!wrongSince.TryGetValue(watch.Key, out var since) || since > now) wrongSince[watch.Key] = since = now;
        if (!watch.Open.IsEmpty || now - since < grace) return new AlertEntry();
        var alert = new Alert(kind, subject, since, wrong) { Node = node }.Shortened();
        return new AlertEntry { Watches = [watch with { Open = [alert] }], Alerts = [alert] };
    }
}
