using System.Collections.Concurrent;
using Dcron.Actors.Access;
using Dcron.Actors.Alerts;
using Dcron.Actors.Audit;
using Dcron.Actors.Backups;
using Dcron.Actors.Changes;
using Dcron.Actors.Channels;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Actors.Trust;
using Dcron.Api;
using Dcron.Api.Dkron;
using Dcron.Api.Http;
using Dcron.Application.Access;
using Dcron.Core.Health;
using Dcron.Storage.Etcd;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Dcron.Fixtures;

/// <summary>A pooled Kestrel server with all API endpoints, because building them takes longer than most tests. Each
/// test gets new services.</summary>
internal sealed class ApiServer : IAsyncDisposable
{
    private static readonly ConcurrentBag<ApiServer> Idle = [];

    private readonly WebApplication app;
    private readonly ServiceDescriptor[] frameworkServices;
    private readonly ApiSettings? settings;
    private readonly string[] origins;

    private ApiServer(ApiSettings? settings, string[] origins)
    {
        this.settings = settings;
        this.origins = origins;
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        this.frameworkServices = [.. builder.Services];
        AddApi(builder.Services, new FakeClient());
        this.app = builder.Build();
        Services = this.app.Services;
        this.app.Use(
            async (http, next) =>
            {
                await using var scope = Services.CreateAsyncScope();
                http.RequestServices = scope.ServiceProvider;
                await next(http);
            }
        );
        this.app.UseDkronApi().MapDcronApi();
    }

    public Uri Address => new(this.app.Urls.Single());

    /// <summary>The services of the test that is using the server.</summary>
    public IServiceProvider Services { get; private set; }

    /// <summary>Returns a server for the exclusive use of one test.</summary>
    public static async Task<ApiServer> RentAsync(FakeClient client, ApiSettings? settings, string[] origins)
    {
        var server =
            IsReusable(settings, origins) && Idle.TryTake(out var idle) ? idle : await StartAsync(settings, origins);
        server.Services = server.ServicesFor(client);
        return server;
    }

    /// <summary>Returns the server to the pool, or stops it if it cannot be reused.</summary>
    public async ValueTask DisposeAsync()
    {
        await ((ServiceProvider)Services).DisposeAsync();
        if (IsReusable(this.settings, this.origins))
            Idle.Add(this);
        else
            await this.app.DisposeAsync();
    }

    // A server with custom settings serves only one test.
    private static bool IsReusable(ApiSettings? settings, string[] origins) => settings is null && origins.Length == 0;

    private static async Task<ApiServer> StartAsync(ApiSettings? settings, string[] origins)
    {
        var server = new ApiServer(settings, origins);
        await server.app.StartAsync();
        return server;
    }

    private ServiceProvider ServicesFor(FakeClient client)
    {
        IServiceCollection services = new ServiceCollection();
        foreach (var service in this.frameworkServices)
            services.Add(service);
        AddApi(services, client);
        return services
            .AddSingleton(this.app.Services.GetRequiredService<EndpointDataSource>())
            .AddSingleton(this.app.Services.GetRequiredService<IHostApplicationLifetime>())
            .BuildServiceProvider();
    }

    private void AddApi(IServiceCollection services, FakeClient client) =>
        services
            .AddSingleton<TimeProvider>(client.Tokens.Clock)
            .AddSingleton(client.Access)
            .AddSingleton(client.Tokens.Copy)
            .AddSingleton<ITokenClient>(client.Tokens)
            .AddSingleton<IChangeStore>(client.Changes)
            .AddSingleton(new TokenFactory(() => null))
            .AddKeyedSingleton<IDcronClient>(Unguarded.ServiceKey, client)
            .AddKeyedSingleton<IJobProjection>(Unguarded.ServiceKey, client.Projection)
            .AddSingleton(new StoreHealth(() => EtcdStatus.FromHealth(client.Store)))
            .AddTransient(_ => client.Formats!)
            .AddSingleton<IAudit, FakeAudit>()
            .AddSingleton<IAlertClient, FakeAlerts>()
            .AddSingleton<FakeChannels>()
            .AddSingleton<IChannelClient>(s => s.GetRequiredService<FakeChannels>())
            .AddSingleton(s => s.GetRequiredService<FakeChannels>().Copy)
            .AddSingleton(s => s.GetRequiredService<FakeChannels>().Directory)
            .AddSingleton<IBackups, FakeBackups>()
            .AddSingleton<ITrustClient, FakeTrust>()
            .AddDcronApi(this.settings)
            .AddDkronApi(new DkronSettings("a", [.. this.origins]));
}
