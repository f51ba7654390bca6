using System.Text;
using Confluent.Kafka;
using Dcron.Core.Connectors;

namespace Dcron.Connectors;

/// <summary>Produces one record, and waits until all in-sync replicas have it.</summary>
public sealed class KafkaConnector(TimeProvider clock) : IConnector
{
    private readonly KafkaProducerPool producers = new(clock);

    public KafkaConnector()
        : this(TimeProvider.System) { }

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

        var position = await producers.UseAsync(
            CreateConfig(work),
            producer => producer.ProduceAsync(work.Text("topic")!, message, writeLine, stop),
            stop
        );
        writeLine(
            $"The broker has confirmed {message.Value.Length} bytes: topic {position.Topic}, partition {position.Partition.Value}, offset {position.Offset}."
        );
        return null;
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
            ConnectionsMaxIdleMs = (int)KafkaProducerPool.IdleTimeout.TotalMilliseconds,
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
