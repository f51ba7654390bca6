namespace Dcron.Core.History;

/// <summary>Executions counted by due time, in steps of equal length.</summary>
/// <param name="Steps">All steps, oldest first, including empty ones.</param>
public sealed record HistoryChart(TimeSpan StepLength, ImmutableArray<ChartStep> Steps)
{
    /// <summary>Enough for a day in one-minute steps, with some margin.</summary>
    public const int MaxSteps = 2_000;
}

/// <param name="From">The inclusive start of the step.</param>
/// <param name="Outcomes">The number of executions per outcome. Zero counts are omitted.</param>
/// <param name="Lateness">The lateness of the started executions, excluding backfills. Null if there are none.</param>
public sealed record ChartStep(
    DateTimeOffset From,
    ImmutableSortedDictionary<Outcome, int> Outcomes,
    ChartLateness? Lateness
)
{
    public int TotalCount => Outcomes.Values.Sum();
}

/// <summary>Start delay statistics. Values are exact below one second, and have three significant digits
/// above.</summary>
public sealed record ChartLateness(TimeSpan Median, TimeSpan P99, TimeSpan Worst);
