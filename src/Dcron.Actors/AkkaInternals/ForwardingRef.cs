using Akka.Actor;

namespace Dcron.Actors.AkkaInternals;

/// <summary>Stands in for an actor beyond a link: what it is told goes to a function, on the teller's thread. It never leaves its node.</summary>
internal sealed class ForwardingRef(ActorSystem system, ActorPath path, Action<object, IActorRef> pass) : MinimalActorRef
{
    public override ActorPath Path => path;

    public override IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

    /// <summary>False for an actor of this process: messages to it are never encoded, and have no size limit.</summary>
    public static bool IsRemote(IActorRef recipient) => recipient is ForwardingRef || recipient.Path.Address.HasGlobalScope;

    protected override void TellInternal(object message, IActorRef sender) => pass(message, sender);
}
