using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.Findings;

/// <summary>The default duration limit for a job without <c>expect.runsAtMost</c>: far longer than its longest
/// successful run.</summary>
public static class DefaultDurationLimit
{
    /// <summary>Runs up to this duration never exceed the limit.</summary>
    public static readonly TimeSpan MinLimit = TimeSpan.FromMinutes(1);

    private const int LongestRunMultiplier = 3,
        MinSamples = 5;

    // A short job can easily take several times as long on a busy machine.
    private static readonly TimeSpan MinMarginOverLongestRun = TimeSpan.FromMinutes(5);

    /// <summary>Describes how the run exceeded the limit, or returns null if it did not. If there are too few recorded
    /// durations, the run exceeds the limit only after three further due times or a day.</summary>
    public static string? GetBreachReason(JobDefinition job, Durations? durations, TimeSpan? length, DateTimeOffset now)
    {
        if (durations is not { Longest: var longest } known || length is not { } ran)
            return null;
        if (ran <= MinLimit || ran <= LongestRunMultiplier * longest)
            return null;
        // These may start a server that never exits.
        var isKeepAlive = LineConditions.MayBeKeepAlive(job, known.Samples);
        var mayRunForDays = job.Schedule is ClusterStartSchedule or ManualSchedule || job.Timeout > ran;
        var usual = $"its longest successful run took {DurationText.FormatElapsed(longest)}";
        var why = known.Samples switch
        {
            >= MinSamples => ran > longest + MinMarginOverLongestRun ? usual : null,
            _ when isKeepAlive => null,
            _ when DueTimes.HaveThreeDueTimesPassed(job, now - ran, now) => "three later runs have become due",
            _ => ran.TotalDays > 1 && !mayRunForDays ? "set expect.runsAtMost if it needs more than a day" : null,
        };
        return why is null ? null : $"it was still running after {DurationText.FormatElapsed(ran)}; {why}";
    }
}
