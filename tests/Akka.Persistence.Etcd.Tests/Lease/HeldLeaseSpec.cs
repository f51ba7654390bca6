using Akka.Event;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Lease;
using Akka.Persistence.Etcd.Tests.Client;
using Akka.Persistence.Etcd.Tests.Servers;
using Google.Protobuf;

namespace Akka.Persistence.Etcd.Tests.Lease;

public sealed class HeldLeaseSpec
{
    [Fact]
    public async Task Reports_the_lease_lost_when_every_keep_alive_connection_breaks()
    {
        using var server = new BreakingServer();
        using var connection = new EtcdConnection(Settings.For([server.Endpoint]), TimeProvider.System);
        var calls = new LeaseCalls(connection, ByteString.CopyFromUtf8("key"), "name", "owner");
        var time = new LeaseValidity(
            TimeProvider.System,
            TimeSpan.FromSeconds(2),
            LeaseValidity.GetCurrentInstant(TimeProvider.System)
        );
        var lost = new TaskCompletionSource<Exception?>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var held = new HeldLease(1, calls, time, TimeProvider.System, NoLogger.Instance, (_, cause) =>
            lost.SetResult(cause)
        );

        held.StartRenewing();

        var cause = Assert.IsType<EtcdException>(await lost.Task.WaitAsync(Patience, TimeProvider.System));
        Assert.Contains($"Keep-alive of lease 'name' by 'owner' failed: etcd at {server.Endpoint}", cause.Message);
        Assert.False(held.IsValid);
        Assert.True(server.BrokenRequestCount > 0);
    }
}
