using System.Runtime.CompilerServices;
using Dcron.Application.Events;
using Dcron.Application.Health;
using Dcron.Ui.Charts;
using Dcron.Ui.Live;
using Dcron.Ui.Now;

namespace Dcron.Ui.Layout;

/// <summary>Shares page data among callers who see the same jobs, through their <see cref="CallerView"/>.</summary>
internal sealed class SharedViews(
    CallerViews callerViews,
    HealthReader health,
    UpdateRing recentUpdates,
    TimeProvider clock,
    ILoggerFactory loggerFactory
)
{
    private readonly ConditionalWeakTable<CallerView, Views> viewsByCallerView = [];

    /// <summary>The views of the caller that owns this service scope.</summary>
    public static Views ForScope(IServiceProvider page) =>
        page.GetRequiredService<SharedViews>()
            .ForCaller(page.GetRequiredService<CallerContext>().RequirePermission(Right.See));

    private Views ForCaller(Caller caller) => viewsByCallerView.GetValue(callerViews.GetView(caller), sight =>
        {
            var cluster = new ClusterWatch(
                sight.Client,
                cancel => health.ReadAsync(caller, cancel),
                recentUpdates,
                clock,
                loggerFactory.CreateLogger<ClusterWatch>()
            )
            {
                SeesAllJobs = !caller.IsLimitedToLabels,
            };
            var summaries = new JobSummaries(sight.Jobs, cluster, clock);
            return new Views(cluster, summaries, new SharedTimeline(sight.Timeline, clock));
        });

    public sealed record Views(ClusterWatch Cluster, JobSummaries Summaries, SharedTimeline Timelines);
}
