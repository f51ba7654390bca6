using Dcron.Actors.Protocol;

namespace Dcron.Actors.ClusterState;

/// <summary>A <see cref="SchedulerFeature"/> sends this to the scheduler to supply its part of the scheduler status,
/// which is valid until it sends the next part. The scheduler caches the part, so that a recovering or stuck feature
/// cannot delay the status. It also accepts parts from the local event stream.</summary>
/// <param name="AddToStatus">Runs in the scheduler, so it must capture only immutable values.</param>
internal sealed record StatusPart(string FeatureName, Func<SchedulerShown, SchedulerShown> AddToStatus)
    : INoSerializationVerificationNeeded
{
    public static StatusPart ForProblems(string name, Func<IEnumerable<SchedulerProblem>> find) =>
        new(name, status => status with { Problems = status.Problems.AddRange(find()) });
}
