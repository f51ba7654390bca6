using Akka.Actor;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.ClusterState;

/// <summary>
/// Feature to scheduler: what the feature adds to the scheduler's status, until it sends the next. The scheduler keeps it, so that a feature that
/// is recovering or stuck cannot delay the status.
/// </summary>
/// <param name="AddTo">It runs in the scheduler, so it must capture only immutable values.</param>
internal sealed record StatusPart(string Feature, Func<SchedulerShown, SchedulerShown> AddTo) : INoSerializationVerificationNeeded;
