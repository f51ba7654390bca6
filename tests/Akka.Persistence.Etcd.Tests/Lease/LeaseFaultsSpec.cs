using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Persistence.Etcd.Tests.Servers;
using AkkaLease = Akka.Coordination.Lease;

namespace Akka.Persistence.Etcd.Tests.Lease;

/// <summary>etcd members are killed or frozen. Two owners never hold the lease at once, and a healthy owner keeps it
/// while etcd is available.</summary>
public sealed class LeaseFaultsSpec : IAsyncLifetime
{
    // The timeout outlasts an etcd leader election on a busy machine.
    private const string LongHeartbeatTimeout = "heartbeat-timeout = 9s";

    private readonly List<ActorSystem> nodes = [];
    private EtcdCluster cluster = null!;

    public async ValueTask InitializeAsync() => cluster = await EtcdCluster.StartAsync();

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes)
            await node.Terminate();
        await cluster.DisposeAsync();
    }

    [Fact]
    public async Task A_disconnected_owner_detects_the_loss_before_another_acquires_the_lease()
    {
        // Avoid the leader, because a new leader resets the TTL of all leases.
        var used = (await cluster.GetNonLeadersAsync())[0];
        var a = Open("a", [used.Endpoint]);
        var b = Open("b", cluster.Endpoints.Where(e => e != used.Endpoint));
        var lost = new TaskCompletionSource<Exception?>(TaskCreationOptions.RunContinuationsAsynchronously);
        Assert.True(await a.Acquire(e => lost.TrySetResult(e)));

        Assert.False(await b.Acquire());

        await used.KillAsync();
        while (!await TryAcquireAsync(b))
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System);
        Assert.False(a.CheckLease());
        var cause = await lost.Task.WaitAsync(Patience, TimeProvider.System);
        Assert.Contains(used.Endpoint, cause!.Message);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_owner_keeps_its_lease_while_one_member_is_killed_or_frozen(bool killed)
    {
        var a = Open("a", cluster.Endpoints, LongHeartbeatTimeout);
        var b = Open("b", cluster.Endpoints, LongHeartbeatTimeout);
        var lost = 0;
        Assert.True(await a.Acquire(_ => lost++));
        var used = cluster.Members.Single(m =>
            m.Endpoint == EtcdPersistence.Get(nodes[0]).Connection.Current.ToString()
        );

        if (killed)
            await used.KillAsync();
        else
            used.Freeze();
        try
        {
            // Keep trying for longer than the TTL. Without a's keep-alives, b would acquire the lease in this time.
            var since = TimeProvider.System.GetTimestamp();
            while (TimeProvider.System.GetElapsedTime(since) < TimeSpan.FromSeconds(10))
            {
                Assert.False(await TryAcquireAsync(b), "b has the lease");
                await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System);
            }

            Assert.True(a.CheckLease());
            Assert.Equal(0, lost);
        }
        finally
        {
            if (!killed)
                used.Thaw();
        }
    }

    [Fact]
    public async Task Competing_owners_never_hold_the_lease_at_once()
    {
        var owners = new[]
        {
            Open("a", cluster.Endpoints, LongHeartbeatTimeout),
            Open("b", cluster.Endpoints, LongHeartbeatTimeout),
        };
        var holders = 0;
        var turns = 0;
        await Task.WhenAll(
            owners.Select(owner =>
                Task.Run(async () =>
                {
                    while (Volatile.Read(ref turns) < 40)
                    {
                        if (!await owner.Acquire())
                            continue;
                        Assert.Equal(1, Interlocked.Increment(ref holders));
                        Assert.True(owner.CheckLease());
                        Interlocked.Increment(ref turns);
                        Interlocked.Decrement(ref holders);
                        await owner.Release();
                    }
                })
            )
        );
    }

    [Fact]
    public async Task Acquire_fails_and_names_the_setting_when_etcd_is_unreachable()
    {
        var a = Open("a", ["http://127.0.0.1:1"], "lease-operation-timeout = 500ms");
        var failure = await Assert.ThrowsAsync<LeaseTimeoutException>(() => a.Acquire());
        Assert.Contains("Lease 'the lease' could not be acquired by 'a'", failure.Message);
        Assert.Contains("akka.persistence.etcd.endpoints", failure.Message);
        Assert.False(a.CheckLease());
    }

    private AkkaLease Open(string owner, IEnumerable<string> endpoints, string more = "")
    {
        var config = ConfigurationFactory
            .ParseString(
                "akka.loglevel = ERROR\nakka.coordination.lease.etcd { heartbeat-timeout = 3s, lease-operation-timeout = 30s, "
                    + more
                    + " }"
            )
            .WithFallback(ConfigurationFactory.ParseString(Client.Settings.Hocon(endpoints, "attempt-timeout = 1s")))
            .WithFallback(EtcdPersistence.DefaultConfiguration);
        nodes.Add(ActorSystem.Create("lease-" + owner, config));
        return LeaseProvider.Get(nodes[^1]).GetLease("the lease", "akka.coordination.lease.etcd", owner);
    }

    // Acquiring can fail during a leader election.
    private static async Task<bool> TryAcquireAsync(AkkaLease lease)
    {
        try
        {
            return await lease.Acquire();
        }
        catch (Exception e) when (e is LeaseException or LeaseTimeoutException)
        {
            return false;
        }
    }
}
