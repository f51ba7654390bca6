using Dcron.Api.Authentication;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Native;
using Dcron.Api.Native.Bulk;
using Dcron.Api.Ops;
using Dcron.Application;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Dcron.Api;

/// <summary>The native HTTP API: everything under <c>/api</c> and <c>/health</c>. It needs the services of
/// <see cref="DcronAccess"/>.</summary>
public static class DcronApi
{
    public static IServiceCollection AddDcronApi(this IServiceCollection services, ApiSettings? settings = null)
    {
        services.TryAddSingleton(TimeProvider.System);
        services.AddSingleton(settings ?? ApiSettings.Loopback);
        services.TryAddSingleton(new UpdateRing(Guid.NewGuid().ToString("n")[..8]));
        services.AddDcronApplication();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, TrustedProxyStartupFilter>());
        services.AddSingleton<AuthenticationFailures>().AddSingleton<RequestAuthentication>();
        services.TryAddSingleton<LogRing>();
        services.AddScoped(OpsApi.CreateConsole);
        services.AddRouting();
        services.AddSingleton<ClientConcurrencyLimit>();
        services.Configure<KestrelServerOptions>(kestrel => kestrel.AddServerHeader = false);
        // Logging each request at Information would cost more than the request itself.
        services.AddLogging(logging => logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning));
        return services;
    }

    public static WebApplication MapDcronApi(this WebApplication app)
    {
        var guard = new BrowserGuard(app.Services.GetRequiredService<ApiSettings>());
        var errors = new ApiErrors(app.Services.GetRequiredService<ILogger<ApiErrors>>());
        app.Use(errors.InvokeAsync);
        app.Use(guard.InvokeAsync);
        ClientConcurrencyLimit.AddTo(app);
        app.Use(RouteGuard.AuthorizeAsync);

        var all = app.MapGroup("");
        ((IEndpointConventionBuilder)all).Add(HeadRequests.AllowOnGetEndpoint);
        var api = all.MapGroup("/api");
        JobsApi.Map(api);
        RevisionsApi.Map(api);
        DeletedJobsApi.Map(api);
        JobsBulkApi.Map(api);
        ChangesApi.Map(api);
        ExecutionsApi.Map(api);
        HistoryApi.Map(api);
        RunReportApi.Map(api);
        RepairApi.Map(api);
        BadgeApi.Map(api);
        BackfillApi.Map(api);
        ScheduleApi.Map(api);
        PreviewApi.Map(api);
        CalendarsApi.Map(api);
        NodesApi.Map(api);
        TrustApi.Map(api);
        ClusterApi.Map(api);
        MembershipApi.Map(api);
        PausesApi.Map(api);
        QueueApi.Map(api);
        AlertsApi.Map(api);
        ChannelsApi.Map(api);
        SilencesApi.Map(api);
        AuditApi.Map(api);
        BackupsApi.Map(api);
        EventsApi.Map(api);
        OpsApi.Map(api);
        TokensApi.Map(api);
        HealthApi.Map(all);
        DocumentApi.Map(all);
        ReferencePage.Map(all);
        return app;
    }
}
