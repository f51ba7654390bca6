using Akka.Event;

namespace Dcron.Node;

/// <summary>Akka's fallback logger while its loggers are not running. It is silent, because faults in that period
/// surface as exceptions that the node reports.</summary>
internal sealed class QuietLogger : MinimalLogger
{
    protected override void Log(object message) { }
}
