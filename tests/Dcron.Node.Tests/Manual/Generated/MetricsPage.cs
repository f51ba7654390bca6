using System.Text.RegularExpressions;
using Dcron.Api.Metrics;
using Dcron.Application.Alerts;

namespace Dcron.Node.Tests.Manual.Generated;

/// <summary>Renders docs/reference/metrics.md from the calls that create instruments. It reads the source because no
/// single process has every instrument: they depend on the node's roles, store and certificate.</summary>
internal static partial class MetricsPage
{
    private const string Introduction = """
        # Metrics reference

        Every metric under its Prometheus name. Each node reports only its own measurements, so scrape all nodes.
        [Monitoring](../operate/monitoring.md) covers scraping, OTLP export, the dashboard and the alerting rules.
        Nodes also report the standard metrics of the .NET runtime and the web server: `dotnet_*`, `http_server_*` and `kestrel_*`.

        This page is generated from the instrument definitions in the code.

        """;

    private static readonly (string Heading, string[] Files)[] Reporters =
    [
        ("Executors", ["ExecutorMeters.cs"]),
        ("Scheduler nodes", ["OutcomeMeters.cs", "JournalMeters.cs", "WatchdogMeters.cs"]),
        ("The active scheduler", ["SlotMeters.cs", "StallMeters.cs"]),
        ("API nodes", ["JobMeters.cs"]),
        ("Alerting", ["AlertMeters.cs"]),
        ("Nodes with a certificate", ["CertificateMeter.cs"]),
        ("Scheduler nodes on etcd", ["EtcdMetrics.cs"]),
    ];

    public static string Render()
    {
        var calls = (
            from file in Page.Files("src", "*.cs")
            from Match call in Instrument().Matches(Page.Load(file).Text)
            select (File: Path.GetFileName(file), Call: call)
        ).ToLookup(found => found.File, found => found.Call);
        Assert.Equal(calls.Select(file => file.Key).Order(), Reporters.SelectMany(reporter => reporter.Files).Order());

        List<string> lines = [Introduction];
        foreach (var (heading, files) in Reporters)
            lines.AddRange([
                $"## {heading}",
                "",
                .. Markdown.Table(
                    ["Metric", "Type", "Description"],
                    [
                        .. files.SelectMany(file =>
                            file == "JobMeters.cs" ? JobGauge.All.Select(RenderRow) : calls[file].Select(RenderRow)
                        ),
                    ]
                ),
            ]);
        return string.Join('\n', lines);
    }

    private static string RenderRow(JobGauge gauge) =>
        Markdown.Row(Markdown.Code(gauge.PrometheusName), "gauge", Markdown.Text(gauge.Description));

    private static string RenderRow(Match call)
    {
        Assert.True(call.Groups["description"].Success, $"Cannot read the name, unit and description of {call.Value}.");
        string[] unboundedLabels = ["by job_name", "by node", "by limit", "by channel"];
        if (unboundedLabels.Any(label => call.Groups["description"].Value.Contains(label, StringComparison.Ordinal)))
            Assert.True(
                MetricsEndpoint.HasHighCardinality(call.Groups["name"].Value),
                $"{call.Groups["name"]} needs a higher series limit: add it to MetricsEndpoint."
            );
        var type = call.Groups["kind"].Value switch
        {
            "Counter" => "counter",
            "Histogram" => "histogram",
            _ => "gauge",
        };
        var unit = call.Groups["unit"].Value switch
        {
            "s" => "_seconds",
            "By" => "_bytes",
            _ => "",
        };
        var name = call.Groups["name"].Value.Replace('.', '_') + unit + (type == "counter" ? "_total" : "");
        return Markdown.Row(Markdown.Code(name), type, Markdown.Text(call.Groups["description"].Value));
    }

    // The arguments are optional in the pattern, so that a call in an unexpected form fails the test instead of being
    // skipped.
    private const string InstrumentPattern =
        @"\.Create(Observable)?(?<kind>Counter|UpDownCounter|Histogram|Gauge)(<\w+>)?\("
        + @"(\s*""(?<name>[\w.]+)"",[^;]*?(unit: null|""(?<unit>s|By|\{\w+\})""),\s*""(?<description>[^""]+)""\s*[,)])?";

    [GeneratedRegex(InstrumentPattern, RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Instrument();
}
