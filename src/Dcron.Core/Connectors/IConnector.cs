namespace Dcron.Core.Connectors;

/// <summary>Performs one kind of <see cref="ConnectorWork"/>. A node makes one of each public class of Dcron.Connectors that implements this.</summary>
public interface IConnector
{
    string Kind { get; }

    /// <summary>Completes when the server has confirmed. However it ends, nothing more is sent afterwards.</summary>
    /// <returns>The server's status, where the protocol has one.</returns>
    /// <exception cref="ConnectorException">The server has refused. What a client library throws is let through.</exception>
    Task<int?> SendAsync(ConnectorWork work, Action<string> writeLine, CancellationToken stop);
}

/// <summary>The message is the reason of the attempt's failure.</summary>
public sealed class ConnectorException(string message, int? status = null) : Exception(message)
{
    public int? Status { get; } = status;
}
