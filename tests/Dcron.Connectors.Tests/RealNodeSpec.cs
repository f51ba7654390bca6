using System.Net.Http.Json;
using System.Reflection;
using System.Text.Json.Nodes;
using Dcron.Connectors.Tests.Servers;
using Dcron.Testing.Processes;

namespace Dcron.Connectors.Tests;

public sealed class RealNodeSpec(GrpcServer grpc, NatsServer nats, RabbitMqServer rabbit, KafkaCluster kafka)
    : IAsyncLifetime
{
    private readonly string dataDirectory = Directory.CreateTempSubdirectory("dcron-connectors-").FullName;
    private TestNode node = null!;

    [Fact]
    public async Task Loads_connectors_from_the_configured_directory_and_runs_Dkron_jobs()
    {
        var service = grpc.Url["http://".Length..];

        var answer = await RunAsync(
            "grpc",
            new()
            {
                ["url"] = $"{service}/Echo",
                ["body"] = """{"iban": "of Dkron"}""",
                ["timeout"] = "300",
            }
        );
        Assert.Equal("""{"iban":"of Dkron"}""", answer.Trim());

        var received = await nats.ReceiveAsync("dkron", () => RunAsync(
                "nats",
                new()
                {
                    ["url"] = nats.Address,
                    ["subject"] = "dkron",
                    ["message"] = "hello",
                    ["userName"] = "clerk",
                    ["password"] = Attempt.Password,
                    ["debug"] = "true",
                }
            ));
        Assert.Equal("hello"u8, received.Data!);

        await RunAsync(
            "rabbitmq",
            new()
            {
                ["url"] = $"amqp://clerk:{Uri.EscapeDataString(Attempt.Password)}@{rabbit.Address}/",
                ["queue.name"] = "dkron",
                ["queue.create"] = "true",
                ["message.base64Body"] = "AP8=",
            }
        );
        Assert.Equal([0, 255], (await rabbit.Channel.BasicGetAsync("dkron", autoAck: true))!.Body.ToArray());

        await RunAsync(
            "kafka",
            new()
            {
                ["brokerAddress"] = kafka.Brokers,
                ["topic"] = "dkron",
                ["message"] = "hello",
            }
        );
        var record = kafka.ConsumeFirst("dkron");
        // Partition 3 is expected because Dkron takes the FNV-1a hash of the key modulo the partition count, without
        // its sign. The hash of an empty key is -2128831035.
        Assert.Equal(("", "hello", 3), (record.Message.Key, record.Message.Value, record.Partition.Value));

        var late = await RunAsync("grpc", new() { ["url"] = $"{service}.Hang", ["timeout"] = "1" }, succeeds: false);
        Assert.Contains("timeout", late, StringComparison.Ordinal);
        Assert.DoesNotContain(Attempt.Password, Uri.UnescapeDataString(node.Log), StringComparison.Ordinal);
    }

    public async ValueTask InitializeAsync()
    {
        var program = Environment.GetEnvironmentVariable("DCRON_PUBLISHED") is null
            ? Path.Combine(GetBuildDirectory("Dcron.Node"), "dcrond.dll")
            : TestNode.Program;
        var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{FreePorts.Next()}") };
        node = new TestNode(
            "connectors",
            http,
            new Command(
                "dotnet",
                program,
                $"--set=dcron.executor.connectors={GetBuildDirectory("Dcron.Connectors")}",
                $"--set=dcron.data-dir={dataDirectory}",
                $"--set=dcron.http.port={http.BaseAddress.Port}",
                $"--set=akka.remote.dot-netty.tcp.port={FreePorts.Next()}"
            )
        );
        await node.UntilReadyAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await node.DisposeAsync();
        Directory.Delete(dataDirectory, recursive: true);
    }

    private static string GetBuildDirectory(string project) =>
        typeof(RealNodeSpec)
            .Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(one => one.Key == "Output")
            .Value!.Replace("/PROJECT/", $"/{project}/", StringComparison.Ordinal);

    /// <returns>The output, as Dkron's API shows it.</returns>
    private async Task<string> RunAsync(string executor, JsonObject config, bool succeeds = true)
    {
        var name = succeeds ? executor : "failing";
        await PostAsync(
            "/v1/jobs",
            new
            {
                name,
                schedule = "@manually",
                executor,
                executor_config = config,
            }
        );
        await PostAsync($"/v1/jobs/{name}", new { });
        JsonNode? ended = null;
        await Attempt.UntilAsync(
            async () => (ended = await FindFinishedExecutionAsync(name)) is not null,
            () => node.Log
        );
        Assert.True((bool)ended!["success"]! == succeeds, ended.ToString());
        return ended["output"]!.ToString();
    }

    // Retries, because a node that has just started or is short of CPU may briefly reject requests.
    private Task PostAsync(string path, object body) =>
        Attempt.UntilAsync(
            async () =>
            {
                using var answer = await node.Http.PostAsJsonAsync(path, body);
                return answer.IsSuccessStatusCode;
            },
            () => $"{path}\n{node.Log}"
        );

    private async Task<JsonNode?> FindFinishedExecutionAsync(string name)
    {
        using var answer = await node.Http.GetAsync($"/v1/jobs/{name}/executions");
        var all = answer.IsSuccessStatusCode ? await answer.Content.ReadFromJsonAsync<JsonArray>() : null;
        return all?.FirstOrDefault(one =>
            one!["finished_at"]!.ToString() is not ['0', ..] && one["output"]?.ToString() is { Length: > 0 }
        );
    }
}
