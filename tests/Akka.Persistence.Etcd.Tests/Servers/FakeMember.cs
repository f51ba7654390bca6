using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Akka.Persistence.Etcd.Tests.Servers;

/// <summary>A gRPC call received by the fake member.</summary>
/// <param name="Method">The method name without the service, such as Range.</param>
/// <param name="Token">The authentication token. Empty for an anonymous call.</param>
internal sealed record FakeCall(string Method, string Token, byte[] Request);

/// <summary>A scripted etcd member on loopback, for releases and states that tests cannot run.</summary>
internal sealed class FakeMember : IAsyncDisposable
{
    private const int FrameHeaderLength = 5;

    private readonly WebApplication server;

    private FakeMember(WebApplication server) => this.server = server;

    /// <summary>The names of the methods that were called, in order.</summary>
    public ConcurrentQueue<string> Calls { get; } = new();

    public string Endpoint => server.Urls.Single();

    /// <param name="answer">Returns a call's response, the <see cref="Status"/> to fail with, or null to never
    /// respond.</param>
    public static async Task<FakeMember> StartAsync(Func<FakeCall, object?> answer)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2)
        );
        var member = new FakeMember(builder.Build());
        member.server.Run(context => member.AnswerAsync(context, answer));
        await member.server.StartAsync();
        return member;
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();

    private async Task AnswerAsync(HttpContext context, Func<FakeCall, object?> answer)
    {
        var method = context.Request.Path.Value!.Split('/')[^1];
        Calls.Enqueue(method);
        using var request = new MemoryStream();
        await context.Request.Body.CopyToAsync(request);
        context.Response.ContentType = "application/grpc";
        switch (
            answer(
                new FakeCall(
                    method,
                    context.Request.Headers.Authorization.ToString(),
                    request.ToArray()[FrameHeaderLength..]
                )
            )
        )
        {
            case IMessage message:
                await WriteAsync(context.Response, message.ToByteArray());
                context.Response.AppendTrailer("grpc-status", "0");
                break;
            case Status status:
                context.Response.Headers["grpc-status"] = ((int)status.StatusCode).ToString(
                    CultureInfo.InvariantCulture
                );
                context.Response.Headers["grpc-message"] = status.Detail;
                break;
            default:
                await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                break;
        }
    }

    private static async Task WriteAsync(HttpResponse response, byte[] message)
    {
        var header = new byte[FrameHeaderLength];
        BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(1), message.Length);
        await response.Body.WriteAsync(header);
        await response.Body.WriteAsync(message);
    }
}
