using System.Text.Json;
using System.Text.RegularExpressions;
using YamlDotNet.RepresentationModel;

namespace Dcron.Fixtures;

/// <summary>The PromQL queries of the dashboard and the alert rules, each with the template text that references its
/// labels.</summary>
internal static class ShippedQueries
{
    private static readonly string[] PrometheusTargetLabels = ["job", "instance"];

    public static List<(string Query, string Texts)> All()
    {
        var board = JsonElement.Parse(Page.Load("packaging/grafana/dcron.json").Text);
        var rules = new YamlStream();
        rules.Load(new StringReader(Page.Load("packaging/prometheus/dcron.rules.yml").Text));
        return
        [
            .. from panel in board.GetProperty("panels").EnumerateArray()
            from target in panel.GetProperty("targets").EnumerateArray()
            select ($"{target.GetProperty("expr")}", target.GetRawText()),
            .. from variable in board.GetProperty("templating").GetProperty("list").EnumerateArray()
            where variable.GetProperty("type").ValueEquals("query")
            select ($"{variable.GetProperty("query")}", ""),
            .. from rulesOf in (YamlSequenceNode)rules.Documents[0].RootNode["groups"]
            from rule in (YamlSequenceNode)rulesOf["rules"]
            select ($"{rule["expr"]}", $"{rule["annotations"]}"),
        ];
    }

    /// <summary>Returns the metrics, labels and label values that a query uses but the <c>/metrics</c> response
    /// lacks.</summary>
    public static IEnumerable<string> FindMissingSeries(string scraped, string query, string texts)
    {
        const string grouping = @"\b(?:by|on) \(([^)]*)\)";
        var groupingLabels = Find(query, grouping).SelectMany(m => m[1].Split(", "));
        var templateLabels = Find(texts, @"(?:\{\{|\$labels\.)(\w+)").Select(m => m[1]);
        var labels = groupingLabels.Concat(templateLabels).ToList();

        // Remove groupings, ranges, functions and operators, which leaves the metric selectors.
        var selectors = Regex.Replace(
            query,
            $@"{grouping}|\[[^]]*\]|\w+\(|\b(sum|min|max|and)\b|, job\)",
            " ",
            RegexOptions.ExplicitCapture,
            TimeSpan.FromHours(1)
        );
        return from metric in Find(selectors, @"([a-z]\w*)(\{[^}]*\})?")
            let series = scraped
                .Split('\n')
                .Where(line => line.StartsWith(metric[1] + "{", StringComparison.Ordinal))
                .ToList()
            let values = from matcher in Find(metric[2], @"(\w+)[=!~]+""([^""]*)""")
            where !PrometheusTargetLabels.Contains(matcher[1])
            from value in matcher[2].Split('|')
            select $",{matcher[1]}=\"{value}\""
            from wanted in labels
                .Except(PrometheusTargetLabels)
                .Select(label => $",{label}=")
                .Concat(values)
                .Prepend("")
            where !series.Exists(line => line.Replace('{', ',').Contains(wanted, StringComparison.Ordinal))
            select metric[1] + wanted;
    }

    private static IEnumerable<string[]> Find(string text, string pattern) =>
        Regex
            .Matches(text, pattern, RegexOptions.None, Regex.InfiniteMatchTimeout)
            .Select(match => match.Groups.Values.Select(g => g.Value).ToArray());
}
