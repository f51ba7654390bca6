namespace Dcron.Core.Health;

/// <summary>
/// The durations of stall detection. Work that is <see cref="LateThreshold"/> is a symptom, and a symptom that lasts
/// for <see cref="ConfirmationPeriod"/> is a stall. The second step keeps a clock jump, a resumed process or a message
/// in flight from raising one.
/// </summary>
/// <param name="StallAfter"><c>dcron.scheduler.stall-after</c>.</param>
public sealed record StallTimes(TimeSpan StallAfter)
{
    private const int SamplesWhileLate = 3;

    // Well below the misfire threshold, after which an executor may drop a waiting attempt.
    private static readonly TimeSpan MaxLate = TimeSpan.FromSeconds(15);

    public TimeSpan LateThreshold => StallAfter / 2 < MaxLate ? StallAfter / 2 : MaxLate;

    public TimeSpan ConfirmationPeriod => StallAfter - LateThreshold;

    public TimeSpan SampleInterval => LateThreshold / SamplesWhileLate;
}
