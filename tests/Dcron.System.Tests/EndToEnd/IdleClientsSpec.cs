using System.Net;
using System.Net.Sockets;
using System.Text;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.EndToEnd;

public sealed class IdleClientsSpec : IAsyncDisposable
{
    private const int FileLimit = 1024;

    private readonly string folder = Directory.CreateTempSubdirectory("dcron-").FullName;
    private readonly List<Socket> clients = [];

    public async ValueTask DisposeAsync()
    {
        clients.ForEach(client => client.Dispose());
        await Folders.DeleteAsync(folder);
    }

    [Fact]
    public async Task Jobs_run_and_operators_get_in_while_clients_leave_connections_open_on_every_port()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs prlimit");
        var ports = FreePorts.Next(3);
        await using var node = TestNode.Start(
            StartWithFileLimit,
            "a",
            ports[0],
            ports[1],
            folder,
            [$"dcron.probes.port={ports[2]}"]
        );
        await node.UntilReadyAsync();
        using var events = await node.Http.GetAsync("/api/events", HttpCompletionOption.ResponseHeadersRead);

        foreach (var port in ports)
            await LeaveOpenAsync(port, "", 700);
        await RunJobAsync(node, "after-silent");

        // Idle connections are evicted before a request in progress.
        using var stream = new StreamReader(await events.Content.ReadAsStreamAsync());
        string? line;
        do
        {
            line = await stream.ReadLineAsync();
            Assert.NotNull(line);
        } while (!line.Contains("after-silent"));

        await LeaveOpenAsync(ports[1], "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n", 700);
        const string slow =
            "PUT /api/jobs/slow HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
            + "Expect: 100-continue\r\nContent-Length: 100\r\n\r\n";
        await LeaveOpenAsync(ports[1], slow, 300);
        await RunJobAsync(node, "after-slow");

        Assert.Equal("ok\n", await node.Http.GetStringAsync($"http://127.0.0.1:{ports[2]}/health/live"));
        await node.UntilLoggedAsync($"{ports[1]} has reached its limit of 128 connections");
        Assert.False(node.Log.Contains("aborted", StringComparison.OrdinalIgnoreCase), node.Log);
    }

    private static INodeRun StartWithFileLimit(Command node) =>
        (
            node with
            {
                Program = "prlimit",
                Arguments = [$"--nofile={FileLimit}", "--core=0", node.Program, .. node.Arguments],
            }
        ).Start();

    private async Task LeaveOpenAsync(int port, string request, int count)
    {
        for (var i = 0; i < count; i++)
        {
            var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
            clients.Add(client);
            await client.ConnectAsync(IPAddress.Loopback, port);
            if (request.Length == 0)
                continue;
            await client.SendAsync(Encoding.ASCII.GetBytes(request));
            Assert.Equal(1, await client.ReceiveAsync(new byte[1]));
        }
    }

    private async Task RunJobAsync(TestNode node, string name)
    {
        var file = Path.Combine(folder, name);
        await node.PutJobAsync(
            name,
            new { schedule = "@every 1s", work = new { kind = "shell", command = $"touch {file}" } }
        );
        await Until.TrueAsync($"{name} runs", () => File.Exists(file), () => node.Log);
    }
}
