using System.Runtime.CompilerServices;
using Dcron.Core.Access;
using Dcron.Node.Access;
using Dcron.Node.Events;
using Dcron.Node.Ui.Charts;
using Dcron.Node.Ui.Now;

namespace Dcron.Node.Ui.Layout;

/// <summary>What many pages look at together is shared only among callers who see the same, and is read through their <see cref="Sight"/>.</summary>
internal sealed class SharedViews(Sights sights, UpdateRing ring, TimeProvider clock, ILoggerFactory logs)
{
    private readonly ConditionalWeakTable<Sight, Views> bySight = [];

    /// <summary>Those of the caller whose page has these services.</summary>
    public static Views Of(IServiceProvider page) => page.GetRequiredService<SharedViews>().Of(page.GetRequiredService<Visit>().Demand(Right.See));

    private Views Of(Caller caller) => bySight.GetValue(sights.Of(caller), sight =>
    {
        var cluster = new ClusterWatch(sight.Client, ring, clock, logs.CreateLogger<ClusterWatch>()) { SeesAllJobs = !caller.IsLimited };
        var now = new NowWatch(sight.Jobs, cluster, sight.Client, sight.Timeline, ring, clock, logs.CreateLogger<NowWatch>());
        return new Views(cluster, now, new SharedTimeline(sight.Timeline, clock));
    });

    public sealed record Views(ClusterWatch Cluster, NowWatch Now, SharedTimeline Timelines);
}
