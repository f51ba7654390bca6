namespace Dcron.Actors.Nodes;

/// <summary>Estimates how far each executor's clock is ahead of this node's, from lease requests. Network delay makes
/// the sender's clock look slow, never fast, so the highest recent sample is the most accurate.</summary>
internal sealed class ClockOffsets
{
    private const int MaxSamples = 5;

    private readonly Dictionary<Incarnation, Queue<TimeSpan>> samplesByNode = [];
    private readonly HashSet<Incarnation> warnedNodes = [];

    public TimeSpan AddSampleAndEstimate(Incarnation node, TimeSpan offset)
    {
        if (!samplesByNode.TryGetValue(node, out var last))
            samplesByNode[node] = last = new Queue<TimeSpan>(MaxSamples);
        if (last.Count == MaxSamples)
            last.Dequeue();
        last.Enqueue(offset);
        return last.Max();
    }

    /// <summary>True once each time that the offset exceeds the limit, provided there are enough samples.</summary>
    public bool ShouldWarn(Incarnation node, TimeSpan offset)
    {
        if (offset.Duration() <= NodeView.MaxClockOffset)
        {
            warnedNodes.Remove(node);
            return false;
        }

        // After this node was frozen, queued lease requests arrive together, with delays that differ by a second each.
        // Ignore such scattered samples.
        var last = samplesByNode[node];
        return last.Count == MaxSamples && last.Max() - last.Min() <= NodeView.MaxClockOffset && warnedNodes.Add(node);
    }

    public void RemoveNode(Incarnation node)
    {
        samplesByNode.Remove(node);
        warnedNodes.Remove(node);
    }
}
