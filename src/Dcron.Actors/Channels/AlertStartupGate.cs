using Dcron.Actors.ClusterState;
using Dcron.Actors.Scheduler.Partitions;

namespace Dcron.Actors.Channels;

/// <summary>Starts the alerts feature once this node has the managed channels of the term, and holds its messages until
/// then. Otherwise a new scheduler would fail the pending deliveries of channels that it does not know yet. It has no
/// stored state.</summary>
internal sealed class AlertStartupGate(long term, Props alertActorProps, ChannelReplica channelCopy) : UntypedActor
{
    // The buffer fills up only while the journal is unavailable. Dropping messages is safe, because the alert actor
    // evaluates every job when it starts.
    private const int MaxBufferedMessages = 10_000;

    private readonly Queue<(object Message, IActorRef Sender)> bufferedMessages = new();
    private IDisposable? subscription;
    private IActorRef? alertActor;

    public static SchedulerFeature WrapAlertsFeature(SchedulerFeature alerts, ChannelReplica copy) =>
        alerts with
        {
            CreateProps = term =>
            {
                // An emptied store has lost the channels that must report it, but this node has a copy.
                if (term.Incident is { Kind: StoreIncident.Emptied } emptied && emptied.At == term.StartedAt)
                    term.Scheduler.Tell(new ChannelCommand.Restore(copy.Current.Value.Channels), ActorRefs.NoSender);
                var inner = alerts.CreateProps(term);
                return Props.Create(() => new AlertStartupGate(term.Number, inner, copy));
            },
        };

    protected override void PreStart()
    {
        var self = Self;
        subscription = channelCopy.LastAppliedUpdate.Subscribe(update =>
        {
            if (update?.Term == term)
                self.Tell(new Loaded(), ActorRefs.NoSender);
        });
    }

    protected override void PostStop() => subscription?.Dispose();

    protected override void OnReceive(object message)
    {
        if (message is Loaded)
            alertActor ??= Context.ActorOf(alertActorProps, "loaded");
        else
            bufferedMessages.Enqueue((message, Sender));
        if (bufferedMessages.Count > MaxBufferedMessages)
            bufferedMessages.Dequeue();
        while (alertActor is not null && bufferedMessages.TryDequeue(out var next))
            alertActor.Tell(next.Message, next.Sender);
    }

    private sealed record Loaded : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
