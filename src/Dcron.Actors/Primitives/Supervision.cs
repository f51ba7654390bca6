using Akka.Pattern;

namespace Dcron.Actors.Primitives;

/// <summary>Supervision for actors that stop when their journal fails and must be restarted indefinitely.</summary>
internal static class Supervision
{
    private static readonly TimeSpan MinBackoff = TimeSpan.FromMilliseconds(200);

    // Scheduling must resume within 15 s of a store's return. That can take a connection timeout and two restarts,
    // because the journal's circuit breaker first admits a single call.
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(3);

    /// <summary>Restarts the actor with exponential backoff whenever it stops.</summary>
    public static Props WithBackoffSupervisor(this Props props) =>
        BackoffSupervisor.Props(
            Backoff.OnStop(props, "actor", MinBackoff, MaxBackoff, randomFactor: 0.2, maxNrOfRetries: -1)
        );
}
