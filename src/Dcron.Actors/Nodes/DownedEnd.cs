using Akka;
using Akka.Actor;

namespace Dcron.Actors.Nodes;

/// <summary>
/// When the process of a node that the cluster has downed may end. Remoting would wait ten seconds to take leave of peers that it does not
/// reach, while the cluster waits for the node's next process to say what this one had started.
/// </summary>
public static class DownedEnd
{
    private static readonly TimeSpan ActorsStopWithin = TimeSpan.FromSeconds(1);

    /// <summary>Ends a moment after its work has ended and its actors were told to stop; for a node that ends for another reason, never.</summary>
    public static async Task WaitAsync(CoordinatedShutdown shutdown, TimeProvider clock)
    {
        var terminating = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "end-when-downed", () =>
        {
            if (shutdown.ShutdownReason is CoordinatedShutdown.ClusterDowningReason) terminating.SetResult();
            return Task.FromResult(Done.Instance);
        });
        await terminating.Task;
        await Task.Delay(ActorsStopWithin, clock);
    }
}
