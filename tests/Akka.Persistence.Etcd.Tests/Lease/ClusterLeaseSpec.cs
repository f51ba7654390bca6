using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Persistence.Etcd.Tests.Servers;

namespace Akka.Persistence.Etcd.Tests.Lease;

/// <summary>The lease as Akka.Cluster uses it: for the cluster singleton, and for the split-brain resolver's
/// lease-majority strategy.</summary>
public sealed class ClusterLeaseSpec(SharedEtcd etcd) : IAsyncLifetime
{
    private const string LeasePath = "akka.coordination.lease.etcd";

    private readonly List<ActorSystem> nodes = [];
    private Config config = Config.Empty;

    public ValueTask InitializeAsync()
    {
        config = etcd.CreateIsolatedConfig(
            $$"""
            akka {
              loglevel = ERROR
              stdout-loglevel = OFF
              actor.provider = cluster
              remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
              # A node that is terminated here dies: it does not take leave of the others.
              coordinated-shutdown.run-by-actor-system-terminate = off
              cluster {
                min-nr-of-members = 1
                periodic-tasks-initial-delay = 50ms
                gossip-interval = 100ms
                leader-actions-interval = 100ms
                unreachable-nodes-reaper-interval = 100ms
                failure-detector { heartbeat-interval = 200ms, acceptable-heartbeat-pause = 4s }
                downing-provider-class = "Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster"
                split-brain-resolver { active-strategy = lease-majority, stable-after = 1s, lease-majority { lease-implementation = "{{LeasePath}}", acquire-lease-delay-for-minority = 200ms } }
                singleton { use-lease = "{{LeasePath}}", lease-retry-interval = 200ms }
              }
            }
            {{LeasePath}} { heartbeat-timeout = 6s, lease-operation-timeout = 30s }
            """
        );
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes)
            await node.Terminate();
    }

    [Fact]
    public async Task The_cluster_singleton_runs_only_while_it_holds_the_lease()
    {
        var node = await JoinAsync();
        var intruder = GetLease(node, "lease-test-singleton-akka://lease-test/user/manager", "intruder");
        Assert.True(await intruder.Acquire());
        var counts = new LifecycleCounts();

        node.ActorOf(
            ClusterSingletonManager.Props(
                Props.Create(() => new CountingSingleton(counts)),
                PoisonPill.Instance,
                ClusterSingletonManagerSettings.Create(node)
            ),
            "manager"
        );
        var other = GetLease(node, "another", "a");
        for (var i = 0; i < 5; i++)
            Assert.True(await other.Acquire() && await other.Release());
        Assert.Equal(0, counts.Running);

        Assert.True(await intruder.Release());
        await Until.TrueAsync("the singleton runs", () => counts.Running == 1);

        await DeleteLeaseAsync(node, "lease-test-singleton-akka://lease-test/user/manager");
        await Until.TrueAsync("the singleton was stopped and runs again", () =>
            counts is { Started: >= 2, Running: 1 }
        );
    }

    [Fact]
    public async Task With_lease_majority_the_survivor_of_two_nodes_stays_up()
    {
        var (first, second) = await StartTwoNodesAsync();
        await first.Terminate();
        await Until.TrueAsync("the survivor has removed the dead node", () =>
            Akka.Cluster.Cluster.Get(second).State.Members.Count == 1
        );
        Assert.False(Akka.Cluster.Cluster.Get(second).IsTerminated);
    }

    [Fact]
    public async Task With_lease_majority_the_side_without_the_lease_terminates()
    {
        var (first, second) = await StartTwoNodesAsync();
        Assert.True(await GetLease(second, "lease-test-akka-sbr", "the other side").Acquire());
        await first.Terminate();
        await Until.TrueAsync("the survivor has ended", () => Akka.Cluster.Cluster.Get(second).IsTerminated);
    }

    private async Task<(ActorSystem LowestAddress, ActorSystem Other)> StartTwoNodesAsync()
    {
        var seed = await JoinAsync();
        var joiner = await JoinAsync(seed);
        await Until.TrueAsync("both are up", () =>
            nodes.TrueForAll(n =>
                Akka.Cluster.Cluster.Get(n).State.Members.Count(m => m.Status == MemberStatus.Up) == 2
            )
        );
        return Akka.Cluster.Cluster.Get(seed).SelfAddress.Port < Akka.Cluster.Cluster.Get(joiner).SelfAddress.Port
            ? (seed, joiner)
            : (joiner, seed);
    }

    private async Task<ActorSystem> JoinAsync(ActorSystem? seed = null)
    {
        var node = ActorSystem.Create("lease-test", config);
        nodes.Add(node);
        var cluster = Akka.Cluster.Cluster.Get(node);
        cluster.Join(Akka.Cluster.Cluster.Get(seed ?? node).SelfAddress);
        await Until.TrueAsync("the node is up", () => cluster.SelfMember.Status == MemberStatus.Up);
        return node;
    }

    private static Coordination.Lease GetLease(ActorSystem node, string name, string owner) =>
        LeaseProvider.Get(node).GetLease(name, LeasePath, owner);

    private static Task DeleteLeaseAsync(ActorSystem node, string name)
    {
        var own = EtcdPersistence.Get(node);
        var request = new Etcdserverpb.DeleteRangeRequest { Key = own.Keys.LeaseKey(name) };
        return own.Connection.CallAsync("Delete", (e, o) => e.Kv.DeleteRangeAsync(request, o));
    }

    private sealed class LifecycleCounts
    {
        private int running;
        private int started;

        public int Running => Volatile.Read(ref running);

        public int Started => Volatile.Read(ref started);

        public void Start()
        {
            Interlocked.Increment(ref running);
            Interlocked.Increment(ref started);
        }

        public void Stop() => Interlocked.Decrement(ref running);
    }

    private sealed class CountingSingleton(LifecycleCounts counts) : UntypedActor
    {
        protected override void PreStart() => counts.Start();

        protected override void PostStop() => counts.Stop();

        protected override void OnReceive(object message) => Unhandled(message);
    }
}
