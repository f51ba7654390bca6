using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Application.Access;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Dcron.Api.Authentication;

internal static class CallerServices
{
    /// <summary>Binds all that faces people to the caller of each request or page.</summary>
    public static IServiceCollection AddCallerServices(this IServiceCollection services)
    {
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, Proxies>());
        return services
            .AddSingleton<FailedAttempts>()
            .AddSingleton<RequestAuthentication>()
            .AddSingleton<Sessions>()
            .AddSingleton<CallerViews>()
            .AddScoped<CallerContext>()
            .AddScoped<TokenService>()
            .AddScoped<IDcronClient, GuardedClient>()
            .AddScoped<IJobProjection, GuardedProjection>()
            .AddScoped<ExecutionList>()
            .AddScoped(s => Shared(s, sight => sight.Timeline))
            .AddScoped(s => Shared(s, sight => sight.Warner));
    }

    // These keep calendars and nodes from one request to the next.
    private static T Shared<T>(IServiceProvider services, Func<CallerView, T> part) => services.GetRequiredService<CallerContext>().Caller is { } caller
        ? part(services.GetRequiredService<CallerViews>().Of(caller))
        : ActivatorUtilities.CreateInstance<T>(services);
}
