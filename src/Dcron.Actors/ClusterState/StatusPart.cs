using Dcron.Actors.Protocol;

namespace Dcron.Actors.ClusterState;

/// <summary>
/// Feature to scheduler: the feature's part of the scheduler status, valid until it sends the next. The scheduler
/// caches it, so that a recovering or stuck feature cannot delay the status.
/// </summary>
/// <param name="AddToStatus">It runs in the scheduler, so it must capture only immutable values.</param>
internal sealed record StatusPart(string FeatureName, Func<SchedulerShown, SchedulerShown> AddToStatus)
    : INoSerializationVerificationNeeded;
