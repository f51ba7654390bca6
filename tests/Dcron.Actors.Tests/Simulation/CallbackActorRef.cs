using Akka.Actor;
using Akka.Event;

namespace Dcron.Actors.Tests.Simulation;

/// <summary>An actor reference without an actor, which passes each message synchronously to a callback.</summary>
internal sealed class CallbackActorRef(string name, Action<object> onMessage) : MinimalActorRef
{
    public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems) / name;

    public override IActorRefProvider Provider =>
        throw new NotSupportedException("A mailbox of the simulation belongs to no actor system.");

    protected override void TellInternal(object message, IActorRef sender) => onMessage(message);
}

/// <summary>A logger that fails the test when an error is logged.</summary>
internal sealed class FailOnErrorLogger() : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
{
    public override bool IsDebugEnabled => false;
    public override bool IsInfoEnabled => false;
    public override bool IsWarningEnabled => false;
    public override bool IsErrorEnabled => true;

    protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null)
    {
        if (logLevel == LogLevel.ErrorLevel)
            throw new InvalidOperationException($"An error was logged: {message}", cause);
    }
}
