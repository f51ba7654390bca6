using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text.Json;
using Dcron.Chaos.Topology;

namespace Dcron.Chaos.Operation;

/// <summary>Polls for the nodes on which executions are armed, because the history records only where they ran. An
/// execution that it misses counts as armed on the node that ran it.</summary>
internal sealed class ArmedAttemptWatcher(Cluster cluster, HttpClient http)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<(string Execution, string Node), bool> seen = new();

    /// <summary>The nodes on which each execution was seen armed.</summary>
    public ILookup<string, string> ArmedNodes => seen.Keys.ToLookup(s => s.Execution, s => s.Node);

    /// <summary>Polls each node independently, so that a frozen node does not block the others.</summary>
    public Task WatchAsync(CancellationToken stop) =>
        Task.WhenAll(cluster.SchedulerNodes.Select((node, place) => WatchAsync(node, place, stop)));

    private async Task WatchAsync(DcronNode node, int place, CancellationToken stop)
    {
        await Wait.ForAsync(PollInterval * place / cluster.SchedulerNodes.Count, stop);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                using var page = JsonDocument.Parse(
                    await http.GetByteArrayAsync(new Uri(node.Api, "api/jobs?limit=500"), stop)
                );
                foreach (
                    var handout in Collector.FindArmedAttempts(page.RootElement.GetProperty("items").EnumerateArray())
                )
                    seen[handout] = true;
            }
            catch (Exception e)
                when (e is HttpRequestException or SocketException or IOException or OperationCanceledException)
            {
                // A failed poll can be ignored, because the other nodes are still being polled.
            }

            await Wait.ForAsync(PollInterval, stop);
        }
    }
}
