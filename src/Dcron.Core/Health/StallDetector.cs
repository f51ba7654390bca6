using Dcron.Core.Executor;
using Dcron.Core.Nodes;

namespace Dcron.Core.Health;

/// <summary>
/// Detects nodes on which due work does not start or results do not arrive. It combines the samples of all partitions
/// with executor probes, and reports persistent symptoms. It is not thread-safe, and the caller supplies the time.
/// </summary>
/// <param name="schedulerNode">The node of the active scheduler, to which the scheduler's own stalls belong.</param>
public sealed class StallDetector(
    StallThresholds stallThresholds,
    string schedulerNode,
    int partitionCount,
    DateTimeOffset startedAt
)
{
    /// <summary>Probes are limited because a cluster may have thousands of executors.</summary>
    public const int MaxProbesPerInterval = 64;

    // A probe makes the executor scan all of its attempts, so executors with more armed attempts than this are not
    // probed routinely. On such an executor, a stall shows up as overdue work anyway.
    private const int MaxArmedForRoutineProbe = 10_000;

    private readonly WorkSample?[] samplesByPartition = new WorkSample?[partitionCount];
    private readonly Dictionary<string, ExecutorProbe> probesByNode = [];
    private Dictionary<string, NodeView> nodes = [];
    private Dictionary<string, Stall> suspectedStalls = [];
    private Dictionary<string, Stall> confirmedStalls = [];

    /// <summary>The executors to probe before the next evaluation: those with a symptom, then those with long-running
    /// work in rotation.</summary>
    public IReadOnlyList<string> NodesToProbe { get; private set; } = [];

    public void RecordSample(int partition, WorkSample sample) => samplesByPartition[partition] = sample;

    public void RecordNodes(IEnumerable<NodeView> all) =>
        nodes = all.DistinctBy(node => node.Name).ToDictionary(node => node.Name);

    public void RecordProbe(string node, ExecutorProbe probe) => probesByNode[node] = probe;

    public StallReport Evaluate(DateTimeOffset now)
    {
        var silent = Enumerable
            .Range(0, partitionCount)
            .Where(index =>
                (now - (samplesByPartition[index]?.SampledAt ?? startedAt)).Duration() >= stallThresholds.LateThreshold
            )
            .ToList();
        var evidence = GatherEvidence(
            [.. samplesByPartition.Where((_, index) => !silent.Contains(index)).OfType<WorkSample>()],
            silent
        );

        suspectedStalls = evidence
            .Select(node => StallRules.Diagnose(node, stallThresholds, now))
            .OfType<Stall>()
            .Select(KeepOriginalStartTime)
            .ToDictionary(found => found.Node);
        var lasting = suspectedStalls.Values.Where(found =>
            now - found.Since >= stallThresholds.ConfirmationPeriod || confirmedStalls.ContainsKey(found.Node)
        );
        // An unresponsive partition may hold a stall's evidence, so no stall ends until all respond.
        var stalls = silent.Count == 0 ? lasting : lasting.UnionBy(confirmedStalls.Values, stall => stall.Node);
        confirmedStalls = stalls.ToDictionary(stall => stall.Node);

        SelectNodesToProbe(evidence);
        var oldestFirst = confirmedStalls
            .Values.OrderBy(stall => stall.Since)
            .ThenBy(stall => stall.Node, StringComparer.Ordinal);
        var isWarmedUp = (now - startedAt).Duration() >= 2 * stallThresholds.StallAfter;
        return new StallReport([.. oldestFirst], IsDetectorWarmedUp: isWarmedUp);

        // The cause may change while the node stays stalled.
        Stall KeepOriginalStartTime(Stall found)
        {
            var before = suspectedStalls.GetValueOrDefault(found.Node) ?? confirmedStalls.GetValueOrDefault(found.Node);
            return before is not null && before.Since < now ? found with { Since = before.Since } : found;
        }
    }

    private List<NodeEvidence> GatherEvidence(List<WorkSample> fresh, List<int> silent)
    {
        var items = fresh.SelectMany(sample => sample.Items).ToLookup(item => item.Node);
        var misses = fresh.SelectMany(sample => sample.MissedRuns).ToLookup(miss => miss.Node ?? schedulerNode);
        var refusing = nodes
            .Values.Where(node =>
                node is { Status: NodeStatus.Up, Drain: null } && node.Roles.Contains(NodeRoles.Executor)
            )
            .Where(node => fresh.Count > 0 && !fresh.Exists(sample => sample.NodesAcceptingWork.Contains(node.Name)))
            .Select(node => node.Name)
            .ToHashSet();
        var names = items
            .Select(group => group.Key)
            .Union(misses.Select(group => group.Key))
            .Union(refusing)
            .Union([schedulerNode]);
        return
        [
            .. names.Select(name => new NodeEvidence(name, [.. items[name]])
            {
                RefusesWork = refusing.Contains(name),
                ProgressingPools =
                [
                    .. Enum.GetValues<SlotPool>()
                        .Where(pool => fresh.Exists(sample => sample.ProgressingQueues.Contains((name, pool)))),
                ],
                LastProcessStartedAt = fresh.Max(sample =>
                    sample.LastProcessStarts.TryGetValue(name, out var at) ? at : (DateTimeOffset?)null
                ),
                MissedJobsByReason = misses[name].ToLookup(miss => miss.Reason, miss => miss.Job),
                NodeStatus = nodes.GetValueOrDefault(name),
                Probe = probesByNode.GetValueOrDefault(name),
                UnresponsivePartitions = name == schedulerNode ? silent : [],
                QuarantinedJobs = name == schedulerNode ? [.. fresh.SelectMany(sample => sample.QuarantinedJobs)] : [],
            }),
        ];
    }

    private void SelectNodesToProbe(List<NodeEvidence> evidence)
    {
        var candidates = evidence.FindAll(node =>
            node.RefusesWork || node.WorkItems.Any(item => item.State != WorkState.FailedToStart)
        );
        foreach (var idle in probesByNode.Keys.Except(candidates.Select(node => node.Node)).ToList())
            probesByNode.Remove(idle);
        var byPriority =
            from node in candidates
            let isSuspect = suspectedStalls.ContainsKey(node.Node) || node.RefusesWork
            where isSuspect || !(nodes.GetValueOrDefault(node.Node)?.Armed > MaxArmedForRoutineProbe)
            orderby isSuspect descending, node.Probe?.SentAt
            select node.Node;
        NodesToProbe = [.. byPriority.Take(MaxProbesPerInterval)];
    }
}
