namespace Dcron.Core.Health;

/// <summary>
/// The durations of stall detection. Work that is <see cref="Late"/> is a symptom, and a symptom that lasts for <see cref="Hold"/> is a stall.
/// The second step keeps a clock jump, a resumed process or a message in flight from raising one.
/// </summary>
/// <param name="StallAfter"><c>dcron.scheduler.stall-after</c>.</param>
public sealed record StallTimes(TimeSpan StallAfter)
{
    private const int SamplesWhileLate = 3;

    // Well below the misfire threshold, after which an executor may drop a waiting attempt.
    private static readonly TimeSpan MaxLate = TimeSpan.FromSeconds(15);

    public TimeSpan Late => StallAfter / 2 < MaxLate ? StallAfter / 2 : MaxLate;

    public TimeSpan Hold => StallAfter - Late;

    public TimeSpan Interval => Late / SamplesWhileLate;
}
