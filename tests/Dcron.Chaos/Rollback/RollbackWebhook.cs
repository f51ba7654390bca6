using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using Dcron.Chaos.Topology;

namespace Dcron.Chaos.Rollback;

/// <summary>Receives and logs the cluster's notifications.</summary>
internal sealed class RollbackWebhook(string logPath) : IAsyncDisposable
{
    private const string FindingCode = "store-rollback";

    private readonly TaskCompletionSource closing = new();
    private readonly HttpListener listener = new();
    private readonly EventLog log = new(logPath);
    private readonly ConcurrentQueue<DateTimeOffset> alerts = [];
    private Task receiving = Task.CompletedTask;

    public static string Url => $"http://{LoopbackNetwork.ClientAddress}:8099/";

    /// <summary>When each notified rollback alert fired.</summary>
    public IReadOnlyCollection<DateTimeOffset> Alerts => alerts;

    public void Start()
    {
        listener.Prefixes.Add(Url);
        listener.Start();
        receiving = ReceiveAsync();
    }

    public async ValueTask DisposeAsync()
    {
        closing.TrySetResult();
        listener.Close();
        await receiving;
        log.Dispose();
    }

    private async Task ReceiveAsync()
    {
        while (listener.IsListening)
        {
            try
            {
                // An accept that begins while the listener closes may never complete.
                var accepting = listener.GetContextAsync();
                if (await Task.WhenAny(closing.Task, accepting) == closing.Task)
                    return;
                var context = await accepting;
                using var response = context.Response;
                var body = await JsonNode.ParseAsync(context.Request.InputStream);
                foreach (var alert in body!["alerts"]!.AsArray().OfType<JsonNode>())
                {
                    log.Write($"{alert["at"]} {alert["kind"]}: {alert["title"]}: {alert["cause"]}");
                    if ($"{alert["kind"]}" == "degraded" && $"{alert["code"]}" == FindingCode)
                        alerts.Enqueue((DateTimeOffset)alert["at"]!);
                }
            }
            catch (Exception e)
                when (e
                        is HttpListenerException
                            or ObjectDisposedException
                            or IOException
                            or System.Text.Json.JsonException
                )
            {
                // The sender was killed, or the run is over.
            }
        }
    }
}
