using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Primitives;

namespace Dcron.Fixtures;

/// <summary>Normalizes summaries for comparison, because a store may return a success either summarized or in
/// full.</summary>
internal static class Summaries
{
    public static List<object?> Normalize(RecordedRange range, DateTimeOffset after) =>
        Normalize([], range with { TrimmedThrough = range.TrimmedThrough > after ? range.TrimmedThrough : null });

    public static List<object?> Normalize(JobSummary summary)
    {
        var successes = new List<long>();
        foreach (var series in summary.SuccessfulDueTimes)
            series.CopyTo(successes);
        Assert.Equal(successes.Order(), successes);
        return Normalize(successes, summary.OtherRecords);
    }

    private static List<object?> Normalize(List<long> successes, RecordedRange range)
    {
        var isPlain = range
            .Executions.GroupBy(execution => execution.Id.Due)
            .ToLookup(same =>
                same.All(e => e.Id.Suffix == "" && e.Attempts.All(a => a.Result.Outcome == Outcome.Succeeded))
            );
        return
        [
            .. successes.Concat(isPlain[true].Select(same => same.Key.ToUnixTimeSeconds())).Order(),
            .. isPlain[false].SelectMany(same => same).SelectMany(execution => execution.Attempts),
            .. range.Skips,
            range.TrimmedThrough,
        ];
    }
}
