namespace Dcron.Core.Health;

/// <summary>Stall detection timings. Work that is late by <see cref="LateThreshold"/> is a symptom, which becomes a
/// stall after <see cref="ConfirmationPeriod"/>. That delay prevents false alarms from clock jumps, resumed processes
/// and messages in flight.</summary>
/// <param name="StallAfter"><c>dcron.scheduler.stall-after</c>.</param>
public sealed record StallThresholds(TimeSpan StallAfter)
{
    private const int SamplesPerLateThreshold = 3;

    // This cap is well below the misfire threshold, after which an executor may drop a waiting attempt.
    private static readonly TimeSpan MaxLateThreshold = TimeSpan.FromSeconds(15);

    public TimeSpan LateThreshold => StallAfter / 2 < MaxLateThreshold ? StallAfter / 2 : MaxLateThreshold;

    public TimeSpan ConfirmationPeriod => StallAfter - LateThreshold;

    public TimeSpan SampleInterval => LateThreshold / SamplesPerLateThreshold;
}
