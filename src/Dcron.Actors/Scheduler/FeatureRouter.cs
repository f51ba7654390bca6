using Dcron.Actors.ClusterState;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler;

/// <summary>The scheduler's features in one term: starts them in the given order and routes their messages.</summary>
internal sealed class FeatureRouter(
    IReadOnlyList<SchedulerFeature> features,
    Func<SchedulerFeature, IActorRef> startFeature
)
{
    private readonly Dictionary<string, IActorRef> actorsByFeature = [];
    private readonly Dictionary<string, StatusPart> statusByFeature = [];

    // Subscribers are keyed by actor path, so that a restarted actor replaces its predecessor.
    private readonly Dictionary<ActorPath, IActorRef> subscribers = [];

    public void Start()
    {
        foreach (var feature in features.Where(feature => !feature.StartsOnDemand))
            GetOrStartActor(feature);
    }

    public bool AnyFeatureAccepts(object message) => FindAcceptingFeatures(message).Any();

    /// <summary>Forwards the message to every feature that accepts it. Returns false if none does.</summary>
    public bool TryForward(object message)
    {
        var recipients = FindAcceptingFeatures(message).ToList();
        foreach (var feature in recipients)
            GetOrStartActor(feature).Forward(message);
        return recipients.Count > 0;
    }

    public void Subscribe(IActorRef subscriber, SchedulerFacts facts) =>
        (subscribers[subscriber.Path] = subscriber).Tell(facts);

    public void Publish(SchedulerFacts facts)
    {
        foreach (var subscriber in subscribers.Values)
            subscriber.Tell(facts);
    }

    public void UpdateStatus(StatusPart part) => statusByFeature[part.FeatureName] = part;

    public bool IsAwaitingStatusFrom(SchedulerFeature feature) =>
        !statusByFeature.ContainsKey(feature.Name) && features.Contains(feature);

    public SchedulerShown AddFeatureStatuses(SchedulerShown own) =>
        statusByFeature.Values.Aggregate(own, (shown, part) => part.AddToStatus(shown));

    private IEnumerable<SchedulerFeature> FindAcceptingFeatures(object message) =>
        features.Where(feature => feature.AcceptsMessage?.Invoke(message) == true);

    private IActorRef GetOrStartActor(SchedulerFeature feature) =>
        actorsByFeature.GetValueOrDefault(feature.Name) ?? (actorsByFeature[feature.Name] = startFeature(feature));
}
