using Dcron.Application.Access;
using Dcron.Application.Alerts;
using Dcron.Application.Alerts.Managed;
using Dcron.Application.Audit;
using Dcron.Application.Backups;
using Dcron.Application.Changes;
using Dcron.Application.Health;
using Dcron.Application.Jobs;
using Dcron.Application.Migration;
using Dcron.Application.Nodes;
using Dcron.Application.RunReports;

namespace Dcron.Application;

public static class ApplicationServices
{
    /// <summary>Registers the use cases. A scope is one request or one open UI page, and its services act for its
    /// <see cref="CallerContext"/>.</summary>
    public static IServiceCollection AddDcronApplication(this IServiceCollection services) =>
        services
            .AddSingleton<Sessions>()
            .AddSingleton<CallerViews>()
            .AddSingleton<ChannelList>()
            .AddSingleton<HealthReader>()
            .AddSingleton<ChangeLog>()
            .AddSingleton<RunningChanges>()
            .AddScoped<CallerContext>()
            .AddScoped<GuardedClient>()
            .AddScoped<IDcronClient>(scope => scope.GetRequiredService<GuardedClient>())
            .AddScoped<IJobProjection, GuardedProjection>()
            .AddScoped(scope => ResolveFromCallerView(scope, view => view.Timeline))
            .AddScoped(scope => ResolveFromCallerView(scope, view => view.WarningProvider))
            .AddScoped<ExecutionListReader>()
            .AddScoped<JobService>()
            .AddScoped<BackfillService>()
            .AddScoped<ChangeRecorder>()
            .AddSingleton<RerunQueue>()
            .AddScoped<RerunService>()
            .AddScoped<MarkService>()
            .AddScoped<ChangeService>()
            .AddScoped<UndoService>()
            .AddScoped<NodeService>()
            .AddScoped<NodeAdmission>()
            .AddScoped<TokenService>()
            .AddScoped<AlertService>()
            .AddScoped<ChannelService>()
            .AddScoped<SilenceService>()
            .AddScoped<BackupService>()
            .AddScoped<AuditReader>()
            .AddScoped<ResilienceReader>()
            .AddScoped<RedactionService>()
            .AddScoped<DkronJobService>()
            .AddScoped<DkronImporter>();

    // These services cache calendars and nodes, so they are shared across requests.
    private static T ResolveFromCallerView<T>(IServiceProvider services, Func<CallerView, T> part) =>
        services.GetRequiredService<CallerContext>().Caller is { } caller
            ? part(services.GetRequiredService<CallerViews>().GetView(caller))
            : ActivatorUtilities.CreateInstance<T>(services);
}
