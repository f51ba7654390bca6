using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using AkkaLease = Akka.Coordination.Lease;

namespace Akka.Persistence.Etcd.Tests.Lease;

/// <summary>The guarantee of <see cref="AkkaLease"/>: one owner at a time holds a named lease, until it releases or
/// loses it. Each implementation's spec derives from this class and supplies the configuration.</summary>
public abstract class LeaseContract : IAsyncLifetime
{
    private static int nameCounter;

    private readonly List<ActorSystem> nodes = [];

    protected ActorSystem System => nodes[0];

    /// <summary>Returns a configuration with an empty store. The section at <see cref="LeasePath"/> names the lease
    /// class.</summary>
    protected abstract Task<Config> ConfigureAsync();

    protected virtual string LeasePath => "akka.coordination.lease.etcd";

    /// <summary>Revokes the lease from its owner, as a store failure would.</summary>
    protected abstract Task RevokeAsync(string leaseName);

    public virtual async ValueTask InitializeAsync()
    {
        var config = ConfigurationFactory.ParseString("akka.loglevel = WARNING").WithFallback(await ConfigureAsync());
        nodes.Add(ActorSystem.Create("first", config));
        nodes.Add(ActorSystem.Create("second", config));
    }

    public virtual async ValueTask DisposeAsync()
    {
        foreach (var node in nodes)
            await node.Terminate();
        GC.SuppressFinalize(this);
    }

    /// <param name="node">The index of the requesting actor system, 0 or 1.</param>
    protected AkkaLease Open(string name, string owner, int node = 0) =>
        LeaseProvider.Get(nodes[node]).GetLease(name, LeasePath, owner);

    protected static string NewName() => $"lease/{Interlocked.Increment(ref nameCounter)} ä";

    [Fact]
    public async Task A_free_lease_can_be_acquired()
    {
        var lease = Open(NewName(), "a");
        Assert.False(lease.CheckLease());
        Assert.True(await lease.Acquire());
        Assert.True(lease.CheckLease());
    }

    [Fact]
    public async Task A_lease_held_by_another_owner_cannot_be_acquired()
    {
        var name = NewName();
        Assert.True(await Open(name, "a").Acquire());
        var other = Open(name, "b", 1);
        Assert.False(await other.Acquire());
        Assert.False(other.CheckLease());
        Assert.True(Open(name, "a").CheckLease());
    }

    [Fact]
    public async Task A_released_lease_can_be_acquired_by_another_owner()
    {
        var name = NewName();
        var a = Open(name, "a");
        var b = Open(name, "b", 1);
        Assert.True(await a.Acquire());
        Assert.True(await a.Release());
        Assert.False(a.CheckLease());
        Assert.True(await b.Acquire());
        Assert.False(await a.Acquire());
    }

    [Fact]
    public async Task Acquiring_a_held_lease_again_is_idempotent()
    {
        var name = NewName();
        var lease = Open(name, "a");
        Assert.True(await lease.Acquire());
        Assert.True(await lease.Acquire());
        Assert.True(lease.CheckLease());
        Assert.True(await lease.Release());
        Assert.True(await Open(name, "b", 1).Acquire());
    }

    [Fact]
    public async Task The_same_owner_reacquires_the_lease_after_a_restart()
    {
        var name = NewName();
        Assert.True(await Open(name, "a").Acquire());
        var restarted = Open(name, "a", 1);
        Assert.True(await restarted.Acquire());
        Assert.False(await Open(name, "b", 1).Acquire());
        Assert.True(await restarted.Release());
        Assert.True(await Open(name, "b", 1).Acquire());
    }

    [Fact]
    public async Task Leases_with_different_names_are_independent()
    {
        var one = Open(NewName(), "a");
        var two = Open(NewName(), "b", 1);
        Assert.True(await one.Acquire());
        Assert.True(await two.Acquire());
        Assert.True(await one.Release());
        Assert.True(two.CheckLease());
    }

    [Fact]
    public async Task A_release_by_a_non_owner_has_no_effect()
    {
        var name = NewName();
        var a = Open(name, "a");
        var b = Open(name, "b", 1);
        Assert.True(await a.Acquire());
        await b.Release();
        Assert.True(a.CheckLease());
        Assert.False(await Open(name, "c", 1).Acquire());
    }

    [Fact]
    public async Task Exactly_one_of_many_concurrent_owners_acquires_the_lease()
    {
        var name = NewName();
        var answers = await Task.WhenAll(
            Enumerable.Range(0, 10).Select(i => Task.Run(() => Open(name, "owner-" + i, i % 2).Acquire()))
        );
        Assert.Single(answers, a => a);
    }

    [Fact]
    public async Task A_lost_lease_calls_back_once_and_can_be_reacquired()
    {
        var name = NewName();
        var lease = Open(name, "a");
        var calls = 0;
        var lost = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Assert.True(
            await lease.Acquire(_ =>
            {
                calls++;
                lost.TrySetResult();
            })
        );

        await RevokeAsync(name);

        await lost.Task.WaitAsync(Patience, TimeProvider.System);
        Assert.False(lease.CheckLease());
        Assert.Equal(1, calls);
        Assert.True(await Open(name, "b", 1).Acquire());
        Assert.False(await lease.Acquire());
        Assert.True(await Open(name, "b", 1).Release());
        Assert.True(await lease.Acquire());
    }

    [Fact]
    public async Task A_release_does_not_invoke_the_lost_callback()
    {
        var name = NewName();
        var lease = Open(name, "a");
        var lost = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        Assert.True(await lease.Acquire(_ => lost.TrySetResult("after the release")));
        Assert.True(await lease.Release());

        Assert.True(await lease.Acquire(_ => lost.TrySetResult("after the loss")));
        await RevokeAsync(name);

        Assert.Equal("after the loss", await lost.Task.WaitAsync(Patience, TimeProvider.System));
    }
}
