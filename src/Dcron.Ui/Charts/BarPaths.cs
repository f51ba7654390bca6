using System.Text;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Charts;

/// <summary>Renders timeline steps as bars, 1 unit wide and up to 100 high. One SVG path per colour keeps the element
/// count low.</summary>
internal static class BarPaths
{
    // Keeps one failure among a thousand executions visible.
    private const double MinHeight = 3;

    // The order in which outcomes are stacked in a bar, from the bottom up.
    private static readonly Outcome[] StackingOrder =
    [
        Outcome.Succeeded,
        Outcome.Skipped,
        Outcome.Cancelled,
        Outcome.Lost,
        Outcome.TimedOut,
        Outcome.Failed,
    ];

    /// <param name="maxCount">The count that a full-height bar represents.</param>
    public static IEnumerable<(string Kind, string Path)> Build(IReadOnlyList<TimelineStep> steps, int maxCount)
    {
        var paths = new SortedDictionary<string, StringBuilder>(StringComparer.Ordinal);
        for (var i = 0; i < steps.Count; i++)
        {
            var ground = 100.0;
            foreach (var outcome in StackingOrder)
                if (steps[i].PastExecutions.Outcomes.TryGetValue(outcome, out var count))
                    Add(OutcomeFormatter.GetCssClass(outcome), i, count, ref ground);
            if (steps[i].FutureDueTimeCount > 0)
                Add("planned", i, steps[i].FutureDueTimeCount, ref ground);
        }

        return paths.Select(p => (p.Key, p.Value.ToString()));

        void Add(string kind, int place, int count, ref double ground)
        {
            var height = Math.Min(ground, Math.Max(MinHeight, 100.0 * count / maxCount));
            if (!paths.TryGetValue(kind, out var path))
                paths[kind] = path = new StringBuilder();
            ground -= height;
            path.Append(CultureInfo.InvariantCulture, $"M{place + .12:0.##} {ground:0.##}h.76v{height:0.##}h-.76z");
        }
    }

    /// <summary>The tallest bar's count, but at least 4, so that one run per hour does not fill the chart.</summary>
    public static int GetScaleMaximum(IReadOnlyList<TimelineStep> steps) =>
        steps.Select(s => s.PastExecutions.TotalCount + s.FutureDueTimeCount).Append(4).Max();
}
