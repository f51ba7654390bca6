using System.Diagnostics;
using System.Reflection;
using System.Runtime.InteropServices;
using Confluent.Kafka;
using Dcron.Connectors.Tests.Servers;

[assembly: AssemblyFixture(typeof(KafkaCluster))]

namespace Dcron.Connectors.Tests.Servers;

/// <summary>librdkafka's mock cluster. It listens on loopback without TLS or SASL, and creates topics with four
/// partitions.</summary>
public sealed class KafkaCluster : IDisposable
{
    private readonly IAdminClient adminClient = new AdminClientBuilder([new("test.mock.num.brokers", "2")])
        .SetLogHandler((_, _) => { })
        .Build();

    public KafkaCluster() =>
        Brokers = string.Join(
            ',',
            adminClient.GetMetadata(Patience).Brokers.Select(broker => $"{broker.Host}:{broker.Port}")
        );

    public string Brokers { get; }

    public string Url => string.Join(',', Brokers.Split(',').Select(broker => $"kafka://{broker}"));

    public ConsumeResult<string?, string> ConsumeFirst(string topic)
    {
        var config = new ConsumerConfig
        {
            BootstrapServers = Brokers,
            GroupId = topic,
            EnableAutoCommit = false,
        };
        using var consumer = new ConsumerBuilder<string?, string>(config).SetLogHandler((_, _) => { }).Build();
        consumer.Assign(
            Enumerable.Range(0, 4).Select(partition => new TopicPartitionOffset(topic, partition, Offset.Beginning))
        );
        return consumer.Consume(Patience);
    }

    public void SetTopicError(string topic, ErrorCode error) =>
        GetNativeFunction<SetError>("rd_kafka_mock_topic_set_error")(GetMock(), topic, error);

    /// <summary>Counts the producer IDs that the brokers issue during the action.</summary>
    public async Task<int> CountNewProducersAsync(Func<Task> action)
    {
        const short InitProducerId = 22;
        GetNativeFunction<Control>("rd_kafka_mock_start_request_tracking")(GetMock());
        await action();
        var requests = GetNativeFunction<GetRequests>("rd_kafka_mock_get_requests")(GetMock(), out var count);
        var getApiKey = GetNativeFunction<GetApiKey>("rd_kafka_mock_request_api_key");
        return Enumerable
            .Range(0, (int)count)
            .Count(index => getApiKey(Marshal.ReadIntPtr(requests, index * nint.Size)) == InitProducerId);
    }

    public void Dispose() => adminClient.Dispose();

    // The .NET client does not expose the mock's controls, so they are called in librdkafka directly.
    private nint GetMock()
    {
        var client = (SafeHandle)
            typeof(Handle)
                .GetProperty("LibrdkafkaHandle", BindingFlags.Instance | BindingFlags.NonPublic)!
                .GetValue(adminClient.Handle)!;
        return GetNativeFunction<GetMockCluster>("rd_kafka_handle_mock_cluster")(client.DangerousGetHandle());
    }

    // librdkafka ships in several builds, so use the one that the client has loaded.
    private static T GetNativeFunction<T>(string name)
    {
        var library = Process
            .GetCurrentProcess()
            .Modules.Cast<ProcessModule>()
            .First(one => one.ModuleName.Contains("librdkafka", StringComparison.Ordinal));
        return Marshal.GetDelegateForFunctionPointer<T>(
            NativeLibrary.GetExport(NativeLibrary.Load(library.FileName), name)
        );
    }

    private delegate nint GetMockCluster(nint client);

    private delegate void Control(nint cluster);

    private delegate nint GetRequests(nint cluster, out nuint count);

    private delegate short GetApiKey(nint request);

    private delegate void SetError(nint cluster, string topic, ErrorCode error);
}
