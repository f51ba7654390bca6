using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.Remoting;
using Dcron.Actors.Trust;
using ILogger = Serilog.ILogger;

namespace Dcron.Node.Discovery;

/// <summary>
/// Discovers seeds for a node that has no store in which to look up the scheduler nodes. It polls only on demand, so it
/// is idle once the node has joined. Discovered seeds are only joined and never bootstrap a new cluster.
/// </summary>
/// <param name="list">Lists the current scheduler nodes as host:port, or throws an <see cref="IOException"/> with the
/// reason.</param>
internal sealed class SeedFinder(
    ImmutableArray<string> configured,
    NodeTrust? trust,
    Func<Task<IReadOnlyList<string>>> list,
    ILogger log,
    TimeProvider clock
)
{
    private static readonly TimeSpan DiscoveryInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private readonly Lock gate = new();
    private Task discovery = Task.CompletedTask;
    private ImmutableArray<string> found = [];
    private ImmutableArray<string> answering = [];
    private (string? Why, long At) lastWarning;

    /// <summary>Returns the last discovered seeds without waiting, and starts a refresh. Thread-safe.</summary>
    public ImmutableArray<string> Latest()
    {
        lock (gate)
        {
            if (discovery.IsCompleted)
                discovery = Task.Run(DiscoverAsync);
            return found;
        }
    }

    /// <summary>
    /// The seeds from <see cref="Latest"/> that a member may dial. A pod that has not answered yet may advertise a
    /// different address. An Akka node that is dialed under two addresses reads only the later connection, and if that
    /// is the wrong one, the member never joins.
    /// </summary>
    public ImmutableArray<string> Joinable()
    {
        lock (gate)
        {
            Latest();
            return answering;
        }
    }

    /// <summary>Waits, without a timeout, until at least one seed is known.</summary>
    public async Task WaitAsync(CancellationToken stop)
    {
        while (Latest().IsEmpty && configured.IsEmpty)
            await Task.Delay(PollInterval, clock, stop);
    }

    /// <summary>Keeps joining through the latest seeds until this node is a member.</summary>
    public async Task JoinAsync(Cluster cluster)
    {
        List<Address> asked = [];
        while (!cluster.IsTerminated && cluster.State.Members.IsEmpty)
        {
            // Akka bootstraps a new cluster if a node is its own first seed, so exclude this node.
            var seeds = configured
                .Union(Joinable())
                .Select(seed => Address.Parse($"akka.tcp://dcron@{seed}"))
                .Where(address => address != cluster.SelfAddress)
                .ToList();
            if (seeds.Count > 0 && !seeds.SequenceEqual(asked))
                cluster.JoinSeedNodes(asked = seeds);
            await Task.Delay(PollInterval, clock);
        }
    }

    private async Task DiscoverAsync()
    {
        try
        {
            var pods = await list();
            var own = await Task.WhenAll(
                pods.Select(pod => OwnAddress.ResolveAsync(pod, trust, clock, CancellationToken.None))
            );
            ImmutableArray<string> now =
            [
                .. pods.Zip(own, (pod, address) => address ?? pod).Distinct().Order(StringComparer.Ordinal),
            ];
            if (!now.SequenceEqual(found))
                log.Information("Discovered scheduler nodes through Kubernetes: {Seeds:l}", string.Join(", ", now));
            lock (gate)
            {
                found = now;
                answering = [.. now.Intersect(own.OfType<string>())];
            }
        }
        catch (IOException e)
        {
            if (lastWarning.Why != e.Message || clock.GetElapsedTime(lastWarning.At) > WarningInterval)
            {
                lastWarning = (e.Message, clock.GetTimestamp());
                log.Warning("Scheduler node discovery failed; retrying. {Trouble:l}", e.Message);
            }
        }

        await Task.Delay(DiscoveryInterval, clock);
    }
}
