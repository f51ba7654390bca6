namespace Dcron.Core.Nodes;

/// <summary>A node's state, as shown to users.</summary>
/// <param name="Address">Host and port of remoting, as <c>10.0.0.1:4053</c>.</param>
/// <param name="Running">The number of running attempts. Null if the node is not an executor or has not reported
/// yet.</param>
/// <param name="ClockOffset">The node's clock minus the responding scheduler node's clock, as last measured.</param>
public sealed record NodeView(
    string Name,
    string Address,
    ImmutableArray<string> Roles,
    ImmutableSortedDictionary<string, string> Tags,
    NodeStatus Status,
    int? Armed,
    int? Running,
    int? Queued,
    TimeSpan? ClockOffset
)
{
    /// <summary>A clock offset above this value causes a warning, because attempts start by the node's own
    /// clock.</summary>
    public static readonly TimeSpan MaxClockOffset = TimeSpan.FromMilliseconds(500);

    /// <summary>A description of the node's clock or settings problems, or null if none are known.</summary>
    public string? Warning
    {
        get
        {
            if (ClockOffset is not { } offset || offset.Duration() <= MaxClockOffset)
                return Disagreement;
            return Disagreement is null ? FormatClockWarning(offset) : $"{FormatClockWarning(offset)}; {Disagreement}";
        }
    }

    /// <summary>Describes the settings that should match other nodes but do not, phrased to follow a prefix such as
    /// "node n1: ". Null if there are none.</summary>
    public string? Disagreement { get; init; }

    /// <summary>The warning about a clock offset, phrased to follow a prefix such as "node n1: ".</summary>
    public static string FormatClockWarning(TimeSpan offset)
    {
        var milliseconds = offset.Duration().TotalMilliseconds.ToString("0", CultureInfo.InvariantCulture);
        var (where, when) = offset > TimeSpan.Zero ? ("ahead of", "early") : ("behind", "late");
        return $"its clock is {milliseconds} ms {where} the scheduler node's, so its jobs start {when}; synchronize both clocks with NTP";
    }

    /// <summary>Null if the node is not drained.</summary>
    public Drain? Drain { get; init; }

    /// <summary>Null unless the node is absent or retired.</summary>
    public NodeRecord? Offline { get; init; }

    /// <summary>Whether it is a linked executor, which connects to the scheduler nodes and does not gossip.</summary>
    public bool IsLinked { get; init; }

    /// <summary>The node's release, or null if it does not report one.</summary>
    public string? Version { get; init; }

    /// <summary>The number of slots, excluding <see cref="MaxRequests"/>. Null if the node is not an executor or has
    /// not reported yet.</summary>
    public int? MaxRunning { get; init; }

    /// <summary>Separate slots for work that needs no process. If 0, <see cref="MaxRunning"/> covers all work, as in
    /// releases before 0.3.0.</summary>
    public int MaxRequests { get; init; }

    /// <summary>How many of <see cref="Running"/> use a request slot.</summary>
    public int RunningRequests { get; init; }

    /// <summary>Formats the slot usage, such as "3 of 200". Request slots are mentioned only while some are in
    /// use.</summary>
    public string FormatSlotUsage(int running) => FormatSlotUsage(running, MaxRunning, RunningRequests, MaxRequests);

    /// <summary>The count of requests may be a second older than the total, so it is capped at the total.</summary>
    public static string FormatSlotUsage(int running, int? maxRunning, int runningRequests, int maxRequests)
    {
        if (maxRunning is not { } maxCommands)
            return $"{running}";
        var requests = Math.Min(running, runningRequests);
        if (requests <= 0)
            return $"{running} of {maxCommands}";
        return $"{running - requests} of {maxCommands} command slots and {requests} of {maxRequests} request slots";
    }

    /// <summary>The utilization of the fuller slot pool, from 0 to 100.</summary>
    public int GetSlotUsagePercent(int running)
    {
        var requests = Math.Min(running, RunningRequests);
        var commandPercent = 100 * (running - requests) / Math.Max(1, MaxRunning ?? 0);
        var requestPercent = 100 * requests / Math.Max(1, MaxRequests);
        return Math.Min(100, Math.Max(commandPercent, requestPercent));
    }

    /// <summary>Whether jobs inherit the node's whole environment. False if the node does not report it.</summary>
    public bool InheritsAllVariables { get; init; }

    /// <summary>Whether the node supports <c>dcron.executor.orphans = adopt</c> but does not use it.</summary>
    public bool CouldAdopt { get; init; }

    /// <summary>How many of its running attempts would survive a restart or a handover.</summary>
    public int Adoptable { get; init; }

    /// <summary>The node's self-reported problems, by check name. See <see cref="NodeProblems"/>.</summary>
    public ImmutableSortedDictionary<string, string> Problems { get; init; } = NodeProblems.None;
}
