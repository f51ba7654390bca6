using Akka.Cluster.SBR;

namespace Dcron.Actors.Nodes;

/// <summary>The <c>akka.cluster.downing-provider-class</c>. Uses <see cref="SplitWatch"/> for
/// <c>split-brain-resolver.active-strategy = keep-majority</c>, and Akka's own resolver for any other
/// strategy.</summary>
public sealed class SplitWatchProvider(ActorSystem system, Cluster cluster) : IDowningProvider
{
    private readonly SplitBrainResolverSettings settings = new(system.Settings.Config);
    private readonly SplitBrainResolverProvider resolver = new(system, cluster);

    public TimeSpan DownRemovalMargin => resolver.DownRemovalMargin;

    public Props DowningActorProps
    {
        get
        {
            if (settings.DowningStrategy != SplitBrainResolverSettings.KeepMajorityName)
                return resolver.DowningActorProps;
            var members = cluster;
            var stableAfter = settings.DowningStableAfter;
            return Props.Create(() => new SplitWatch(members, stableAfter));
        }
    }
}
