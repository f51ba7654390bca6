using System.Globalization;

namespace Dcron.Benchmarks;

/// <summary>A timestamped scrape of a node's <c>/metrics</c>.</summary>
internal sealed class Metrics(string[] lines, long at)
{
    private readonly long at = at;

    public static async Task<Metrics> ReadAsync(NodeUnderTest node) =>
        new((await node.Http.GetStringAsync("metrics")).Split('\n'), TimeProvider.System.GetTimestamp());

    /// <summary>
    /// A counter's increase per second, summed over all its series or over those that contain the label.
    /// </summary>
    public double RateSince(Metrics before, string name, string label = "") =>
        GrowthSince(before, name, label) / TimeProvider.System.GetElapsedTime(before.at, at).TotalSeconds;

    public double GrowthSince(Metrics before, string name, string label = "")
    {
        if (!Values(name, label).Any())
            throw new BenchException($"the node has no metric {name} {label}");
        return Values(name, label).Sum() - before.Values(name, label).Sum();
    }

    private IEnumerable<double> Values(string name, string label) =>
        lines
            .Where(line =>
                line.StartsWith(name + "{", StringComparison.Ordinal)
                && line.Contains(label, StringComparison.OrdinalIgnoreCase)
            )
            .Select(line =>
                double.Parse(line[(line.LastIndexOf('}') + 2)..].Split(' ')[0], CultureInfo.InvariantCulture)
            );
}
