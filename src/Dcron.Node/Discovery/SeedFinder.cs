using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.Remoting;
using Serilog.Events;
using ILogger = Serilog.ILogger;

namespace Dcron.Node.Discovery;

/// <summary>
/// Discovers seeds for a node that has no store in which to look up the scheduler nodes. It polls only on demand, so it
/// is idle once the node has joined. Discovered seeds are only joined and never bootstrap a new cluster.
/// </summary>
/// <param name="listSchedulers">Lists the current scheduler nodes as host:port, or throws an <see cref="IOException"/> with the
/// reason.</param>
internal sealed class SeedFinder(
    ImmutableArray<string> configuredSeeds,
    NodeTrust? trust,
    Func<Task<IReadOnlyList<string>>> listSchedulers,
    ILogger log,
    TimeProvider clock
)
{
    private static readonly TimeSpan DiscoveryInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private readonly Lock gate = new();
    private Task discoveryTask = Task.CompletedTask;
    private ImmutableArray<string> discoveredSeeds = [];
    private ImmutableArray<string> respondingSeeds = [];
    private (string? Why, long At) lastWarning;

    /// <summary>Returns the last discovered seeds without waiting, and starts a refresh. Thread-safe.</summary>
    public ImmutableArray<string> GetSeedsAndRefresh()
    {
        lock (gate)
        {
            if (discoveryTask.IsCompleted)
                discoveryTask = Task.Run(DiscoverAsync);
            return discoveredSeeds;
        }
    }

    /// <summary>The seeds from <see cref="GetSeedsAndRefresh"/> that a member may dial. A pod that has not answered yet
    /// may advertise a different address. An Akka node that is dialed under two addresses reads only the later
    /// connection, and if that is the wrong one, the member never joins.</summary>
    public ImmutableArray<string> GetJoinableSeeds()
    {
        lock (gate)
        {
            GetSeedsAndRefresh();
            return respondingSeeds;
        }
    }

    /// <summary>Waits, without a timeout, until at least one seed is known.</summary>
    public async Task WaitForFirstSeedAsync(CancellationToken stop)
    {
        while (GetSeedsAndRefresh().IsEmpty && configuredSeeds.IsEmpty)
            await Task.Delay(PollInterval, clock, stop);
    }

    /// <summary>Keeps joining through the latest seeds until this node is a member.</summary>
    public async Task JoinAsync(Cluster cluster)
    {
        List<Address> asked = [];
        while (!cluster.IsTerminated && cluster.State.Members.IsEmpty)
        {
            // Akka bootstraps a new cluster if a node is its own first seed, so exclude this node.
            var seeds = configuredSeeds
                .Union(GetJoinableSeeds())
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
            var pods = await listSchedulers();
            var own = await Task.WhenAll(
                pods.Select(pod => AdvertisedAddressResolver.ResolveAsync(pod, trust, clock, CancellationToken.None))
            );
            var addresses = pods.Zip(own, (pod, address) => address ?? pod);
            ImmutableArray<string> now = [.. addresses.Distinct().Order(StringComparer.Ordinal)];
            if (!now.SequenceEqual(discoveredSeeds))
                log.Information("Discovered scheduler nodes through Kubernetes: {Seeds:l}", string.Join(", ", now));
            lock (gate)
            {
                discoveredSeeds = now;
                respondingSeeds = [.. now.Intersect(own.OfType<string>())];
            }
        }
        catch (IOException e)
        {
            if (lastWarning.Why != e.Message || clock.GetElapsedTime(lastWarning.At) > WarningInterval)
            {
                // In a new deployment, executors normally start before any scheduler pod runs.
                var level = lastWarning == default ? LogEventLevel.Information : LogEventLevel.Warning;
                lastWarning = (e.Message, clock.GetTimestamp());
                log.Write(level, "Scheduler node discovery failed; retrying. {Trouble:l}", e.Message);
            }
        }

        await Task.Delay(DiscoveryInterval, clock);
    }
}
