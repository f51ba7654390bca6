namespace Dcron.Core.Connectors;

/// <summary>Performs one kind of <see cref="ConnectorWork"/>. A node instantiates every public implementation in
/// Dcron.Connectors.</summary>
public interface IConnector
{
    string Kind { get; }

    /// <summary>Completes when the server confirms. Nothing more is sent after the task ends, even if it fails or is
    /// cancelled.</summary>
    /// <returns>The server's status code, if the protocol has one.</returns>
    /// <exception cref="ConnectorException">The server rejected the request. Client library exceptions propagate
    /// unchanged.</exception>
    Task<int?> SendAsync(ConnectorWork work, Action<string> writeLine, CancellationToken stop);
}

/// <summary>A connector error, whose message becomes the attempt's failure reason.</summary>
public sealed class ConnectorException(string message, int? status = null) : Exception(message)
{
    public int? Status { get; } = status;
}
