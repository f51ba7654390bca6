using System.IO.Pipelines;
using Dcron.Contracts.Client;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Dcron.Node.Listeners;

/// <summary>Explains the mistake to a client that sends plain HTTP to the HTTPS port. The request is never parsed.
/// There is no redirect, which would hide that the client sends its token unencrypted.</summary>
internal static class PlainHttpRejection
{
    private const string Body =
        """{"title":"This port serves HTTPS. Use https:// instead of http://.","status":400}""" + "\n";

    private static readonly byte[] Response = Encoding.ASCII.GetBytes(
        $"HTTP/1.1 400 Bad Request\r\nConnection: close\r\n{ApiConnection.HttpsRequiredHeader}: true\r\n"
            + $"Content-Type: application/json\r\nContent-Length: {Body.Length}\r\n\r\n{Body}"
    );

    /// <summary>Call this before <c>UseHttps</c>.</summary>
    public static void RejectPlainHttp(this ListenOptions listen, TimeSpan timeout, TimeProvider clock) =>
        listen.Use(next =>
            async connection =>
            {
                if (await ScreenAsync(connection.Transport, timeout, clock))
                    await next(connection);
            }
        );

    /// <returns>Whether the TLS handshake should follow.</returns>
    private static async Task<bool> ScreenAsync(IDuplexPipe client, TimeSpan timeout, TimeProvider clock)
    {
        using var deadline = new CancellationTokenSource(timeout, clock);
        try
        {
            var first = (await client.Input.ReadAsync(deadline.Token)).Buffer;
            // An HTTP method begins with a capital letter, which no TLS record does.
            var isHttp = first.FirstSpan is [>= (byte)'A' and <= (byte)'Z', ..];
            client.Input.AdvanceTo(first.Start);
            if (!isHttp)
                return true;
            await client.Output.WriteAsync(Response, deadline.Token);
            // Closing with unread data would reset the connection, and the client might lose the response.
            await client.Input.CopyToAsync(Stream.Null, deadline.Token);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The client disconnected, was evicted or timed out.
        }

        return false;
    }
}
