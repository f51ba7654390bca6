using Akka.Actor;
using Akka.Pattern;

namespace Dcron.Actors.Primitives;

/// <summary>Actors that stop when their journal fails, and have to come back for as long as it takes.</summary>
internal static class Supervision
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(10);

    /// <summary>A supervisor that starts the actor, and starts it again whenever it stops, after a pause that grows.</summary>
    public static Props Supervised(this Props props) =>
        BackoffSupervisor.Props(Backoff.OnStop(props, "actor", FirstPause, LongestPause, randomFactor: 0.2, maxNrOfRetries: -1));
}
