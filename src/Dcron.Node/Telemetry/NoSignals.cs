namespace Dcron.Node.Telemetry;

/// <summary>The lifetime of an auxiliary host. Signals are for the node.</summary>
internal sealed class NoSignals : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
