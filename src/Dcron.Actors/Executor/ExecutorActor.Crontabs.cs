using Akka.Actor;

namespace Dcron.Actors.Executor;

// Watched crontab lines: launching them from this node's own files, and relaying between the local planner and the
// scheduler.
internal sealed partial class ExecutorActor
{
    /// <summary>Null in the local executor, and on a node that watches nothing.</summary>
    private NodeCrontabs? RelayedCrontabs => peers.AreLocal ? null : crontabs;

    private ImmutableArray<AttemptView> LocalAttempts => RelayedCrontabs?.Attempts ?? [];

    private int RunningOnNode =>
        ledger.RunningCount + LocalAttempts.Count(attempt => attempt.State == AttemptState.Running);

    private string? CrontabProblem =>
        RelayedCrontabs is not null && !schedulerAwaitsRestart
            ? "Plain lines run without history, and once lines do not run, because the scheduler runs an earlier release. Upgrade the scheduler nodes"
            : RelayedCrontabs?.ScanProblem ?? RelayedCrontabs?.Problem;

    private void ConnectPlanner(Hello hello)
    {
        if (RelayedCrontabs is not { } relayed)
            return;
        // Releases that do not await a node's restart do not support crontabs either.
        relayed.Session = hello.AwaitsReturn ? new SchedulerSession(hello.Term, self, hello.Session, Self) : null;
        SendToPlanner(new Order.SyncCrontabs());
    }

    private void SendToPlanner(object message) => RelayedCrontabs?.Planner.Tell(message, ActorRefs.NoSender);

    private void TrackRunningLine(ArmedAttempt attempt)
    {
        if (attempt.LineDigest is { } digest)
            crontabs?.Running[attempt.Id] = digest;
    }

    private void ForgetRunningLine(AttemptId id) => crontabs?.Running.TryRemove(id, out _);

    private void StartLine(ArmedAttempt ordered, DateTimeOffset at)
    {
        var why = StoredReason.Declined(settings.NodeName);
        if (crontabs?.Resolve(ordered, out why) is { } line)
        {
            var attempt = ordered with
            {
                Work = line.Job.Work,
                Labels = line.Job.Labels,
                CopyOutput = line.Job.CopyOutput,
                Timeout = line.Job.Timeout,
            };
            TrackRunningLine(attempt);
            running.Start(attempt, CreateHandover(attempt, at), line.Launch);
            RecordStarted(attempt, at);
            return;
        }

        // A declined attempt is retried, which is pointless for a per-node line that cannot be read.
        if (crontabs?.Scan?.Inactive.FirstOrDefault(one => one.Job == ordered.Id.Execution.Job) is { Cause: var cause })
            why = peers.AreLocal
                ? StoredReason.Inactive(settings.NodeName, cause)
                : StoredReason.DeclinedAsInactive(settings.NodeName, cause);
        FinishAttempt(ordered, new AttemptResult(Outcome.Skipped, null, why, null, at), "", 0);
    }
}
