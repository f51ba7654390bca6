namespace Dcron.Node.Telemetry;

/// <summary>A lifetime for auxiliary hosts that ignores signals, which the node handles.</summary>
internal sealed class NoSignals : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
