using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Dcron.Application.Tests.Alerts;

/// <summary>An SMTP or HTTP server on loopback whose responses the test writes.</summary>
internal sealed class ScriptedServer : IDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);

    /// <summary>SMTP commands, or HTTP request bodies.</summary>
    public ConcurrentQueue<string> Received { get; } = [];

    /// <summary>The lines of the emails, with one character per byte.</summary>
    public ConcurrentQueue<string> MailLines { get; } = [];

    public int Port => ((IPEndPoint)listener.LocalEndpoint).Port;

    /// <param name="reply">Returns the reply to a command or to the final dot: null for the default reply, or empty for
    /// no reply.</param>
    public ScriptedServer ServeSmtp(Func<string, string?> reply) =>
        Start(
            async (reader, writer) =>
            {
                await writer.WriteAsync("220 test\r\n");
                while (await reader.ReadLineAsync() is { } line)
                {
                    if (line == "DATA")
                        await writer.WriteAsync("354 go\r\n");
                    if (line == "DATA")
                        while ((line = await reader.ReadLineAsync()) is not (null or "."))
                            MailLines.Enqueue(line);
                    Received.Enqueue(line ??= "");
                    var text = reply(line)
                        ?? line.Split(' ')[0] switch
                        {
                            "EHLO" => "250-test\r\n250 AUTH PLAIN XOAUTH2",
                            "AUTH" => "235 ok",
                            _ => "250 ok",
                        };
                    if (text.Length > 0)
                        await writer.WriteAsync(text + "\r\n");
                }
            }
        );

    public ScriptedServer ServeHttp(Func<string, (string Head, string Body)> respond) =>
        Start(
            async (reader, writer) =>
            {
                char[] body = [];
                while (await reader.ReadLineAsync() is { Length: > 0 } line)
                    if (line.Split(": ") is ["Content-Length", var length])
                        body = new char[int.Parse(length)];
                if (body.Length > 0)
                    await reader.ReadBlockAsync(body);
                var request = Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(body));
                Received.Enqueue(request);
                var (head, text) = respond(request);
                await writer.WriteAsync(
                    $"HTTP/1.1 {head}\r\nConnection: close\r\nContent-Length: {text.Length}\r\n\r\n{text}"
                );
            }
        );

    public void Dispose() => listener.Dispose();

    private ScriptedServer Start(Func<StreamReader, StreamWriter, Task> serve)
    {
        listener.Start();
        _ = Task.Run(async () =>
        {
            // The loop ends with an exception when the listener is disposed.
            while (true)
                _ = ServeAsync(await listener.AcceptTcpClientAsync());
        });
        return this;

        async Task ServeAsync(TcpClient client)
        {
            using (client)
                await serve(
                    new(client.GetStream(), Encoding.Latin1),
                    new(client.GetStream(), Encoding.Latin1) { AutoFlush = true }
                );
        }
    }
}
