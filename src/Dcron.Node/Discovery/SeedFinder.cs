using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.Nodes;
using Dcron.Node.Configuration;
using ILogger = Serilog.ILogger;

namespace Dcron.Node.Discovery;

/// <summary>
/// The seeds of a node that has no store to find the scheduler nodes by. It looks only while somebody asks, which a node in its cluster does not. What it
/// finds is only ever joined: whatever the answer, no cluster begins by it.
/// </summary>
/// <param name="list">Where scheduler nodes are now, each as host:port; else an <see cref="IOException"/> that says why none is known.</param>
internal sealed class SeedFinder(NodeConfig config, Func<Task<IReadOnlyList<string>>> list, ILogger log, TimeProvider clock)
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WarnEvery = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan AskEvery = TimeSpan.FromMilliseconds(200);

    private readonly Lock gate = new();
    private Task looking = Task.CompletedTask;
    private ImmutableArray<string> found = [];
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

    /// <summary>Until there is somebody to ask, however long that takes.</summary>
    public async Task WaitAsync(CancellationToken stop)
    {
        while (Latest().IsEmpty && config.Seeds.IsEmpty) await Task.Delay(AskEvery, clock, stop);
    }

    /// <summary>Has a member ask the latest seeds, until one has let it in.</summary>
    public async Task JoinAsync(Cluster cluster)
    {
        List<Address> asked = [];
        while (!cluster.IsTerminated && cluster.State.Members.IsEmpty)
        {
            // Akka begins a cluster where a node is the first of its own seeds.
            var seeds = config.Seeds.Union(Latest()).Select(seed => Address.Parse($"akka.tcp://dcron@{seed}")).Where(a => a != cluster.SelfAddress).ToList();
            if (seeds.Count > 0 && !seeds.SequenceEqual(asked)) cluster.JoinSeedNodes(asked = seeds);
            await Task.Delay(AskEvery, clock);
        }
    }

    private async Task LookAsync()
    {
        try
        {
            var addresses = await Task.WhenAll((await list()).Select(pod => OwnAddress.OfAsync(pod, config.Trust, clock, CancellationToken.None)));
            ImmutableArray<string> now = [.. addresses.Distinct().Order(StringComparer.Ordinal)];
            if (!now.SequenceEqual(found)) log.Information("Kubernetes names the scheduler nodes {Seeds:l}", string.Join(", ", now));
            lock (gate) found = now;
        }
        catch (IOException e)
        {
            if (warned.Why != e.Message || clock.GetElapsedTime(warned.At) > WarnEvery)
            {
                warned = (e.Message, clock.GetTimestamp());
                log.Warning("dcrond goes on looking for scheduler nodes. {Trouble:l}", e.Message);
            }
        }

        await Task.Delay(LookEvery, clock);
    }
}
