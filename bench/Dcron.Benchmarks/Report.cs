using System.Globalization;
using System.Text.Json.Serialization;

namespace Dcron.Benchmarks;

/// <summary>One benchmark, which runs on its own node.</summary>
internal abstract class Scenario
{
    /// <summary>For example, <c>fires, 1,000 jobs</c>.</summary>
    public abstract string Title { get; }

    /// <summary>Records a failure in the report instead of throwing, so that the other scenarios still run.</summary>
    /// <param name="nodeSettings">Node settings in the format of dcrond's <c>--set</c>.</param>
    public async Task<Report> MeasureAsync(string title, DcronBuild build, IReadOnlyList<string> nodeSettings)
    {
        var report = new Report(title);
        await using var node = new NodeUnderTest(build, nodeSettings);
        var disturbance = new BackgroundLoadMeter(node);
        try
        {
            await RunAsync(node, report);
        }
        catch (Exception e)
            when (e
                    is BenchException
                        or HttpRequestException
                        or OperationCanceledException
                        or IOException
                        or TimeoutException
            )
        {
            report.Failure = e.Message;
        }

        report.OtherCores = disturbance.AverageBackgroundCores;
        report.NodeLog = node.Log;
        return report;
    }

    protected abstract Task RunAsync(NodeUnderTest node, Report report);
}

/// <summary>The results of one scenario.</summary>
internal sealed class Report(string title)
{
    public string Title { get; } = title;

    public List<Figure> Figures { get; } = [];

    /// <summary>Results that are not a single figure.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>Why the scenario did not complete. Null if it did.</summary>
    public string? Failure { get; set; }

    /// <summary>How many cores other programs used meanwhile, on average.</summary>
    public double OtherCores { get; set; }

    /// <summary>The node's log lines, at warning level and above.</summary>
    public IReadOnlyList<string> NodeLog { get; set; } = [];

    /// <summary>Takes each figure's median over the runs that have it (the lower middle value for an even count), and
    /// the worst background load.</summary>
    public static Report FromMedians(IReadOnlyList<Report> runs)
    {
        var median = new Report($"{runs[0].Title}: medians of {runs.Count} runs")
        {
            Failure = runs.Select(run => run.Failure).FirstOrDefault(failure => failure is not null),
            OtherCores = runs.Max(run => run.OtherCores),
        };
        foreach (var same in runs.SelectMany(run => run.Figures).GroupBy(figure => figure.Name))
            median.Figures.Add(
                same.First() with
                {
                    Value = ProcessStats.Percentile([.. same.Select(figure => figure.Value).Order()], 0.5),
                }
            );
        median.Notes.AddRange(runs.SelectMany(run => run.Notes));
        return median;
    }

    /// <summary>Divides each figure by the same figure of the baseline, unless that is missing or zero.</summary>
    public Report CompareWith(Report baseline)
    {
        var ratios = new Report($"{Title}: ratios to the baseline")
        {
            OtherCores = Math.Max(OtherCores, baseline.OtherCores),
        };
        ratios.Figures.AddRange(
            from own in Figures
            let other = baseline.Figures.Find(figure => figure.Name == own.Name)
            where other is { Value: not 0 }
            select new Figure(
                $"{own.Name}: {own.ValueText} against {other.ValueText} {own.Unit}".TrimEnd(),
                own.Value / other.Value,
                "x",
                own.BaselineRatioBelow
            )
        );
        return ratios;
    }

    public void AddNote(string line)
    {
        Notes.Add(line);
        ConsoleReporter.Print(line);
    }

    /// <summary>Adds a figure and prints it immediately, because a scenario may take many minutes.</summary>
    public void AddFigure(
        string name,
        double value,
        string unit = "",
        double? below = null,
        double? exactly = null,
        double? atLeast = null,
        double? baselineRatioBelow = null
    )
    {
        Figures.Add(new Figure(name, value, unit, below, exactly, atLeast, baselineRatioBelow));
        ConsoleReporter.Print(Figures[^1]);
    }
}

/// <param name="Below">Optional target: the value must be less than this.</param>
/// <param name="Exactly">Optional target: the value must equal this.</param>
/// <param name="AtLeast">Optional target: the value must be at least this.</param>
/// <param name="BaselineRatioBelow">Optional target for the ratio to <c>--baseline</c>. It assumes that the baseline is
/// release 0.3.0.</param>
internal sealed record Figure(
    string Name,
    double Value,
    string Unit,
    double? Below,
    double? Exactly = null,
    double? AtLeast = null,
    double? BaselineRatioBelow = null
)
{
    /// <summary>Null if the figure has no target.</summary>
    public bool? Met
    {
        get
        {
            if (Below is { } below)
                return Value < below;
            if (Exactly is { } exactly)
                return Value == exactly;
            if (AtLeast is { } least)
                return Value >= least;
            return null;
        }
    }

    public string Target =>
        this switch
        {
            { Below: { } below } => $"< {Format(below)}",
            { Exactly: { } exactly } => $"= {Format(exactly)}",
            { AtLeast: { } least } => $">= {Format(least)}",
            _ => "",
        };

    [JsonIgnore]
    public string ValueText => Format(Value);

    private static string Format(double value)
    {
        var format = Math.Abs(value) switch
        {
            >= 100 => "#,0",
            _ when value == Math.Floor(value) => "#,0",
            >= 10 => "0.0",
            >= 1 => "0.00",
            _ => "0.000",
        };
        return value.ToString(format, CultureInfo.InvariantCulture);
    }
}

/// <summary>Aborts a scenario.</summary>
internal sealed class BenchException(string message) : Exception(message);
