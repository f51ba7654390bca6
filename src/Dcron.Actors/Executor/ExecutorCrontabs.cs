using Dcron.Actors.Nodes;
using Dcron.Actors.Settings;

namespace Dcron.Actors.Executor;

/// <summary>Resolves watched crontab lines from this node's own files, and relays between the local planner and the
/// scheduler.</summary>
internal sealed class ExecutorCrontabs(
    NodeCrontabs? crontabs,
    ExecutorLedger ledger,
    SchedulerConnection connection,
    IPeers peers,
    DcronSettings settings
)
{
    /// <summary>Null in the local executor, and on a node that watches nothing.</summary>
    private NodeCrontabs? RelayedCrontabs => peers.IsLocalPlannerOnly ? null : crontabs;

    private ImmutableArray<AttemptView> LocalAttempts => RelayedCrontabs?.UnfinishedLocalAttempts ?? [];

    public bool IsWatchingCrontabs => crontabs is not null;

    /// <inheritdoc cref="NodeCrontabs.LocalExecutorHeartbeat"/>
    public PulseRequest? LocalExecutorHeartbeat => RelayedCrontabs?.LocalExecutorHeartbeat;

    public int RunningAttemptsOnNode =>
        ledger.RunningCount + LocalAttempts.Count(attempt => attempt.State == AttemptState.Running);

    public string? CrontabProblem =>
        RelayedCrontabs is not null && !connection.SchedulerAwaitsNodeRestart
            ? "Per-node lines run without history, and once lines do not run, "
                + "because the scheduler runs an earlier release. Upgrade the scheduler nodes"
            : RelayedCrontabs?.ScanProblem ?? RelayedCrontabs?.PlannerProblem;

    public void ConnectPlanner(Hello hello, IActorRef executor)
    {
        if (RelayedCrontabs is not { } relayed)
            return;
        // A scheduler whose release does not await a node's restart does not support watched crontabs either, so it
        // gets no session.
        var session = hello.AwaitsReturn ? new SchedulerSession(hello.Term, hello.To, hello.Session, executor) : null;

        // A busy scheduler repeats its hello, which must not make every node declare its lines again.
        if (session == relayed.Session)
            return;
        relayed.Session = session;
        SendToPlanner(new Order.SyncCrontabs());
    }

    public void DisconnectPlanner() => RelayedCrontabs?.Session = null;

    public void SendToPlanner(object message) => RelayedCrontabs?.Planner.Tell(message, ActorRefs.NoSender);

    public void TrackRunningLine(ArmedAttempt attempt)
    {
        if (attempt.LineDigest is { } digest)
            crontabs?.RunningLineDigests[attempt.Id] = digest;
    }

    public void ForgetRunningLine(AttemptId id) => crontabs?.RunningLineDigests.TryRemove(id, out _);

    public void ForgetRunningLines()
    {
        foreach (var id in crontabs?.RunningLineDigests.Keys.Where(ledger.IsRunning) ?? [])
            ForgetRunningLine(id);
    }

    /// <inheritdoc cref="NodeCrontabs.ResolveLine"/>
    public WatchedLine? ResolveLine(ArmedAttempt ordered, out string why)
    {
        why = StoredReason.FormatDeclined(settings.NodeName);
        if (crontabs?.ResolveLine(ordered, out why) is { } line)
            return line;

        // Give an inactive line's cause as the reason. For a per-node line, do not report the attempt as declined: a
        // declined attempt is retried, which is pointless if the line cannot be read.
        var inactive = crontabs?.LatestScan?.InactiveLines.FirstOrDefault(one => one.Job == ordered.Id.Execution.Job);
        if (inactive is { Cause: var cause })
            why = peers.IsLocalPlannerOnly
                ? StoredReason.FormatInactiveLine(settings.NodeName, cause)
                : StoredReason.FormatDeclinedAsInactive(settings.NodeName, cause);
        return null;
    }

    public IEnumerable<AttemptView> ListLocalAttempts(JobId? job) =>
        LocalAttempts.Where(local => job is null || local.Id.Execution.Job == job).Select(MarkQueuedIfWaiting);

    // The local planner arms nothing ahead of time, so an armed attempt is already due. It is shown as queued if the
    // local executor has a queue.
    private AttemptView MarkQueuedIfWaiting(AttemptView local)
    {
        var isWaiting = local.State == AttemptState.Armed && LocalExecutorHeartbeat?.Queued > 0;
        return isWaiting ? local with { State = AttemptState.Queued } : local;
    }
}
