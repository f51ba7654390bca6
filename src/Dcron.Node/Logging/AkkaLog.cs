using Akka.Actor;
using Akka.Dispatch;
using Akka.Dispatch.SysMsg;
using Akka.Event;
using Serilog.Core;
using ILogger = Serilog.ILogger;
using LogEventLevel = Serilog.Events.LogEventLevel;
using LogLevel = Akka.Event.LogLevel;

namespace Dcron.Node.Logging;

/// <summary>The Akka logger that forwards to the node's log. It passes each message already formatted, because Akka's
/// numbered placeholders are not always in order and formatting again would swap their values.</summary>
internal sealed class AkkaLog : UntypedActor, IRequiresMessageQueue<ILoggerMessageQueueSemantics>
{
    private readonly ILogger log = Context.System.Settings.Setup.Get<Target>().Value.Log;
    private readonly StoreOutageLog storeOutageLog = new();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case InitializeLogger:
                Initialize();
                break;
            case LogEvent line:
                Write(line);
                break;
            case TerminationHook:
                Context.Parent.Tell(TerminationHookDone.Instance);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void Initialize()
    {
        Context.System.Settings.Setup.Get<Target>().Value.LoggerActor = Self;
        // Akka stops its logger without waiting for the mailbox. This hook queues up behind the last lines of all
        // shutdown tasks and user actors, and the system guardian waits for the reply.
        Context.Parent.Tell(RegisterTerminationHook.Instance);
        Sender.Tell(new LoggerInitialized());
    }

    private void Write(LogEvent line)
    {
        var level = GetLogLevel(line);
        if (!this.log.IsEnabled(level))
            return;
        var log = this.log.ForContext(Constants.SourceContextPropertyName, GetSourceContext(line));
        if (line.LogLevel() == LogLevel.ErrorLevel && StoreOutageLog.FindOutage(line.Cause) is { } outage)
        {
            if (storeOutageLog.GetThrottledMessage(outage, line.Timestamp) is { } summary)
                log.Error("{Sentence:l}", summary);
            level = LogEventLevel.Debug;
        }

        if (log.IsEnabled(level))
            log.Write(level, line.Cause, "{Sentence:l}", line.Message.ToString());
    }

    // Akka.Remote identifies its log events by a source string instead of a class.
    private static string? GetSourceContext(LogEvent line) =>
        line.LogSource.StartsWith("remoting", StringComparison.Ordinal) ? "Akka.Remote" : line.LogClass.FullName;

    private static LogEventLevel GetLogLevel(LogEvent line) =>
        IsBrokenConnection(line.Cause)
            ? LogEventLevel.Debug
            : line.LogLevel() switch
            {
                LogLevel.DebugLevel => LogEventLevel.Debug,
                LogLevel.InfoLevel => LogEventLevel.Information,
                LogLevel.WarningLevel => LogEventLevel.Warning,
                _ => LogEventLevel.Error,
            };

    // A broken connection is not a fault of this node, and the cluster logs its consequences. The exception types are
    // internal to Akka, so they are compared by name.
    private static bool IsBrokenConnection(Exception? cause) =>
        cause?.GetType().FullName
            is "Akka.Remote.EndpointDisassociatedException"
                or "Akka.Remote.EndpointAssociationException";

    /// <summary>The log destination of an actor system.</summary>
    internal sealed class Target(ILogger log) : Akka.Actor.Setup.Setup
    {
        public ILogger Log { get; } = log;

        /// <summary>Null until Akka has started the logger.</summary>
        public IActorRef? LoggerActor { get; set; }
    }
}
