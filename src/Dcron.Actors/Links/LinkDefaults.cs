namespace Dcron.Actors.Links;

public static class LinkDefaults
{
    /// <summary>This advice is needed because an executor learns new addresses only from a scheduler node that it can
    /// still reach.</summary>
    public const string AddressChangeAdvice =
        "If every scheduler node has a new address, add one to akka.cluster.seed-nodes and restart this node. "
        + "If this node was retired and has missed a CA rotation, join again with an empty data directory.";

    /// <summary>Derives the link timeouts from those for cluster members.</summary>
    internal static LinkTimeouts GetTimeouts(ActorSystem system)
    {
        // At least 3 s, because a connection without lease renewals sends a heartbeat only every other second.
        return new LinkTimeouts(
            Math.Max(3, 1 + Seconds("failure-detector.acceptable-heartbeat-pause")),
            Seconds("split-brain-resolver.stable-after")
        );

        int Seconds(string key) =>
            (int)Math.Ceiling(system.Settings.Config.GetTimeSpan($"akka.cluster.{key}").TotalSeconds);
    }
}
