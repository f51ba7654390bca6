using Dcron.Core.Connectors;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Dcron.Connectors;

/// <summary>Publishes one message, and waits for the broker's confirmation.</summary>
public sealed class RabbitMqConnector : IConnector
{
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(5);

    public string Kind => ConnectorKind.RabbitMq;

    public async Task<int?> SendAsync(ConnectorWork work, Action<string> writeLine, CancellationToken stop)
    {
        var exchange = work.Text("exchange") ?? "";
        var key = work.Text("routingKey")!;
        var body = work.Body();
        var route =
            exchange.Length == 0 ? $"the queue '{key}'" : $"the routing key '{key}' of the exchange '{exchange}'";
        var factory = CreateFactory(work);
        var sockets = new List<ITcpClient>();
        // Track the sockets to close them here, because the library does not disconnect from an unresponsive broker.
        factory.SocketFactory = family =>
        {
            sockets.Add(ConnectionFactoryBase.DefaultSocketFactory(family));
            return sockets[^1];
        };
        IConnection? connection = null;
        try
        {
            connection = await factory.CreateConnectionAsync(ConnectionSettings.ClientName, stop);
            connection.ConnectionBlockedAsync += (_, blocked) =>
            {
                writeLine($"The broker is blocking publishers: {blocked.Reason}");
                return Task.CompletedTask;
            };
            var confirmed = new CreateChannelOptions(
                publisherConfirmationsEnabled: true,
                publisherConfirmationTrackingEnabled: true
            );
            var channel = await connection.CreateChannelAsync(confirmed, stop);
            if (work.Flag("declareQueue") && !await QueueExistsAsync(connection, key, stop))
                await channel.QueueDeclareAsync(
                    key,
                    work.Flag("durable"),
                    work.Flag("exclusive"),
                    work.Flag("autoDelete"),
                    cancellationToken: stop
                );
            await channel.BasicPublishAsync(exchange, key, work.Flag("mandatory"), CreateProperties(work), body, stop);
            writeLine($"The broker has confirmed {body.Length} bytes for {route}.");
            return null;
        }
        catch (PublishException fault)
        {
            throw new ConnectorException(
                fault.IsReturn
                    ? $"the message for {route} reached no queue; declare or bind one"
                    : $"the broker has refused the message for {route}; the queue may be full"
            );
        }
        catch (OperationInterruptedException fault) when (fault.ShutdownReason is { } reason)
        {
            throw new ConnectorException($"not confirmed for {route}: {reason.ReplyText}");
        }
        finally
        {
            // Ignore close errors, or a confirmed message would count as failed and be sent again.
            if (connection is not null)
                await CloseAsync(connection)
                    .WaitAsync(CloseTimeout, TimeProvider.System, stop)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            sockets.ForEach(socket => socket.Dispose());
        }
    }

    // Checks for the queue before it is declared, because declaring an existing queue fails unless all its arguments
    // match, such as the type of a quorum queue.
    private static async Task<bool> QueueExistsAsync(IConnection connection, string queue, CancellationToken stop)
    {
        // Uses a separate channel, because the broker closes it if the queue is missing. It is disposed with the
        // connection.
        var channel = await connection.CreateChannelAsync(cancellationToken: stop);
        try
        {
            await channel.QueueDeclarePassiveAsync(queue, stop);
            return true;
        }
        catch (OperationInterruptedException fault) when (fault.ShutdownReason?.ReplyCode == Constants.NotFound)
        {
            return false;
        }
    }

    private static async Task CloseAsync(IConnection connection)
    {
        await using (connection)
            await connection.AbortAsync();
    }

    private static BasicProperties CreateProperties(ConnectorWork work) =>
        new()
        {
            ContentType = work.Text("contentType"),
            MessageId = work.Text("messageId"),
            Persistent = work.Flag("persistent"),
            Headers = work.Headers().ToDictionary(header => header.Name, header => (object?)header.Value),
        };

    private static ConnectionFactory CreateFactory(ConnectorWork work)
    {
        var server = work.Servers()[0];
        return new ConnectionFactory
        {
            HostName = server.IdnHost,
            Port = server.Port,
            VirtualHost =
                server.AbsolutePath.Length > 1
                    ? Uri.UnescapeDataString(server.AbsolutePath[1..])
                    : ConnectionFactory.DefaultVHost,
            UserName = work.Text("user") ?? ConnectionFactory.DefaultUser,
            Password = work.Text("password") ?? ConnectionFactory.DefaultPass,
            Ssl = new SslOption(server.IdnHost, enabled: ServerUrls.HasTls(server))
            {
                CertificateValidationCallback = ConnectionSettings.CreateCertificateValidator(work),
            },
            AutomaticRecoveryEnabled = false,
            RequestedConnectionTimeout = ConnectionSettings.ConnectTimeout,
            HandshakeContinuationTimeout = ConnectionSettings.ConnectTimeout,
            ContinuationTimeout = ConnectionSettings.ConnectTimeout,
        };
    }
}
