using System.Net;
using System.Net.Sockets;
using Dcron.HttpHandlers;

namespace Dcron.Runners.Tests.Http;

public sealed class ConnectionResetHandlerSpec
{
    [Fact]
    public async Task A_server_that_dies_right_after_accepting_is_a_connection_error()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs Linux, where a socket forgets its peer after a reset");
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        using var sockets = new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = (_, cancel) => ConnectAndResetAsync(server, cancel),
        };
        using var handler = new ConnectionResetHandler(sockets);
        using var http = new HttpClient(handler);

        var failure = await Assert.ThrowsAsync<HttpRequestException>(() =>
            http.GetAsync(new Uri($"http://{server.LocalEndpoint}/"), TestContext.Current.CancellationToken)
        );

        Assert.Equal(HttpRequestError.ConnectionError, failure.HttpRequestError);
        Assert.Equal(SocketError.NotConnected, Assert.IsType<SocketException>(failure.InnerException).SocketErrorCode);
    }

    private static async ValueTask<Stream> ConnectAndResetAsync(TcpListener server, CancellationToken cancel)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(new DnsEndPoint("127.0.0.1", ((IPEndPoint)server.LocalEndpoint).Port), cancel);
        var stream = new NetworkStream(socket, ownsSocket: true);
        using (var accepted = await server.AcceptSocketAsync(cancel))
            accepted.LingerState = new LingerOption(enable: true, seconds: 0);
        Assert.True(socket.Poll(TimeSpan.FromMinutes(1), SelectMode.SelectRead));
        return stream;
    }
}
