using Akka.Actor;
using Dcron.Actors.ClusterState;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler;

/// <summary>
/// The scheduler's features in one term: starts them in the order given, and passes them their messages.
/// </summary>
internal sealed class FeatureRouter(IReadOnlyList<SchedulerFeature> features, Func<SchedulerFeature, IActorRef> start)
{
    private readonly Dictionary<string, IActorRef> started = [];
    private readonly Dictionary<string, StatusPart> status = [];

    // By path, so that a restarted actor replaces its predecessor.
    private readonly Dictionary<ActorPath, IActorRef> subscribers = [];

    public void Start()
    {
        foreach (var feature in features.Where(feature => !feature.StartsOnDemand))
            GetOrStartActor(feature);
    }

    public bool Accepts(object message) => Recipients(message).Any();

    /// <summary>Forwards the message to every feature that accepts it. Returns false if none does.</summary>
    public bool Forward(object message)
    {
        var recipients = Recipients(message).ToList();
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

    public void UpdateStatus(StatusPart part) => status[part.Feature] = part;

    public bool AwaitsStatusOf(SchedulerFeature feature) =>
        !status.ContainsKey(feature.Name) && features.Contains(feature);

    public SchedulerShown AddStatus(SchedulerShown own) =>
        status.Values.Aggregate(own, (shown, part) => part.AddTo(shown));

    private IEnumerable<SchedulerFeature> Recipients(object message) =>
        features.Where(feature => feature.Accepts?.Invoke(message) == true);

    private IActorRef GetOrStartActor(SchedulerFeature feature) =>
        started.GetValueOrDefault(feature.Name) ?? (started[feature.Name] = start(feature));
}
