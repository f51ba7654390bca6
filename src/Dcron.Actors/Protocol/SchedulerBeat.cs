namespace Dcron.Actors.Protocol;

/// <summary>The scheduler's heartbeat, sent every second to the watchdogs of all scheduler nodes.</summary>
/// <param name="Silent">Names of its unresponsive components, such as "partition 3".</param>
/// <param name="Expected">Each partition's next due time, if it is soon. The watchdog relies on these when heartbeats
/// stop.</param>
public sealed record SchedulerBeat(
    long Term,
    string Node,
    DateTimeOffset At,
    ImmutableArray<string> Silent,
    ImmutableArray<ExpectedDue> Expected
)
{
    /// <summary>For the standby nodes to remember. A node answers with its own if that is of another term.</summary>
    public StoreWitness? Witness { get; init; }
}

/// <param name="Schedule">The schedule expression, for computing further due times.</param>
public sealed record ExpectedDue(JobId Job, DateTimeOffset Due, string Schedule, string? TimeZone);
