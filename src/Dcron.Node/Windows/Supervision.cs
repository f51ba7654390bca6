namespace Dcron.Node.Windows;

/// <summary>What a node that is a service of Windows has in place of a terminal and of signals.</summary>
/// <param name="Started">To be called when ports and store are open.</param>
internal sealed record Supervision(Action Started, CancellationToken Stop)
{
    /// <summary>Of the service.</summary>
    public const string DefaultName = "dcrond";
}
