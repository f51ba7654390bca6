using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.Remoting;
using Dcron.Actors.Trust;
using ILogger = Serilog.ILogger;

namespace Dcron.Node.Discovery;

/// <summary>
/// The seeds of a node that has no store to find the scheduler nodes by. It looks only while somebody asks, which a node in its cluster does not. What it
/// finds is only ever joined: whatever the answer, no cluster begins by it.
/// </summary>
/// <param name="list">Where scheduler nodes are now, each as host:port; else an <see cref="IOException"/> that says why none is known.</param>
internal sealed class SeedFinder(
    ImmutableArray<string> configured, NodeTrust? trust, Func<Task<IReadOnlyList<string>>> list, ILogger log, TimeProvider clock)
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WarnEvery = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan AskEvery = TimeSpan.FromMilliseconds(200);

    private readonly Lock gate = new();
    private Task looking = Task.CompletedTask;
    private ImmutableArray<string> found = [];
    private ImmutableArray<string> answering = [];
    private (string? Why, long At) warned;

    /// <summary>The last that were found, at once; has them looked for again. For any thread.</summary>
    public ImmutableArray<string> Latest()
    {
        lock (gate)
        {
            if (looking.IsCompleted) looking = Task.Run(LookAsync);
            return found;
        }
    }

    /// <summary>
    /// Those of <see cref="Latest"/> that a member may dial. A pod that does not answer yet may turn out to have another address, and an Akka node that
    /// is dialed by two addresses reads only the later connection. If that is the wrong one, the member never joins.
    /// </summary>
    public ImmutableArray<string> Joinable()
    {
        lock (gate)
        {
            Latest();
            return answering;
        }
    }

    /// <summary>Until there is somebody to ask, however long that takes.</summary>
    public async Task WaitAsync(CancellationToken stop)
    {
        while (Latest().IsEmpty && configured.IsEmpty) await Task.Delay(AskEvery, clock, stop);
    }

    /// <summary>Has a member ask the latest seeds, until one has let it in.</summary>
    public async Task JoinAsync(Cluster cluster)
    {
        List<Address> asked = [];
        while (!cluster.IsTerminated && cluster.State.Members.IsEmpty)
        {
            // Akka begins a cluster where a node is the first of its own seeds.
            var seeds = configured.Union(Joinable()).Select(seed => Address.Parse($"akka.tcp://dcron@{seed}"))
                .Where(address => address != cluster.SelfAddress).ToList();
            if (seeds.Count > 0 && !seeds.SequenceEqual(asked)) cluster.JoinSeedNodes(asked = seeds);
            await Task.Delay(AskEvery, clock);
        }
    }

    private async Task LookAsync()
    {
        try
        {
            var pods = await list();
            var own = await Task.WhenAll(pods.Select(pod => OwnAddress.OfAsync(pod, trust, clock, CancellationToken.None)));
            ImmutableArray<string> now = [.. pods.Zip(own, (pod, address) => address ?? pod).Distinct().Order(StringComparer.Ordinal)];
            if (!now.SequenceEqual(found)) log.Information("Discovered scheduler nodes through Kubernetes: {Seeds:l}", string.Join(", ", now));
            lock (gate) (found, answering) = (now, [.. now.Intersect(own.OfType<string>())]);
        }
        catch (IOException e)
        {
            if (warned.Why != e.Message || clock.GetElapsedTime(warned.At) > WarnEvery)
            {
                warned = (e.Message, clock.GetTimestamp());
                log.Warning("Scheduler node discovery failed; retrying. {Trouble:l}", e.Message);
            }
        }

        await Task.Delay(LookEvery, clock);
    }
}
