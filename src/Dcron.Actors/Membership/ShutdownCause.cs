namespace Dcron.Actors.Membership;

/// <summary>Why the node downed itself, for the last line of its log. Akka's shutdown reason is the same for every
/// cause.</summary>
public sealed class ShutdownCause : IExtension
{
    /// <summary>A clause for the log message. Null if the node did not down itself.</summary>
    public string? Reason { get; internal set; }

    /// <summary>Call it before the system terminates.</summary>
    public static ShutdownCause For(ActorSystem system) => system.WithExtension<ShutdownCause, Id>();

    public sealed class Id : ExtensionIdProvider<ShutdownCause>
    {
        public override ShutdownCause CreateExtension(ExtendedActorSystem system) => new();
    }
}
