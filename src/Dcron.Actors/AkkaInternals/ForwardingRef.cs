namespace Dcron.Actors.AkkaInternals;

/// <summary>A local proxy for an actor across a link. It passes each message to a callback on the sender's thread.
/// Another node sees only its path.</summary>
internal sealed class ForwardingRef(ActorSystem system, ActorPath path, Action<object, IActorRef> onMessage)
    : MinimalActorRef
{
    public override ActorPath Path => path;

    public override IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

    /// <summary>False for an actor of this process: messages to it are never encoded, and have no size limit.</summary>
    public static bool IsRemote(IActorRef recipient) =>
        recipient is ForwardingRef || recipient.Path.Address.HasGlobalScope;

    protected override void TellInternal(object message, IActorRef sender) => onMessage(message, sender);
}
