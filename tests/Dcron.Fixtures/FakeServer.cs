using System.Collections.Concurrent;
using System.Net;
using Dcron.Cli.Output;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Dcron.Fixtures;

/// <summary>An HTTP server that returns scripted responses and records the requests.</summary>
internal sealed class FakeServer : IAsyncDisposable
{
    private readonly WebApplication app;

    // Arguments of the current CLI call that have not yet been looked up as job names.
    private HashSet<string> pendingLookups = [];

    private FakeServer(WebApplication app) => this.app = app;

    public string Url => this.app.Urls.First();

    public ConcurrentQueue<(string Request, string Body)> Requests { get; } = [];

    /// <summary>The headers of the last request.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; private set; } = new Dictionary<string, string>();

    /// <summary>The <c>ETag</c> header of every response.</summary>
    public string? ETag { get; set; }

    /// <summary>The <c>X-Dcron-Note</c> headers of every response.</summary>
    public string[] Notes { get; set; } = [];

    public static async Task<FakeServer> StartAsync(Func<string, (int Status, string Body)> answer)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http1)
        );
        var server = new FakeServer(builder.Build());
        server.app.Run(async http =>
        {
            var request = $"{http.Request.Method} {http.Request.Path}{http.Request.QueryString}";
            if (server.IsNameLookup(request))
            {
                await http.Response.WriteAsJsonAsync(new { });
                return;
            }

            using var reader = new StreamReader(http.Request.Body);
            server.Requests.Enqueue((request, await reader.ReadToEndAsync()));
            server.Headers = http.Request.Headers.ToDictionary(header => header.Key, header => header.Value.ToString());
            var (status, body) = answer(request);
            http.Response.StatusCode = status;
            if (server.ETag is { } tag)
                http.Response.Headers.ETag = tag;
            if (server.Notes.Length > 0)
                http.Response.Headers["X-Dcron-Note"] = server.Notes;
            http.Response.ContentType = status >= 400 ? "application/problem+json" : "application/json";
            await http.Response.WriteAsync(body);
        });
        await server.app.StartAsync();
        return server;
    }

    public Task<CliRun> RunAsync(params string[] args) => RunAsync("", args);

    public Task<CliRun> RunAsync(string input, string[] args, Func<Terminal, Terminal>? change = null)
    {
        pendingLookups = args is ["job", "create", ..] ? [] : [.. args];
        return CliRun.RunAsync(args, input, Url, change);
    }

    public ValueTask DisposeAsync() => this.app.DisposeAsync();

    // A CLI command first checks that a job with the exact name exists. This server always answers that lookup with
    // success and does not record it.
    private bool IsNameLookup(string request) =>
        request.Split('/') is ["GET ", .., "api", "jobs", var name] && pendingLookups.Remove(name);
}
