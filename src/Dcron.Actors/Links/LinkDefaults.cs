using Akka.Actor;
using Dcron.Core.Links;

namespace Dcron.Actors.Links;

public static class LinkDefaults
{
    /// <summary>An executor learns new addresses only from a scheduler node that it still reaches.</summary>
    public const string MovedAdvice = "If every scheduler node has a new address, add one to akka.cluster.seed-nodes and restart this node.";

    /// <summary>As with members.</summary>
    internal static LinkTimeouts TimeoutsOf(ActorSystem system)
    {
        // A line without pulses shows life every other second.
        return new LinkTimeouts(Math.Max(3, 1 + Seconds("failure-detector.acceptable-heartbeat-pause")), Seconds("split-brain-resolver.stable-after"));

        int Seconds(string key) => (int)Math.Ceiling(system.Settings.Config.GetTimeSpan($"akka.cluster.{key}").TotalSeconds);
    }
}
