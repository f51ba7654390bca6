using System.Net;
using System.Net.Sockets;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>A real node whose output is a socket, as under systemd. Its data directory is a file, so it logs its start
/// and a fatal error, and exits.</summary>
public sealed class JournalStreamSpec : IDisposable
{
    private const string OwnOutput = "/proc/$$/fd/1",
        OtherFile = "/proc/$$/fd/0";

    private readonly string file = Path.GetTempFileName();

    public void Dispose() => File.Delete(file);

    [Theory]
    [InlineData(OwnOutput, "auto", "<6>Starting dcrond ", "<2>dcrond cannot start: ")]
    [InlineData(OwnOutput, "json", "{\"@t\":", "{\"@t\":")]
    [InlineData(OtherFile, "auto", "{\"@t\":", "{\"@t\":")]
    [InlineData(OwnOutput, "xml", "<2>dcrond: invalid configuration", "<2>  dcron.log.format")]
    public async Task Log_lines_have_syslog_priorities_if_JOURNAL_STREAM_matches_stdout_and_no_format_is_set(
        string stream,
        string format,
        string first,
        string last
    )
    {
        using var journal = new TcpListener(IPAddress.Loopback, 0);
        journal.Start();
        var port = ((IPEndPoint)journal.LocalEndpoint).Port;
        string[] settings =
        [
            $"dcron.data-dir={file}",
            "dcron.http.port=0",
            "akka.remote.dot-netty.tcp.port=0",
            $"dcron.log.format={format}",
        ];

        await ProgramRun.RunAsync([
            "bash",
            "-c",
            $"exec >/dev/tcp/127.0.0.1/{port} 2>&1; JOURNAL_STREAM=$(stat -L -c %d:%i {stream}) exec \"$@\"",
            "bash",
            "dotnet",
            TestNode.Program,
            .. settings.Select(setting => $"--set={setting}"),
        ]);

        Assert.True(journal.Pending());
        using var connection = await journal.AcceptTcpClientAsync();
        using var reader = new StreamReader(connection.GetStream());
        var lines = (await reader.ReadToEndAsync()).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.StartsWith(first, lines[0], StringComparison.Ordinal);
        Assert.StartsWith(last, lines[^1], StringComparison.Ordinal);
    }
}
