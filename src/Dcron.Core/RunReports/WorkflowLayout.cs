namespace Dcron.Core.RunReports;

/// <summary>A position in one layer of a workflow graph.</summary>
/// <param name="Step">Null if the slot only carries the edges of <paramref name="Job"/> to a later layer.</param>
public sealed record GraphSlot(JobId Job, WorkflowStep? Step)
{
    /// <summary>The slot's share of the layer, relative to the other slots.</summary>
    public int RelativeSize => Step is null ? 1 : 5;
}

/// <summary>An edge between two adjacent layers. Positions run from 0 to 100 along a layer.</summary>
public sealed record GraphEdge(JobId Parent, double StartPosition, double EndPosition);

/// <param name="Edges">The edges that arrive from the previous layer.</param>
public sealed record GraphLayer(ImmutableArray<GraphSlot> Slots, ImmutableArray<GraphEdge> Edges);

/// <summary>Lays a workflow out in layers, so that no edge runs behind a step.</summary>
public static class WorkflowLayout
{
    /// <param name="steps">Edges to parents outside this list are omitted.</param>
    public static List<GraphLayer> BuildLayers(IReadOnlyList<WorkflowStep> steps)
    {
        var layers = new List<GraphLayer>();
        var previous = new Dictionary<JobId, double>();
        foreach (var depth in steps.Select(step => step.Depth).Distinct().Order())
        {
            var neededLater = steps.Where(step => step.Depth > depth).SelectMany(step => step.Parents).ToHashSet();
            // Sorting by the mean position of the sources keeps most edges from crossing.
            ImmutableArray<GraphSlot> slots =
            [
                .. steps
                    .Where(step => step.Depth == depth)
                    .Select(step => new GraphSlot(step.Job, step))
                    .Concat(previous.Keys.Where(neededLater.Contains).Select(job => new GraphSlot(job, null)))
                    .OrderBy(slot => Sources(slot).Select(job => previous[job]).DefaultIfEmpty(50).Average()),
            ];
            var positions = ComputeSlotPositions(slots);
            var edges = slots.SelectMany(slot =>
                Sources(slot).Select(job => new GraphEdge(job, previous[job], positions[slot.Job]))
            );
            layers.Add(new(slots, [.. edges]));
            previous = positions;
        }

        return layers;

        IEnumerable<JobId> Sources(GraphSlot slot) => slot.Step?.Parents.Where(previous.ContainsKey) ?? [slot.Job];
    }

    private static Dictionary<JobId, double> ComputeSlotPositions(ImmutableArray<GraphSlot> slots)
    {
        var positions = new Dictionary<JobId, double>();
        var total = slots.Sum(slot => slot.RelativeSize);
        var used = 0;
        foreach (var slot in slots)
        {
            positions[slot.Job] = Math.Round(100 * (used + (slot.RelativeSize / 2.0)) / total, 2);
            used += slot.RelativeSize;
        }

        return positions;
    }
}
