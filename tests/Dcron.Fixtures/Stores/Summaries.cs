using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Primitives;

namespace Dcron.Fixtures;

/// <summary>
/// Makes summaries comparable. A success may be reported in full, so both sides are reduced by the same simple rule.
/// </summary>
internal static class Summaries
{
    public static List<object?> Normalize(RecordedRange range, DateTimeOffset after) =>
        Normalize([], range with { TrimmedThrough = range.TrimmedThrough > after ? range.TrimmedThrough : null });

    public static List<object?> Normalize(JobSummary summary)
    {
        var successes = new List<long>();
        foreach (var series in summary.Successes)
            series.CopyTo(successes);
        Assert.Equal(successes.Order(), successes);
        return Normalize(successes, summary.Others);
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
