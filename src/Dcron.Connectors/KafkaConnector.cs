using System.Text;
using Confluent.Kafka;
using Dcron.Core.Connectors;

namespace Dcron.Connectors;

/// <summary>Produces one record, and waits until all in-sync replicas have it.</summary>
public sealed class KafkaConnector : IConnector
{
    public string Kind => ConnectorKind.Kafka;

    public async Task<int?> SendAsync(ConnectorWork work, Action<string> writeLine, CancellationToken stop)
    {
        var key = work.Text("key") is { } text ? Encoding.UTF8.GetBytes(text) : null;
        var message = new Message<byte[]?, byte[]>
        {
            Key = key,
            Value = work.Body(),
            Headers = [],
        };
        foreach (var (name, value) in work.Headers())
            message.Headers.Add(name, Encoding.UTF8.GetBytes(value));

        // Continue asynchronously, because Dispose waits for the library's callback thread.
        var delivered = new TaskCompletionSource<TopicPartitionOffset>(
            TaskCreationOptions.RunContinuationsAsynchronously
        );
        string? lastError = null;
        using var producer = new ProducerBuilder<byte[]?, byte[]>(CreateConfig(work))
            .SetLogHandler((_, _) => { })
            .SetErrorHandler(
                (_, error) =>
                {
                    // Another broker may still accept the record, unless the error is fatal or an authentication
                    // failure.
                    if (error.IsFatal || error.Code == ErrorCode.Local_Authentication)
                        Fail(error.Reason);
                    else if (error.Code != ErrorCode.Local_AllBrokersDown)
                        writeLine(lastError = error.Reason);
                }
            )
            .Build();
        producer.Produce(work.Text("topic"), message, report =>
        {
            if (!report.Error.IsError)
                delivered.TrySetResult(report.TopicPartitionOffset);
            else if (report.Error.IsLocalError && lastError is not null)
                Fail($"{report.Error.Reason}; {lastError}");
            else
                Fail(report.Error.Reason);
        });

        var position = await delivered.Task.WaitAsync(stop);
        writeLine(
            $"The broker has confirmed {message.Value.Length} bytes: topic {position.Topic}, partition {position.Partition.Value}, offset {position.Offset}."
        );
        return null;

        void Fail(string why) =>
            delivered.TrySetException(
                new ConnectorException($"not confirmed for the topic '{work.Text("topic")}': {why}")
            );
    }

    private static ProducerConfig CreateConfig(ConnectorWork work)
    {
        var servers = work.Servers();
        var user = work.Text("user");
        var config = new ProducerConfig
        {
            BootstrapServers = string.Join(',', servers.Select(server => $"{server.Host}:{server.Port}")),
            ClientId = ConnectionSettings.ClientName,
            Acks = Acks.All,
            // Prevents duplicates from the library's own retries.
            EnableIdempotence = true,
            LingerMs = 0,
            MessageTimeoutMs = (int)ConnectionSettings.ConnectTimeout.TotalMilliseconds,
            EnableMetricsPush = false,
        };
        config.Set("partitioner", $"{work.Text("partitioner")}_random");
        var transport = ServerUrls.HasTls(servers[0]) ? "ssl" : "plaintext";
        config.Set("security.protocol", user is null ? transport : $"sasl_{transport}");
        if (ConnectionSettings.LoadCaCertificates(work) is { } authorities)
            config.SslCaPem = authorities.ExportCertificatePems();
        if (work.Flag("tls.skipVerify"))
            config.EnableSslCertificateVerification = false;
        if (user is null)
            return config;
        config.SaslUsername = user;
        config.SaslPassword = work.Text("password");
        config.Set("sasl.mechanism", work.Text("mechanism")!.ToUpperInvariant());
        return config;
    }
}
