namespace Dcron.Benchmarks;

/// <param name="Settle">Lets the node compile its hot paths and run the attempts that it armed under lighter
/// load.</param>
internal sealed record Timing(TimeSpan Settle, int Seconds)
{
    public Task SettleAsync() => Task.Delay(Settle, TimeProvider.System);

    public Task WaitForMeasurementAsync() => Task.Delay(TimeSpan.FromSeconds(Seconds), TimeProvider.System);

    public Window NextWindow() =>
        new((TimeProvider.System.GetUtcNow() + Settle + Window.ReadLeadTime).ToUnixTimeSeconds() + 1, Seconds);
}

/// <summary>The range of due times to measure.</summary>
internal sealed record Window(long From, int Seconds)
{
    /// <summary>Meters are read this long before a whole second, so that reading them delays no job.</summary>
    public static readonly TimeSpan ReadLeadTime = TimeSpan.FromMilliseconds(200);

    /// <summary>Exclusive.</summary>
    public long To => From + Seconds;

    public Task WaitForStartAsync() => WaitUntilJustBeforeAsync(From);

    public Task WaitForEndAsync() => WaitUntilJustBeforeAsync(To);

    private static Task WaitUntilJustBeforeAsync(long second)
    {
        var wait = DateTimeOffset.FromUnixTimeSeconds(second) - ReadLeadTime - TimeProvider.System.GetUtcNow();
        return wait > TimeSpan.Zero ? Task.Delay(wait, TimeProvider.System) : Task.CompletedTask;
    }
}
