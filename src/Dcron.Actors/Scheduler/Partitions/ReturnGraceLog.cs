namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Logs the start and the end of the wait for a node once. Each partition waits separately, so all of them
/// share one instance.</summary>
internal sealed class ReturnGraceLog
{
    private const int MaxDeduplicationEntries = 20_000;

    private readonly Lock gate = new();
    private readonly HashSet<(Incarnation Supervisor, bool HasEnded)> loggedEvents = [];

    public void LogWaitStarted(ILoggingAdapter log, AdoptingProcess process, DateTimeOffset until)
    {
        if (TryMarkAsLogged(process, hasEnded: false))
            log.Info(
                "Waiting until {0} for node {1} to return, because its commands may still be running.",
                Instants.Format(until),
                process.Node
            );
    }

    public void LogWaitExpired(ILoggingAdapter log, AdoptingProcess process)
    {
        if (TryMarkAsLogged(process, hasEnded: true))
            log.Warning(
                "Node {0} did not return within its return grace. Its running attempts are recorded as Lost.",
                process.Node
            );
    }

    public void LogNodeDowned(ILoggingAdapter log, AdoptingProcess process)
    {
        if (TryMarkAsLogged(process, hasEnded: true))
            log.Warning(
                "No longer waiting for node {0}, because an operator marked it as down. "
                    + "Its running attempts are recorded as Lost.",
                process.Node
            );
    }

    // Messages are deduplicated by the supervising process, because the commands that a process had adopted are awaited
    // together with its own.
    private bool TryMarkAsLogged(AdoptingProcess process, bool hasEnded)
    {
        lock (gate)
        {
            if (loggedEvents.Count >= MaxDeduplicationEntries)
                loggedEvents.Clear();
            return loggedEvents.Add((process.Supervisor, hasEnded));
        }
    }
}
