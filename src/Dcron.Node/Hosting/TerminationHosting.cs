using Akka;
using Akka.Actor;

namespace Dcron.Node.Hosting;

/// <summary>Akka runs an actor system's termination callbacks in reverse order, but waits only for the first that it
/// runs. The others save results and release locks and ports, so neither the next host nor the exit may overtake
/// them.</summary>
internal static class TerminationHosting
{
    /// <summary>Makes the host's stop wait for every termination callback that is registered after this call.</summary>
    public static AkkaConfigurationBuilder WithAwaitedTerminationCallbacks(this AkkaConfigurationBuilder akka) =>
        akka.WithActors(
            (system, _) =>
            {
                var finished = new TaskCompletionSource<Done>(TaskCreationOptions.RunContinuationsAsynchronously);
                system.RegisterOnTermination(() => finished.SetResult(Done.Instance));
                CoordinatedShutdown
                    .Get(system)
                    .AddTask(CoordinatedShutdown.PhaseActorSystemTerminate, "await-callbacks", () => finished.Task);
            }
        );
}
