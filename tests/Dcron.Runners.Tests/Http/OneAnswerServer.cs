using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Dcron.Runners.Tests.Http;

/// <summary>A loopback HTTP server that writes the test's raw response to each request and then closes the
/// connection.</summary>
internal sealed class OneAnswerServer : IAsyncDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource stop = new();
    private readonly Func<Request, Stream, Task> answer;
    private readonly SslServerAuthenticationOptions? tls;
    private readonly Task accepting;
    private int connections;

    public OneAnswerServer(Func<Request, Stream, Task> answer, SslServerAuthenticationOptions? tls = null)
    {
        this.answer = answer;
        this.tls = tls;
        listener.Start();
        accepting = AcceptAsync();
    }

    public OneAnswerServer(string answer, SslServerAuthenticationOptions? tls = null)
        : this((_, to) => to.WriteAsync(Encoding.UTF8.GetBytes(answer)).AsTask(), tls) { }

    internal sealed record Request(
        string Line,
        IReadOnlyDictionary<string, string> Headers,
        string Body,
        X509Certificate? Client
    );

    public List<Request> Requests { get; } = [];

    /// <summary>Whether to read further requests from a connection instead of closing it.</summary>
    public bool KeepsAlive { get; init; }

    public int Connections => Volatile.Read(ref connections);

    public int Port => ((IPEndPoint)listener.LocalEndpoint).Port;

    public string Url => $"{(this.tls is null ? "http" : "https")}://localhost:{Port}/";

    public static string FormatResponse(string body, string status = "200 OK", string headers = "") =>
        $"HTTP/1.1 {status}\r\nConnection: close\r\n{headers}Content-Length: {Encoding.UTF8.GetByteCount(body)}\r\n\r\n{body}";

    public async ValueTask DisposeAsync()
    {
        // Dispose the listener last: accepting on a stopped listener throws an error instead of cancelling.
        await stop.CancelAsync();
        await accepting;
        listener.Dispose();
        stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        var serving = new List<Task>();
        try
        {
            while (true)
                serving.Add(ServeAsync(await listener.AcceptTcpClientAsync(stop.Token)));
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(serving);
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        Interlocked.Increment(ref connections);
        using (client)
        {
            try
            {
                Stream stream = client.GetStream();
                if (this.tls is not null)
                    stream = await SecureAsync(stream);
                await using var closing = stream;
                do
                {
                    var request = await ReadAsync(stream);
                    lock (Requests)
                        Requests.Add(request);
                    await this.answer(request, stream);
                } while (KeepsAlive);
            }
            catch (Exception fault)
                when (fault
                        is IOException
                            or SocketException
                            or InvalidOperationException
                            or OperationCanceledException
                            or System.Security.Authentication.AuthenticationException
                )
            {
                // The client disconnected or rejected the certificate. Tests assert on the client's side.
            }
        }
    }

    private async Task<Stream> SecureAsync(Stream stream)
    {
        var secure = new SslStream(stream);
        await secure.AuthenticateAsServerAsync(this.tls!, stop.Token);
        return secure;
    }

    private async Task<Request> ReadAsync(Stream stream)
    {
        var bytes = new List<byte>();
        var one = new byte[1];
        while (bytes is not [.., 13, 10, 13, 10])
        {
            if (await stream.ReadAsync(one, stop.Token) == 0)
                throw new IOException("closed");
            bytes.Add(one[0]);
        }

        var lines = Encoding.UTF8.GetString([.. bytes]).Split("\r\n", StringSplitOptions.RemoveEmptyEntries);
        var headers = lines[1..]
            .Select(line => line.Split(": ", 2))
            .ToDictionary(p => p[0].TrimEnd(':'), p => p.ElementAtOrDefault(1) ?? "", StringComparer.OrdinalIgnoreCase);
        var body = new byte[int.Parse(headers.GetValueOrDefault("Content-Length", "0"))];
        await stream.ReadExactlyAsync(body, stop.Token);
        return new Request(lines[0], headers, Encoding.UTF8.GetString(body), (stream as SslStream)?.RemoteCertificate);
    }
}
