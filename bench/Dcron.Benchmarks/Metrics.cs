using System.Globalization;

namespace Dcron.Benchmarks;

/// <summary>A timestamped scrape of a node's <c>/metrics</c>.</summary>
internal sealed class Metrics(string[] lines, long at)
{
    private readonly long scrapeTimestamp = at;

    public static async Task<Metrics> ScrapeAsync(NodeUnderTest node) =>
        new((await node.Http.GetStringAsync("metrics")).Split('\n'), TimeProvider.System.GetTimestamp());

    /// <summary>A counter's increase per second, summed over all its series or over those that contain the
    /// label.</summary>
    public double GetRateSince(Metrics before, string name, string label = "") =>
        GetIncreaseSince(before, name, label)
        / TimeProvider.System.GetElapsedTime(before.scrapeTimestamp, scrapeTimestamp).TotalSeconds;

    public double GetIncreaseSince(Metrics before, string name, string label = "")
    {
        if (!GetSeriesValues(name, label).Any())
            throw new BenchException($"the node has no metric {name} {label}");
        return GetSeriesValues(name, label).Sum() - before.GetSeriesValues(name, label).Sum();
    }

    private IEnumerable<double> GetSeriesValues(string name, string label) =>
        lines
            .Where(line =>
                line.StartsWith(name + "{", StringComparison.Ordinal)
                && line.Contains(label, StringComparison.OrdinalIgnoreCase)
            )
            .Select(line =>
                double.Parse(line[(line.LastIndexOf('}') + 2)..].Split(' ')[0], CultureInfo.InvariantCulture)
            );
}
