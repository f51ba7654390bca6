using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Dcron.Connectors.Tests.Servers;
using Grpc.Core;
using Grpc.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

[assembly: AssemblyFixture(typeof(GrpcServer))]

namespace Dcron.Connectors.Tests.Servers;

/// <summary>Serves one service on three ports: plaintext with v1alpha reflection, TLS with v1 reflection, and plaintext
/// without reflection.</summary>
public sealed class GrpcServer : Payroll.PayrollBase, IAsyncLifetime
{
    private readonly ServerFolder folder = new();
    private WebApplication app = null!;

    public string Url => $"{app.Urls.First()}/billing.Payroll";

    public string TlsUrl => $"{app.Urls.ElementAt(1)}/billing.Payroll";

    public string UrlWithoutReflection => $"{app.Urls.Last()}/billing.Payroll";

    public string CaFile => folder.Certificate;

    public ConcurrentBag<(Slip Slip, Metadata Headers)> Calls { get; } = [];

    /// <summary>The <c>FullName</c> of each <c>Hang</c> request that the client cancelled.</summary>
    public ConcurrentBag<string> CancelledCalls { get; } = [];

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrel(kestrel =>
        {
            kestrel.Limits.MinRequestBodyDataRate = null;
            kestrel.ConfigureEndpointDefaults(port => port.Protocols = HttpProtocols.Http2);
            kestrel.ConfigureHttpsDefaults(https => https.HandshakeTimeout = Patience);
            kestrel.Listen(IPAddress.Loopback, 0);
            kestrel.Listen(IPAddress.Loopback, 0, port =>
                port.UseHttps(X509Certificate2.CreateFromPemFile(folder.Certificate, folder.Key))
            );
            kestrel.Listen(IPAddress.Loopback, 0);
        });
        builder
            .Services.AddSingleton<ReflectionServiceImpl, IncompleteReflection>()
            .AddSingleton(new ReflectionV1ServiceImpl(Payroll.Descriptor))
            .AddSingleton<IHostLifetime, NoSignalsLifetime>()
            .AddSingleton(this)
            .AddGrpc();
        app = builder.Build();
        app.Use(
            (http, next) =>
            {
                var offered =
                    http.Request.IsHttps ? ".v1."
                    : http.Connection.LocalPort == new Uri(Url).Port ? ".v1alpha."
                    : "Payroll";
                if (new[] { offered, "Payroll" }.Any(http.Request.Path.Value!.Contains))
                    return next(http);
                http.Response.StatusCode = 404;
                return Task.CompletedTask;
            }
        );
        app.MapGrpcService<GrpcServer>();
        app.MapGrpcService<ReflectionServiceImpl>();
        app.MapGrpcService<ReflectionV1ServiceImpl>();
        await app.StartAsync();
    }

    public override Task<Slip> Echo(Slip request, ServerCallContext context)
    {
        Calls.Add((request, context.RequestHeaders));
        return Task.FromResult(request);
    }

    public override async Task EchoAll(
        IAsyncStreamReader<Slip> requestStream,
        IServerStreamWriter<Slip> responseStream,
        ServerCallContext context
    )
    {
        await foreach (var slip in requestStream.ReadAllAsync())
            await responseStream.WriteAsync(slip);
    }

    public override Task<Slip> Refuse(Slip request, ServerCallContext context) =>
        throw new RpcException(new(StatusCode.AlreadyExists, request.FullName));

    public override async Task Hang(Slip request, IServerStreamWriter<Slip> responseStream, ServerCallContext context)
    {
        var never = new TaskCompletionSource().Task.WaitAsync(context.CancellationToken);
        await Task.WhenAll(responseStream.WriteAsync(request), never)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        CancelledCalls.Add(request.FullName);
    }

    public async ValueTask DisposeAsync()
    {
        await app.DisposeAsync();
        folder.Dispose();
    }

    // The default host lifetime would swallow a SIGTERM sent to the test process.
    private sealed class NoSignalsLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
