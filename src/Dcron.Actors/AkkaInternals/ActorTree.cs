namespace Dcron.Actors.AkkaInternals;

/// <summary>An actor with its descendants. Only Akka's internal actor cells know an actor's children and the length of
/// its mailbox.</summary>
public sealed record ActorTree(string Name, Type? Type, int MailboxLength, IEnumerable<ActorTree> Children)
{
    /// <summary>Returns the tree under /user. Children are read lazily.</summary>
    public static ActorTree FromSystem(ActorSystem system) =>
        FromActor((ActorRefWithCell)((ExtendedActorSystem)system).Guardian);

    private static ActorTree FromActor(ActorRefWithCell actor) =>
        new(
            actor.Path.Name,
            actor.Underlying.Props?.Type,
            actor.Underlying.NumberOfMessages,
            actor.Children.OfType<ActorRefWithCell>().Select(FromActor)
        );
}
