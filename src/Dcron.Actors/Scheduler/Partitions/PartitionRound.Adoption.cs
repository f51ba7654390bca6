using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler.Partitions;

// Adoption: how long to await attempts whose commands outlive their process, and which adopted commands to stop.
internal sealed partial class PartitionRound
{
    private bool isEndingWait;

    /// <param name="affectedJobs">The jobs with open attempts on the process or on its predecessors.</param>
    private void UpdateReturnGraces(NodeReady ready, List<JobState> affectedJobs)
    {
        var self = ready.Node.Incarnation;
        // The ledger of a dead process may arrive after that of its successor.
        if (partition.Nodes.HasSuccessor(self))
            return;
        partition.ReturnGraces.Record(
            self,
            ready.Node,
            ready.ReturnGrace,
            hasWork: affectedJobs.Exists(job => JobTable.HasUnfinishedAttemptOn(job, self))
        );
        foreach (var predecessor in ready.Predecessors)
        {
            if (affectedJobs.Exists(job => JobTable.HasUnfinishedAttemptOn(job, predecessor)))
                partition.ReturnGraces.Record(predecessor, ready.Node, ready.ReturnGrace, hasWork: true);
            else
                partition.ReturnGraces.Forget(predecessor);
        }
    }

    // Stops adopted commands without an open attempt: their result would be ignored, and the job's next run may have
    // started.
    private void CutOffUnwanted(NodeReady ready)
    {
        foreach (var entry in ready.Entries.Where(e => e is { Adopted: true, Phase: LedgerPhase.Running }))
        {
            var isWanted =
                FindOpenAttempt(entry.Id) is { Phase: AttemptPhase.Armed or AttemptPhase.Revoking } attempt
                && MayReportOn(ready.Node.Incarnation, attempt, null);
            if (!isWanted)
                partition.Nodes.QueueOrder(ready.Node.Incarnation, new Order.CutOff(entry.Id));
        }
    }

    // An operator declared that these nodes will not return. Skip eligible ones: they have returned, or will adopt
    // their commands after a restart.
    private void HandleDownNodes(DownNodes down)
    {
        foreach (var record in partition.ReturnGraces.FindByNodes(down.Nodes))
        {
            if (partition.Nodes.IsEligible(record.Supervisor))
                continue;
            if (partition.UncertainNodes.IsAwaited(record.Process))
                partition.Options.ReturnGraceLog.LogNodeDowned(partition.Log, record);
            partition.ReturnGraces.Withdraw(record);
            // After the withdrawal, the successor's departure would no longer settle this process, so settle it now.
            if (record.Supervisor != record.Process)
                HandleNodeGone(new NodeGone(record.Process));
            partition.UncertainNodes.Expire(record.Process, now);
        }
    }

    private void StartWaiting(NodeGone gone)
    {
        var until = now + GetGracePeriod(gone.On);
        partition.UncertainNodes.Add(gone, until);
        if (partition.ReturnGraces.Find(gone.On) is { } process)
            partition.Options.ReturnGraceLog.LogWaitStarted(partition.Log, process, until);
    }

    private void StopWaiting(NodeGone gone)
    {
        if (partition.ReturnGraces.Find(gone.On) is { } process && HasOpenAttemptsOn(gone.On))
            partition.Options.ReturnGraceLog.LogWaitExpired(partition.Log, process);
        isEndingWait = true;
        ApplyToJobsOn(gone.On, d => Results.HandleNodeGone(d, gone.On, gone.StoppedBy, InDoubtPolicy.Expired));
        isEndingWait = false;
        partition.ReturnGraces.Forget(gone.On);
    }

    // Only after a wait: a node that is back at once records a more exact reason, which a record with a start time
    // could replace (see Evidence).
    private DateTimeOffset? GetStartOfExpiredAttempt(JobEvent e) =>
        isEndingWait && e is JobEvent.AttemptFinished lost && partition.Started.TryGetValue(lost.Attempt, out var at)
            ? at
            : null;

    /// <summary>How long the attempts of a process stay open once it is gone.</summary>
    private TimeSpan GetGracePeriod(Incarnation on) =>
        partition.ReturnGraces.GetGrace(on) is var grace && grace > partition.Settings.DoubtGrace
            ? grace
            : partition.Settings.DoubtGrace;

    private TimeSpan GetLongestGracePeriod(JobState job) =>
        job
            .Open.SelectMany(open => open.Attempts)
            .Select(attempt => GetGracePeriod(attempt.On))
            .Append(partition.Settings.DoubtGrace)
            .Max();

    private InDoubtPolicy GetDoubtMode(Incarnation on) =>
        partition.ReturnGraces.GetGrace(on) > TimeSpan.Zero ? InDoubtPolicy.AwaitsAll : InDoubtPolicy.AwaitsUnconfirmed;
}
