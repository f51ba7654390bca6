using System.Text;

namespace Dcron.Ui.Charts;

/// <summary>Renders a day as one cell per minute and one row per hour. Shading shows the load, and a cell's lower part
/// shows its share of failures. There is one SVG path per colour and shade.</summary>
internal static class HeatPaths
{
    public const int MinutesPerRow = 60;
    private const int ShadeCount = 5;

    private const double CellHeight = .84;

    // Keeps one failure among a thousand executions visible.
    private const double MinFailureHeight = .2;

    private static readonly Outcome[] FailureOutcomes = [Outcome.Failed, Outcome.TimedOut, Outcome.Lost];

    public static IEnumerable<(string Kind, string Path)> Build(IReadOnlyList<TimelineStep> minutes)
    {
        var most = BarPaths.GetScaleMaximum(minutes);
        var paths = new SortedDictionary<string, StringBuilder>(StringComparer.Ordinal);
        for (var i = 0; i < minutes.Count; i++)
        {
            var past = minutes[i].PastExecutions;
            var count = minutes[i].PastExecutions.TotalCount + minutes[i].FutureDueTimeCount;
            if (count == 0)
                continue;
            var failed = FailureOutcomes.Sum(outcome => past.Outcomes.GetValueOrDefault(outcome));
            var red = failed == 0 ? 0 : Math.Max(MinFailureHeight, CellHeight * failed / count);
            if (red < CellHeight)
                Add($"{(past.TotalCount > 0 ? "ran" : "planned")} d{GetShade(count, most)}", i, 0, CellHeight - red);
            if (red > 0)
                Add("bad", i, CellHeight - red, red);
        }

        return paths.Select(p => (p.Key, p.Value.ToString()));

        void Add(string kind, int minute, double below, double height)
        {
            if (!paths.TryGetValue(kind, out var path))
                paths[kind] = path = new StringBuilder();
            var x = (minute % MinutesPerRow) + .06;
            var y = (minute / MinutesPerRow) + .08 + below;
            path.Append(CultureInfo.InvariantCulture, $"M{x:0.##} {y:0.##}h.88v{height:0.##}h-.88z");
        }
    }

    /// <summary>A shade from 1 to 5 on a logarithmic scale, so that 1, 10 and 100 jobs all look different.</summary>
    public static int GetShade(int count, int most) =>
        Math.Clamp((int)Math.Ceiling(ShadeCount * Math.Log(1 + count) / Math.Log(1 + most)), 1, ShadeCount);
}
