using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Dcron.Chaos.Topology;

namespace Dcron.Chaos.Operation;

/// <summary>Sends API requests to the scheduler nodes in round-robin order, like a client with a list of
/// endpoints.</summary>
internal sealed class ApiClient(Cluster cluster) : IDisposable
{
    private static readonly TimeSpan RetryTimeout = TimeSpan.FromMinutes(3);

    /// <summary>The status returned when no HTTP response was received.</summary>
    public const HttpStatusCode NoResponse = default;

    private int requestCount;

    public HttpClient Http { get; } =
        new(
            new SocketsHttpHandler
            {
                ConnectTimeout = TimeSpan.FromSeconds(3),
                SslOptions = { CertificateChainPolicy = cluster.Enrollment?.Trust },
            }
        )
        {
            Timeout = TimeSpan.FromSeconds(25),
        };

    /// <summary>
    /// Sends one request to one node. If the status is <see cref="NoResponse"/>, the body holds the error.
    /// </summary>
    /// <param name="key">The idempotency key, or null for none.</param>
    public async Task<(HttpStatusCode Status, string Body)> TrySendAsync(
        HttpMethod method,
        string path,
        object? document,
        CancellationToken stop,
        string? key = null
    )
    {
        var nodes = cluster.SchedulerNodes;
        var node = nodes[Interlocked.Increment(ref requestCount) % nodes.Count];
        try
        {
            using var request = new HttpRequestMessage(method, new Uri(node.Api, path));
            if (key is not null)
                request.Headers.Add("Idempotency-Key", key);
            if (document is not null)
                request.Content = new StringContent(
                    JsonSerializer.Serialize(document),
                    Encoding.UTF8,
                    "application/json"
                );
            using var answer = await Http.SendAsync(request, stop);
            return (answer.StatusCode, await answer.Content.ReadAsStringAsync(stop));
        }
        catch (Exception e) when (e is HttpRequestException or SocketException or IOException or TaskCanceledException)
        {
            stop.ThrowIfCancellationRequested();
            return (NoResponse, $"{node.Name}: {e.GetBaseException().Message}");
        }
    }

    /// <summary>Retries until a node responds. Returns null if the resource does not exist.</summary>
    /// <exception cref="ChaosException">No node responded in time.</exception>
    public async Task<JsonElement?> GetAsync(string path)
    {
        JsonElement? found = null;
        var last = "";
        var answered = await Wait.TryUntilAsync(RetryTimeout, async () =>
        {
            var (status, body) = await TrySendAsync(HttpMethod.Get, path, document: null, CancellationToken.None);
            last = $"{(int)status} {body}";
            if (status == HttpStatusCode.OK)
                found = JsonSerializer.Deserialize<JsonElement>(body);
            return status is HttpStatusCode.OK or HttpStatusCode.NotFound;
        });
        return answered
            ? found
            : throw new ChaosException(
                $"GET {path} has no answer after {RetryTimeout.TotalMinutes} minutes. The last: {last}"
            );
    }

    /// <summary>Retries a PUT until it succeeds, without recording it for the checker.</summary>
    /// <exception cref="ChaosException">The request was rejected, or no node accepted it in time.</exception>
    public async Task PutAsync(string path, object document)
    {
        var last = "";
        var done = await Wait.TryUntilAsync(RetryTimeout, async () =>
        {
            var (status, body) = await TrySendAsync(HttpMethod.Put, path, document, CancellationToken.None);
            last = $"{(int)status} {body}";
            if (status == HttpStatusCode.BadRequest)
                throw new ChaosException($"PUT {path} was refused: {body}");
            return (int)status is >= 200 and < 300;
        });
        if (!done)
            throw new ChaosException(
                $"PUT {path} has no answer after {RetryTimeout.TotalMinutes} minutes. The last: {last}"
            );
    }

    /// <exception cref="ChaosException">No node accepted the request in time.</exception>
    public Task DeleteAsync(string path) =>
        Wait.UntilAsync($"DELETE {path} is answered", RetryTimeout, async () =>
            (int)(await TrySendAsync(HttpMethod.Delete, path, document: null, CancellationToken.None)).Status
                is (>= 200 and < 300)
                    or 404
        );

    /// <summary>Returns the IDs of a job's unfinished executions, or none if the single request fails.</summary>
    public async Task<IReadOnlyList<string>> GetOpenExecutionsAsync(string job, CancellationToken stop)
    {
        var (status, body) = await TrySendAsync(HttpMethod.Get, $"api/jobs/{job}", document: null, stop);
        return status == HttpStatusCode.OK
            ?
            [
                .. JsonSerializer
                    .Deserialize<JsonElement>(body)
                    .GetProperty("open")
                    .EnumerateArray()
                    .Select(o => o.GetProperty("id").GetString()!),
            ]
            : [];
    }

    /// <summary>Returns the active scheduler and its term, or null if unknown.</summary>
    public async Task<(string Node, long Term)?> FindActiveSchedulerAsync(CancellationToken stop)
    {
        for (var i = 0; i < cluster.SchedulerNodes.Count; i++)
        {
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
            timeout.CancelAfter(TimeSpan.FromSeconds(3));
            try
            {
                var (status, body) = await TrySendAsync(HttpMethod.Get, "api/cluster", document: null, timeout.Token);
                if (status != HttpStatusCode.OK)
                    continue;
                var scheduler = JsonSerializer.Deserialize<JsonElement>(body).GetProperty("scheduler");
                return (scheduler.GetProperty("node").GetString()!, scheduler.GetProperty("term").GetInt64());
            }
            catch (OperationCanceledException)
            {
                // Try the next node, unless the caller has cancelled.
                if (stop.IsCancellationRequested)
                    return null;
            }
        }

        return null;
    }

    public void Dispose() => Http.Dispose();
}
