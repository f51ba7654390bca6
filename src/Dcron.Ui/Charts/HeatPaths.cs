using System.Globalization;
using System.Text;
using Dcron.Application.Access;

namespace Dcron.Ui.Charts;

/// <summary>Draws the minutes of a day as cells, an hour a row: what piles up stands out, and from below how much of it failed. One path for each colour and depth.</summary>
internal static class HeatPaths
{
    public const int Columns = 60;
    private const int Depths = 5;

    private const double Height = .84;

    // So that one failure among a thousand executions is seen.
    private const double Least = .2;

    private static readonly Outcome[] Bad = [Outcome.Failed, Outcome.TimedOut, Outcome.Lost];

    public static IEnumerable<(string Kind, string Path)> Of(IReadOnlyList<TimelineStep> minutes)
    {
        var most = BarPaths.Max(minutes);
        var paths = new SortedDictionary<string, StringBuilder>(StringComparer.Ordinal);
        for (var i = 0; i < minutes.Count; i++)
        {
            var (past, count) = (minutes[i].Past, minutes[i].Past.Total + minutes[i].Planned);
            if (count == 0) continue;
            var failed = Bad.Sum(outcome => past.Outcomes.GetValueOrDefault(outcome));
            var red = failed == 0 ? 0 : Math.Max(Least, Height * failed / count);
            if (red < Height) Add($"{(past.Total > 0 ? "ran" : "planned")} d{Depth(count, most)}", i, 0, Height - red);
            if (red > 0) Add("bad", i, Height - red, red);
        }

        return paths.Select(p => (p.Key, p.Value.ToString()));

        void Add(string kind, int minute, double below, double height)
        {
            if (!paths.TryGetValue(kind, out var path)) paths[kind] = path = new StringBuilder();
            path.Append(CultureInfo.InvariantCulture, $"M{(minute % Columns) + .06:0.##} {(minute / Columns) + .08 + below:0.##}h.88v{height:0.##}h-.88z");
        }
    }

    /// <summary>From 1 to 5, by the logarithm: ten jobs and a hundred both look different from one.</summary>
    public static int Depth(int count, int most) => Math.Clamp((int)Math.Ceiling(Depths * Math.Log(1 + count) / Math.Log(1 + most)), 1, Depths);
}
