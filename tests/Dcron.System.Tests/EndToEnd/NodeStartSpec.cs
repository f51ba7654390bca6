using System.Net;
using System.Net.Sockets;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>A node that cannot start explains why in one sentence, and exits with the code listed in
/// <c>docs/operate/node-maintenance.md</c>.</summary>
public sealed class NodeStartSpec : IAsyncDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("dcron-start-").FullName;

    public ValueTask DisposeAsync() => new(Folders.DeleteAsync(folder));

    [Theory]
    [InlineData("dcron.http.prot=8080", "dcron.http.prot", "dcron.http.port")]
    [InlineData("dcron.http.port=eighty", "dcron.http.port", "expected a port")]
    [InlineData("dcron.node.drain-timeout=soon", "dcron.node.drain-timeout", "expected a duration")]
    [InlineData("dcron.http.host=0.0.0.0", "dcron.http.host", "dcron.security.allow-insecure")]
    [InlineData(
        "akka.remote.dot-netty.tcp.hostname=0.0.0.0",
        "akka.remote.dot-netty.tcp.hostname",
        "dcron.security.allow-insecure"
    )]
    public async Task Reports_an_invalid_setting_with_its_remedy(string setting, string what, string remedy)
    {
        var run = await StartAsync(setting);

        Assert.Equal((78, ""), (run.ExitCode, run.Out));
        Assert.Equal("dcrond: invalid configuration:", run.ErrorLines[0]);
        Assert.Contains(what, Assert.Single(run.ErrorLines[1..]));
        Assert.Contains(remedy, run.ErrorLines[1]);
    }

    [Fact]
    public async Task Reports_an_unknown_command_line_option()
    {
        var run = await ProgramRun.RunDcrondAsync("--prot", "8080");

        Assert.Equal(64, run.ExitCode);
        Assert.Contains("--prot", run.Error);
    }

    [Theory]
    [InlineData("dcron.http.port", "HTTP")]
    [InlineData("akka.remote.dot-netty.tcp.port", "remoting")]
    public async Task Reports_a_port_that_is_in_use(string key, string what)
    {
        using var holder = new TcpListener(IPAddress.Loopback, 0);
        holder.Start();
        var port = ((IPEndPoint)holder.LocalEndpoint).Port;

        var run = await StartAsync($"{key}={port}");

        Assert.Equal(75, run.ExitCode);
        Assert.EndsWith(
            $"dcrond cannot start: The {what} port 127.0.0.1:{port} is in use by another process. "
                + $"Set {key} to a free port, or stop that process.",
            run.OutLines[^1]
        );
        Assert.DoesNotContain("   at ", run.Out + run.Error);
    }

    [Fact]
    public async Task Reports_a_store_that_cannot_be_opened()
    {
        var data = Path.Combine(folder, "data");
        await File.WriteAllTextAsync(data, "a file where the folder should be");

        var run = await StartAsync();

        Assert.Equal(73, run.ExitCode);
        Assert.Contains("dcrond cannot start: ", run.OutLines[^1]);
        Assert.Contains(data, run.OutLines[^1]);
        Assert.DoesNotContain("   at ", run.Out + run.Error);
    }

    private Task<ProgramRun> StartAsync(params string[] settings)
    {
        string[] all =
        [
            $"dcron.data-dir={Path.Combine(folder, "data")}",
            "dcron.http.port=0",
            "akka.remote.dot-netty.tcp.port=0",
            "dcron.log.format=text",
            .. settings,
        ];
        return ProgramRun.RunDcrondAsync([.. all.SelectMany(s => new[] { "--set", s })]);
    }
}
