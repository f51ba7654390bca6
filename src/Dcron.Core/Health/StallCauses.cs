namespace Dcron.Core.Health;

/// <summary>The causes of a <see cref="Stall"/>. The names appear in the API and in metric labels, so released ones
/// must not change.</summary>
public static class StallCauses
{
    public const string PartitionStuck = "partition-stuck";
    public const string Unresponsive = "unresponsive";
    public const string ResultsMissing = "results-missing";
    public const string TimeoutOverrun = "timeout-overrun";
    public const string SlotsFull = "slots-full";
    public const string OrdersUnconfirmed = "orders-unconfirmed";
    public const string NotStarting = "not-starting";
    public const string StartFailures = "start-failures";
    public const string NoWorkAccepted = "no-work-accepted";
    public const string JobQuarantined = "job-quarantined";
    public const string ClockSetBack = "clock-set-back";
    public const string NotPlanning = "not-planning";

    private const string LostMessagesRemedy =
        "Check the logs of this node and the active scheduler for undeliverable messages, then restart the node.";

    private static readonly OrderedDictionary<string, string> Remedies = new()
    {
        [PartitionStuck] = "Check the store and the log of this node. If the store is healthy, restart the node.",
        [Unresponsive] = "Check that the node is running and reachable. If it is, restart it.",
        [ResultsMissing] = LostMessagesRemedy,
        [TimeoutOverrun] =
            "Find what these attempts are blocked on, such as a pipe or a network mount. Restart the node if they do not end.",
        [SlotsFull] =
            "Kill the hung executions ('dcron execution kill --job NAME') and give their jobs a timeout, "
            + "or raise dcron.executor.max-running and reserved-slots.",
        [OrdersUnconfirmed] = LostMessagesRemedy,
        [NotStarting] = "Check the log of this node, its clock, and its connection to every scheduler node.",
        [StartFailures] = "Repair or restart the node, then run one of the jobs to confirm.",
        [NoWorkAccepted] = "Check the log of this node and the free space in its data directory, then restart it.",
        [JobQuarantined] = "Check the log of this node for the error, then edit or delete the jobs.",
        [ClockSetBack] = MissReason.ClockSetBack.GetRemedy(""),
        [NotPlanning] = "Check the log of this node, then restart it.",
    };

    public static IReadOnlyList<string> All => Remedies.Keys;

    /// <summary>The next step for an operator.</summary>
    public static string GetRemedy(string cause) => Remedies.GetValueOrDefault(cause, "Check the log of this node.");
}
