using Confluent.Kafka;
using Dcron.Core.Connectors;

namespace Dcron.Connectors;

/// <summary>A producer that serves one attempt at a time, and reports the client's errors to that attempt.</summary>
internal sealed class KafkaProducer(ProducerConfig config) : IDisposable
{
    private IProducer<byte[]?, byte[]>? client;
    private volatile Action<Error>? reportError;
    private volatile bool isBroken;

    /// <summary>The client had an error that a new one may not have, possibly while it was idle.</summary>
    public bool IsBroken => isBroken;

    public async Task<TopicPartitionOffset> ProduceAsync(
        string topic,
        Message<byte[]?, byte[]> message,
        Action<string> writeLine,
        CancellationToken stop
    )
    {
        // Continue asynchronously, because Dispose waits for the library's callback thread.
        var delivered = new TaskCompletionSource<TopicPartitionOffset>(
            TaskCreationOptions.RunContinuationsAsynchronously
        );
        string? lastError = null;
        reportError = error =>
        {
            if (IsFinal(error))
                Fail(error.Reason);
            else if (error.Code != ErrorCode.Local_AllBrokersDown)
                writeLine(lastError = error.Reason);
        };
        try
        {
            // A client connects as soon as it exists, so create it only when its errors have a receiver.
            client ??= new ProducerBuilder<byte[]?, byte[]>(config)
                .SetLogHandler((_, _) => { })
                .SetErrorHandler((_, error) => OnError(error))
                .Build();
            client.Produce(topic, message, report =>
            {
                if (!report.Error.IsError)
                    delivered.TrySetResult(report.TopicPartitionOffset);
                else if (report.Error.IsLocalError && lastError is not null)
                    Fail($"{report.Error.Reason}; {lastError}");
                else
                    Fail(report.Error.Reason);
            });
            return await delivered.Task.WaitAsync(stop);
        }
        catch (ProduceException<byte[]?, byte[]> refused)
        {
            // The client refuses a record at once, without a report, if it already knows of the topic's error.
            throw NotConfirmed(refused.Error.Reason);
        }
        finally
        {
            reportError = null;
        }

        void Fail(string why) => delivered.TrySetException(NotConfirmed(why));

        ConnectorException NotConfirmed(string why) => new($"not confirmed for the topic '{topic}': {why}");
    }

    public void Dispose() => client?.Dispose();

    private void OnError(Error error)
    {
        if (IsFinal(error))
            isBroken = true;
        reportError?.Invoke(error);
    }

    // After any other error, another broker may still accept the record.
    private static bool IsFinal(Error error) => error.IsFatal || error.Code == ErrorCode.Local_Authentication;
}
