namespace Dcron.Benchmarks;

/// <param name="Settle">Before it is measured: the node compiles its hot paths, and uses up what it has armed ahead while it had less to do.</param>
/// <param name="Seconds">For how long it is measured.</param>
internal sealed record Timing(TimeSpan Settle, int Seconds)
{
    public Task SettleAsync() => Task.Delay(Settle, TimeProvider.System);

    public Task PassAsync() => Task.Delay(TimeSpan.FromSeconds(Seconds), TimeProvider.System);

    public Window NextWindow() => new((TimeProvider.System.GetUtcNow() + Settle + Window.Early).ToUnixTimeSeconds() + 1, Seconds);
}

/// <summary>The due times that are measured.</summary>
/// <param name="From">The first, in Unix seconds.</param>
internal sealed record Window(long From, int Seconds)
{
    /// <summary>Meters are read this long before a whole second, when reading them makes nothing late.</summary>
    public static readonly TimeSpan Early = TimeSpan.FromMilliseconds(200);

    /// <summary>The first that is not among them.</summary>
    public long To => From + Seconds;

    public Task BeginsAsync() => BeforeAsync(From);

    public Task EndsAsync() => BeforeAsync(To);

    private static Task BeforeAsync(long second)
    {
        var wait = DateTimeOffset.FromUnixTimeSeconds(second) - Early - TimeProvider.System.GetUtcNow();
        return wait > TimeSpan.Zero ? Task.Delay(wait, TimeProvider.System) : Task.CompletedTask;
    }
}
