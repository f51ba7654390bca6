using System.Net.Sockets;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Tests.Platform;

public sealed class ConnectionLimitSpec : IDisposable
{
    private readonly Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
    private readonly List<int> evicted = [];

    public void Dispose() => socket.Dispose();

    [Theory]
    [InlineData(0, 0)]
    [InlineData(5, 5)]
    [InlineData(6, 0)]
    [InlineData(8, 0)]
    public void Evicts_the_oldest_idle_connection_unless_three_quarters_are_busy(int busy, int expected)
    {
        var limit = new ConnectionLimit(_ => 8);
        var slots = Enumerable.Range(0, 8).Select(id => Admit(limit, id)).ToList();
        slots[..busy].ForEach(slot => slot.MarkBusy());

        Admit(limit, 8);

        Assert.Equal(expected, Assert.Single(evicted));
    }

    [Fact]
    public void An_evicted_connection_does_not_return_when_its_request_ends()
    {
        var limit = new ConnectionLimit(_ => 1);
        var first = Admit(limit, 0);
        Admit(limit, 1).Dispose();

        first.MarkIdle();
        Admit(limit, 2);

        Assert.Equal(0, Assert.Single(evicted));
    }

    [Fact]
    public void Without_eviction_it_refuses_connections_until_one_closes()
    {
        var limit = new ConnectionLimit(_ => 1);
        using (limit.TryAdmit(socket))
            Assert.Null(limit.TryAdmit(socket));

        Assert.NotNull(limit.TryAdmit(socket));
    }

    [Fact]
    public void Leaves_the_last_descriptors_to_the_node() =>
        Assert.Null(new ConnectionLimit(_ => 8) { GetFileLimit = () => (int)socket.Handle + 10 }.TryAdmit(socket));

    [Fact]
    public void The_shipped_unit_has_room_for_5000_executors_and_their_certificate_renewals()
    {
        var unit = File.ReadAllText(Repository.PathOf("packaging/dcrond.service"));
        var files = int.Parse(unit.Split("\nLimitNOFILE=")[1].Split('\n')[0]);

        Assert.True(ConnectionShares.Nodes(files) > 5000 && ConnectionShares.Http(files) > 5000);
    }

    private ConnectionLimit.Slot Admit(ConnectionLimit limit, int id) => limit.TryAdmit(socket, () => evicted.Add(id))!;
}
