using System.Net;
using System.Net.Sockets;
using Dcron.Actors.Nodes;

namespace Dcron.Actors.Tests.Nodes;

public sealed class PortProbeSpec
{
    private readonly PortProbe probe = new(TimeProvider.System);

    [Fact]
    public async Task Reports_a_port_without_a_listener_as_refusing_connections() =>
        Assert.NotNull(await probe.ProbeForRefusalTimeAsync("127.0.0.1", 1));

    [Fact]
    public async Task Does_not_report_a_listening_port_as_refusing_even_if_it_never_accepts()
    {
        // As with a frozen process, the kernel completes the connection.
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();

        Assert.Null(await probe.ProbeForRefusalTimeAsync("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port));
    }

    [Fact]
    public async Task An_unresolvable_host_does_not_count_as_refused() =>
        Assert.Null(await probe.ProbeForRefusalTimeAsync("no-such-host.invalid", 4053));
}
