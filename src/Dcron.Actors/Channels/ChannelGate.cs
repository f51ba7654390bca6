using Akka.Actor;
using Akka.Event;
using Dcron.Actors.ClusterState;
using Dcron.Actors.Scheduler.Partitions;

namespace Dcron.Actors.Channels;

/// <summary>
/// Starts the alerts feature once this node has the managed channels of the term, and holds its messages until then.
/// Otherwise a new scheduler would fail the pending deliveries of channels that it does not know yet. It has no stored
/// state.
/// </summary>
internal sealed class ChannelGate(long term, Props alerts, ChannelCopy copy) : UntypedActor
{
    // Reached only while the journal is unavailable. Dropping messages is safe, because the alert actor evaluates every
    // job when it starts.
    private const int MaxHeld = 10_000;

    private readonly Queue<(object Message, IActorRef Sender)> held = new();
    private IDisposable? subscription;
    private IActorRef? alertActor;

    public static SchedulerFeature Wrap(SchedulerFeature alerts, ChannelCopy copy) =>
        alerts with
        {
            Create = term =>
            {
                var inner = alerts.Create(term);
                return Props.Create(() => new ChannelGate(term.Number, inner, copy));
            },
            // Accept job events until the first update, because it is unknown whether a channel needs them.
            Accepts = message =>
                (copy.Applied.Value is null && message is JobsToEvaluate) || alerts.Accepts?.Invoke(message) == true,
        };

    protected override void PreStart()
    {
        var self = Self;
        subscription = copy.Applied.Subscribe(update =>
        {
            if (update?.Term == term)
                self.Tell(new Loaded(), ActorRefs.NoSender);
        });
    }

    protected override void PostStop() => subscription?.Dispose();

    protected override void OnReceive(object message)
    {
        if (message is Loaded)
            alertActor ??= Context.ActorOf(alerts, "loaded");
        else
            held.Enqueue((message, Sender));
        if (held.Count > MaxHeld)
            held.Dequeue();
        while (alertActor is not null && held.TryDequeue(out var next))
            alertActor.Tell(next.Message, next.Sender);
    }

    private sealed record Loaded : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
