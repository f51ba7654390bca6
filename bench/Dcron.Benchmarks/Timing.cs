namespace Dcron.Benchmarks;

/// <param name="WarmUpTime">Lets the node compile its hot paths and run the attempts that it armed under lighter
/// load.</param>
internal sealed record Timing(TimeSpan WarmUpTime, int MeasurementSeconds)
{
    public Task WaitForWarmUpAsync() => Task.Delay(WarmUpTime, TimeProvider.System);

    public Task WaitForMeasurementAsync() => Task.Delay(TimeSpan.FromSeconds(MeasurementSeconds), TimeProvider.System);

    public Window CreateNextWindow() =>
        new(
            (TimeProvider.System.GetUtcNow() + WarmUpTime + Window.MeterReadLeadTime).ToUnixTimeSeconds() + 1,
            MeasurementSeconds
        );
}

/// <summary>The range of due times to measure.</summary>
internal sealed record Window(long StartUnixSeconds, int DurationSeconds)
{
    /// <summary>Meters are read this long before a whole second, so that reading them delays no job.</summary>
    public static readonly TimeSpan MeterReadLeadTime = TimeSpan.FromMilliseconds(200);

    /// <summary>The exclusive end of the window.</summary>
    public long EndUnixSeconds => StartUnixSeconds + DurationSeconds;

    public Task WaitForStartAsync() => WaitUntilJustBeforeAsync(StartUnixSeconds);

    public Task WaitForEndAsync() => WaitUntilJustBeforeAsync(EndUnixSeconds);

    private static Task WaitUntilJustBeforeAsync(long second)
    {
        var wait = DateTimeOffset.FromUnixTimeSeconds(second) - MeterReadLeadTime - TimeProvider.System.GetUtcNow();
        return wait > TimeSpan.Zero ? Task.Delay(wait, TimeProvider.System) : Task.CompletedTask;
    }
}
