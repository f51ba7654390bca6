using Dcron.Core.History;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Charts;

/// <summary>Formats and merges timeline steps.</summary>
internal static class TimelineStepFormatter
{
    /// <summary>Formats a step as <c>14:05: 12 succeeded, 1 failed, 3 planned</c>.</summary>
    public static string Describe(TimelineStep step, TimeSpan width, Viewer viewer) =>
        $"{TimeFormatter.FormatTimeOfDay(step.From, viewer, seconds: width < TimeSpan.FromMinutes(1))}: {DescribeCounts(step)}";

    public static string DescribeCounts(TimelineStep step)
    {
        var words = step
            .PastExecutions.Outcomes.Select(o =>
                $"{o.Value} {OutcomeFormatter.GetDisplayName(o.Key).ToLowerInvariant()}"
            )
            .ToList();
        if (step.FutureDueTimeCount > 0)
            words.Add($"{step.FutureDueTimeCount} planned");
        return words.Count == 0 ? "no runs" : string.Join(", ", words);
    }

    /// <summary>Merges every <paramref name="many"/> steps into one, keeping the worst start delay.</summary>
    public static IReadOnlyList<TimelineStep> MergeInGroupsOf(this IEnumerable<TimelineStep> steps, int many) =>
        [.. steps.Chunk(many).Select(Merge)];

    public static TimelineStep Merge(params TimelineStep[] steps)
    {
        var outcomes = steps
            .SelectMany(s => s.PastExecutions.Outcomes)
            .GroupBy(o => o.Key, o => o.Value)
            .ToImmutableSortedDictionary(g => g.Key, g => g.Sum());
        var lateness = steps.Select(s => s.PastExecutions.Lateness).MaxBy(l => l?.P99);
        return new TimelineStep(new ChartStep(steps[0].From, outcomes, lateness), steps.Sum(s => s.FutureDueTimeCount));
    }
}
