using System.Diagnostics;
using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Api.Authentication;
using Dcron.Api.Http;
using Dcron.Application.Access;
using Dcron.Application.Migration;

namespace Dcron.Api.Dkron;

/// <summary>The Dkron v4 API: <c>/v1</c>, <c>/health</c> and <c>/debug/vars</c>. It has its own pipeline, because Dkron
/// clients rely on responses that differ from the native API's.</summary>
public static class DkronApi
{
    // Liveness probes of /health often time out after 1 s, and must succeed during a failover.
    private static readonly TimeSpan LeaderCheckTimeout = TimeSpan.FromMilliseconds(250);

    public static IServiceCollection AddDkronApi(this IServiceCollection services, DkronSettings settings) =>
        services.AddSingleton(settings).AddSingleton<DkronSubmissions>().AddScoped<DkronLiveOutput>();

    /// <summary>Call this before adding any other middleware that handles requests.</summary>
    public static WebApplication UseDkronApi(this WebApplication app)
    {
        var settings = app.Services.GetRequiredService<ApiSettings>();
        var guard = new DkronGuard(settings, app.Services.GetRequiredService<DkronSettings>());
        var errors = new DkronErrors(app.Services.GetRequiredService<ILogger<DkronErrors>>());
        app.MapWhen(
            http => IsDkronRequest(http.Request),
            branch =>
            {
                // Discard any endpoint that the main pipeline matched, such as its fallback page.
                branch.Use(
                    (http, next) =>
                    {
                        http.SetEndpoint(null);
                        http.Request.RouteValues.Clear();
                        return next(http);
                    }
                );
                branch.Use(errors.InvokeAsync);
                branch.Use(guard.InvokeAsync);
                branch.UseRouting();
                ClientConcurrencyLimit.AddTo(branch, DkronWording.ToReleasedWording);
                branch.Use(RouteGuard.AuthorizeAsync);
                branch.Use(AddNodeNameHeader);
                branch.UseEndpoints(Map);
            }
        );
        return app;
    }

    private static bool IsDkronRequest(HttpRequest request)
    {
        var path = request.Path;
        if (path.StartsWithSegments("/v1", StringComparison.Ordinal))
            return true;
        var isStatus = path.Value is "/health" or "/health/" or "/debug/vars";
        return HttpMethods.IsGet(request.Method)
            && (isStatus || path.StartsWithSegments("/ui", StringComparison.Ordinal));
    }

    private static void Map(IEndpointRouteBuilder app)
    {
        app.MapGet("/health", GetHealthAsync).ExcludeFromDescription().WithoutAuthentication();
        app.MapGet("/debug/vars", GetDebugVarsAsync).ExcludeFromDescription().Needs(Right.See);
        // Redirects bookmarks of Dkron's web UI.
        app.MapGet("/ui/{**page}", () => Results.Redirect("~/")).ExcludeFromDescription().WithoutAuthentication();
        var v1 = app.MapGroup("/v1").ExcludeFromDescription();
        DkronMembersApi.Map(v1);
        DkronJobsApi.Map(v1);
        DkronExecutionsApi.Map(v1);
        DkronSubmissions.Map(v1);
    }

    private static Task AddNodeNameHeader(HttpContext http, RequestDelegate next)
    {
        var isHealth = http.Request.Path.StartsWithSegments("/health", StringComparison.Ordinal);
        if (http.GetEndpoint() is not null && !isHealth)
            http.Response.Headers["X-Whom"] = http.RequestServices.GetRequiredService<DkronSettings>().NodeName;
        return next(http);
    }

    private static async Task<IResult> GetHealthAsync(
        HttpContext http,
        [FromKeyedServices(Unguarded.ServiceKey)] IDcronClient client,
        DkronSettings settings,
        TimeProvider clock
    )
    {
        var isLeader = await IsLeaderAsync(client, settings.NodeName, clock, http.RequestAborted);
        return DkronReply.Json(StatusCodes.Status200OK, json =>
        {
            json.WriteStartObject();
            json.WriteBoolean("leader"u8, isLeader);
            json.WriteString("status"u8, "healthy");
            json.WriteEndObject();
        });
    }

    private static async Task<bool> IsLeaderAsync(
        IDcronClient client,
        string node,
        TimeProvider clock,
        CancellationToken cancel
    )
    {
        using var timeout = new CancellationTokenSource(LeaderCheckTimeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancel);
        try
        {
            return (await client.GetClusterStatusAsync(either.Token)).SchedulerNode == node;
        }
        catch (Exception e) when (e is SchedulerUnavailableException or OperationCanceledException)
        {
            return false;
        }
    }

    private static async Task<IResult> GetDebugVarsAsync(
        HttpContext http,
        DkronJobService jobs,
        DkronSettings settings,
        IDcronClient client
    )
    {
        var entries = 0;
        var isActiveScheduler = false;
        try
        {
            isActiveScheduler =
                (await client.GetClusterStatusAsync(http.RequestAborted)).SchedulerNode == settings.NodeName;
            entries = (await jobs.ListViewsAsync(http.RequestAborted)).Count(view => view.Pause is null);
        }
        catch (SchedulerUnavailableException)
        {
            // Without a scheduler, there are no scheduled jobs to count.
        }

        return DkronReply.Json(StatusCodes.Status200OK, json =>
        {
            json.WriteStartObject();
            json.WriteStartArray("cmdline"u8);
            json.WriteStringValue("dcrond");
            json.WriteEndArray();
            json.WriteStartObject("memstats"u8);
            json.WriteNumber("HeapAlloc"u8, GC.GetTotalMemory(forceFullCollection: false));
            json.WriteNumber("Sys"u8, Environment.WorkingSet);
            json.WriteNumber("NumGC"u8, GC.CollectionCount(0));
            json.WriteEndObject();
            json.WriteString("node"u8, settings.NodeName);
            json.WriteNumber("cron_entries"u8, entries);
            json.WriteNumber("scheduler_started"u8, isActiveScheduler ? 1 : 0);
            json.WriteEndObject();
        });
    }
}
