using Dcron.Core.Connectors;
using Microsoft.Extensions.Logging;
using NATS.Client.Core;

namespace Dcron.Connectors;

/// <summary>Publishes one message. Core NATS has no acknowledgements, but responds in order: a PONG on the same
/// connection, with no preceding error, shows that the server accepted the message. With <c>jetstream</c>, it also
/// waits for the stream's acknowledgement.</summary>
public sealed class NatsConnector : IConnector
{
    public string Kind => ConnectorKind.Nats;

    public async Task<int?> SendAsync(ConnectorWork work, Action<string> writeLine, CancellationToken stop)
    {
        var subject = work.Text("subject")!;
        var body = work.Body();
        var errors = new ErrorCapturingLogger();
        var connection = new NatsConnection(NatsOptions.Create(work) with { LoggerFactory = errors });
        var lost = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        // Prevent reconnects: the library could use a server that the job does not list, and a PONG on a new connection
        // proves nothing.
        connection.OnConnectingAsync = server =>
        {
            if (connection.ConnectionState != NatsConnectionState.Reconnecting)
                return new(server);
            lost.TrySetResult();
            throw new InvalidOperationException("An attempt has one connection.");
        };
        var connecting = connection.ConnectAsync().AsTask();
        try
        {
            await connecting.WaitAsync(stop);
            var publishing = PublishAsync();
            var first = await Task.WhenAny(publishing, lost.Task).WaitAsync(stop);
            if (errors.ServerError is not null || first == lost.Task || first.IsCanceled)
                throw CreateNotConfirmedError(subject, errors.ServerError ?? "the connection was lost");
            writeLine(await publishing);
            return null;
        }
        catch (NatsException fault) when (connecting.IsFaulted)
        {
            var cause = (fault.InnerException ?? errors.LastException ?? fault).GetBaseException();
            throw new ConnectorException($"not sent: {work.Text("url")}: {cause.Message}");
        }
        finally
        {
            // The library cannot cancel a connection attempt. A pending attempt publishes nothing, so it is left to
            // time out in the background instead of being awaited.
            var closing = CloseAsync(connection, connecting);
            if (connecting.IsCompleted)
                await closing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task<string> PublishAsync()
        {
            var headers = connection.ServerInfo!.HeadersSupported ? new NatsHeaders() : null;
            foreach (var (name, value) in work.Headers())
                headers?[name] = value;
            if (!work.Flag("jetstream"))
            {
                await connection.PublishAsync(subject, body, headers, cancellationToken: stop);
                await FlushAsync();
                return $"The server accepted {body.Length} bytes for the subject '{subject}'.";
            }

            if (JetStreamPublish.CreateMessageId(work) is { } id)
                headers?[JetStreamPublish.MessageIdHeader] = id;
            var inbox = connection.NewInbox();
            var replies = await connection.SubscribeCoreAsync<byte[]>(inbox, cancellationToken: stop);
            // Flush before publishing, to detect a missing subscribe permission. Without that permission, the message
            // would be stored but its acknowledgement would never arrive.
            await FlushAsync();
            await connection.PublishAsync(subject, body, headers, replyTo: inbox, cancellationToken: stop);
            await FlushAsync();
            return await JetStreamPublish.WaitForAcknowledgementAsync(replies, subject, body.Length, stop);
        }

        async Task FlushAsync()
        {
            await connection.PingAsync(stop);
            if (errors.ServerError is { } error)
                throw CreateNotConfirmedError(subject, error);
        }
    }

    internal static ConnectorException CreateNotConfirmedError(string subject, string reason) =>
        new($"not confirmed for the subject '{subject}': {reason}");

    private static async Task CloseAsync(NatsConnection connection, Task connecting)
    {
        await connecting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await connection.DisposeAsync();
    }

    // Captures server errors from the library's log, which is written in protocol order. The library's error event
    // could arrive after the PONG.
    private sealed class ErrorCapturingLogger : ILoggerFactory, ILogger
    {
        public string? ServerError { get; private set; }

        public Exception? LastException { get; private set; }

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            LastException = exception ?? LastException;
            if (
                eventId == NatsLogEvents.Protocol
                && state is IReadOnlyList<KeyValuePair<string, object?>> and [{ Key: "Error", Value: string error }, ..]
            )
                ServerError ??= error;
        }

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose() { }
    }
}
