using System.Collections.Immutable;

namespace Dcron.Core.History;

/// <summary>Executions counted by due time, in steps of equal length.</summary>
/// <param name="Steps">All of them, oldest first, also those in which nothing was due.</param>
public sealed record HistoryChart(TimeSpan Step, ImmutableArray<ChartStep> Steps)
{
    /// <summary>A day in minutes, and some.</summary>
    public const int MaxSteps = 2_000;
}

/// <param name="From">The step begins with this instant and ends before the next one's.</param>
/// <param name="Outcomes">How many executions ended how; outcomes that none had are left out.</param>
/// <param name="Lateness">Of those that started, backfilled ones aside; null: none did.</param>
public sealed record ChartStep(DateTimeOffset From, ImmutableSortedDictionary<Outcome, int> Outcomes, ChartLateness? Lateness)
{
    public int Total => Outcomes.Values.Sum();
}

/// <summary>How long after their due times executions started: exact below a second, above it in three digits.</summary>
public sealed record ChartLateness(TimeSpan Median, TimeSpan P99, TimeSpan Worst);
