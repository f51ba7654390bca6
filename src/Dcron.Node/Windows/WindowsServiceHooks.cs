namespace Dcron.Node.Windows;

/// <summary>Replaces the terminal and signals for a node that runs as a Windows service.</summary>
/// <param name="OnStarted">Called once the ports and the store are open.</param>
internal sealed record WindowsServiceHooks(Action OnStarted, CancellationToken StopToken)
{
    public const string DefaultServiceName = "dcrond";
}
