using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Dcron.Fixtures;

internal sealed record ReceivedSpan(
    string Node,
    string Name,
    string Trace,
    string Id,
    string Parent,
    bool Failed,
    Dictionary<string, string> Tags
);

/// <summary>An OTLP collector on loopback, for HTTP and gRPC. Requests without <see cref="Header"/> or for other paths
/// get 503.</summary>
internal sealed class Collector : IAsyncDisposable
{
    public const string Header = "x-key=open-sesame";

    private const int GrpcPrefix = 5;

    private readonly WebApplication app;

    public Collector()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder
            .WebHost.UseKestrelCore()
            .ConfigureKestrel(kestrel =>
            {
                kestrel.Limits.MinRequestBodyDataRate = null;
                kestrel.Listen(IPAddress.Loopback, 0);
                kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2);
            });
        app = builder.Build();
        app.Run(HandleRequestAsync);
    }

    public string Http => app.Urls.First();

    public string Grpc => app.Urls.Last();

    public ConcurrentQueue<ReceivedSpan> Spans { get; } = [];

    public ConcurrentQueue<(string Node, string Name)> Metrics { get; } = [];

    public ConcurrentQueue<(string Node, string Severity, string Body)> Logs { get; } = [];

    /// <summary>The raw body of every accepted request.</summary>
    public ConcurrentQueue<string> Bodies { get; } = [];

    /// <summary>Status codes with which to reject the next requests.</summary>
    public ConcurrentQueue<int> Refusals { get; } = [];

    public Task StartAsync() => app.StartAsync();

    public ValueTask DisposeAsync() => app.DisposeAsync();

    private static Dictionary<string, string> TagsOf(IEnumerable<Proto> pairs) =>
        pairs.ToDictionary(
            pair => pair.GetString(1),
            pair => pair.GetMessage(2).GetString(1) is not "" and var text ? text : $"{pair.GetMessage(2).GetNumber(3)}"
        );

    private async Task HandleRequestAsync(HttpContext http)
    {
        Action<string, Proto>? record = http.Request.Path.Value switch
        {
            "/v1/traces" or "/opentelemetry.proto.collector.trace.v1.TraceService/Export" => (node, span) =>
                Spans.Enqueue(
                    new ReceivedSpan(
                        node,
                        span.GetString(5),
                        span.GetHex(1),
                        span.GetHex(2),
                        span.GetHex(4),
                        span.GetMessage(15).GetNumber(3) == 2,
                        TagsOf(span.GetMessages(9))
                    )
                ),
            "/v1/metrics" or "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export" => (node, metric) =>
                Metrics.Enqueue((node, metric.GetString(1))),
            "/v1/logs" or "/opentelemetry.proto.collector.logs.v1.LogsService/Export" => (node, log) =>
                Logs.Enqueue((node, log.GetString(3), log.GetMessage(5).GetString(1))),
            _ => null,
        };
        if (record is null || $"x-key={http.Request.Headers["x-key"]}" != Header)
        {
            http.Response.StatusCode = 503;
            return;
        }

        if (Refusals.TryDequeue(out var status))
        {
            http.Response.StatusCode = status;
            http.Response.Headers.RetryAfter = "0";
            return;
        }

        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body);
        Bodies.Enqueue(Encoding.UTF8.GetString(body.ToArray()));
        var isGrpc = http.Request.ContentType == "application/grpc";
        // Traces, metrics and logs share one structure: resources contain scopes, which contain items.
        foreach (var resource in new Proto(body.ToArray()[(isGrpc ? GrpcPrefix : 0)..]).GetMessages(1))
        {
            var node = TagsOf(resource.GetMessage(1).GetMessages(1))["service.instance.id"];
            foreach (var item in resource.GetMessages(2).SelectMany(scope => scope.GetMessages(2)))
                record(node, item);
        }

        http.Response.ContentType = http.Request.ContentType;
        if (!isGrpc)
            return;
        await http.Response.Body.WriteAsync(new byte[GrpcPrefix]);
        http.Response.AppendTrailer("grpc-status", "0");
    }
}
