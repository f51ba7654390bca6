using Dcron.Actors.Protocol;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Keeps the attempts of a departed process open until a successor adopts them or the wait expires.</summary>
internal sealed class PartitionAdoption(
    KnownNodes nodes,
    TimeSpan inDoubtGracePeriod,
    ReturnGraceLog graceLog,
    ILoggingAdapter log
)
{
    private readonly AwaitedProcesses awaitedProcesses = new();
    private bool isEndingWait;

    public ReturnGraces ReturnGraces { get; } = new();

    public DateTimeOffset? NextDeadline => awaitedProcesses.NextDeadline;

    /// <inheritdoc cref="AwaitedProcesses.IsAwaited"/>
    public bool IsAwaitingReturn(Incarnation on) => awaitedProcesses.IsAwaited(on);

    /// <summary>Until when a departed process's attempts stay open for a successor to adopt. Null if they are not
    /// awaited.</summary>
    public DateTimeOffset? GetAdoptionDeadline(Incarnation on) =>
        awaitedProcesses.GetDeadline(on) is { } until && ReturnGraces.GetGracePeriod(on) > TimeSpan.Zero ? until : null;

    /// <param name="affectedJobs">The jobs with open attempts on the process or on its predecessors.</param>
    public void UpdateReturnGraces(NodeReady ready, List<JobState> affectedJobs)
    {
        var self = ready.Node.Incarnation;
        // Ignore the ledger of a dead process, which may arrive after the ledger of its successor.
        if (nodes.HasSuccessor(self))
            return;
        var hasWork = affectedJobs.Exists(job => JobTable.HasUnfinishedAttemptOn(job, self));
        ReturnGraces.RecordGracePeriod(self, ready.Node, ready.ReturnGrace, hasWork);
        foreach (var predecessor in ready.Predecessors)
        {
            if (affectedJobs.Exists(job => JobTable.HasUnfinishedAttemptOn(job, predecessor)))
                ReturnGraces.RecordGracePeriod(predecessor, ready.Node, ready.ReturnGrace, hasWork: true);
            else
                ReturnGraces.RemoveProcess(predecessor);
        }
    }

    // Ends the wait for nodes that an operator has marked as down. Nodes that are eligible for work are skipped: they
    // have returned, or will adopt their commands after a restart.
    public void HandleDownNodes(PartitionRound round, DownNodes down)
    {
        foreach (var record in ReturnGraces.FindByNodes(down.Nodes))
            if (!nodes.IsEligible(record.Supervisor))
                EndWait(round, record);
    }

    /// <summary>Ends the wait for a node that an operator has retired. A disposable node retires by itself, which does
    /// not show that its commands have stopped.</summary>
    public void HandleNodeRetired(PartitionRound round, NodeRecord node)
    {
        if (!NodeRecordRules.WasRetiredByOperator(node) || nodes.HasSuccessor(node.Process))
            return;
        foreach (var process in ReturnGraces.GetProcessesInheritedBy(node.Process).Append(node.Process).ToList())
            if (ReturnGraces.Find(process) is { } record && record.Supervisor == node.Process)
                EndWait(round, record);
    }

    private void EndWait(PartitionRound round, AdoptingProcess record)
    {
        if (awaitedProcesses.IsAwaited(record.Process))
            graceLog.LogNodeDowned(log, record);
        ReturnGraces.CancelGracePeriod(record);
        // This process's commands were adopted by a successor. Without the grace period, the successor's departure no
        // longer resolves their attempts, so resolve them now.
        if (record.Supervisor != record.Process)
            round.NodeChangeHandler.HandleNodeGone(new NodeGone(record.Process));
        awaitedProcesses.ExpireWait(record.Process, round.Now);
    }

    public void StartWaitingForReturn(NodeGone gone, DateTimeOffset now)
    {
        var until = now + GetGracePeriod(gone.Process);
        awaitedProcesses.Add(gone, until);
        if (ReturnGraces.Find(gone.Process) is { } process)
            graceLog.LogWaitStarted(log, process, until);
    }

    /// <summary>Cancels the wait, because the node has returned.</summary>
    public void CancelWait(Incarnation on) => awaitedProcesses.CancelWait(on);

    /// <summary>Marks attempts as lost if their node did not return in time.</summary>
    public void ExpireWaits(PartitionRound round)
    {
        foreach (var gone in awaitedProcesses.TakeExpiredWaits(round.Now))
            HandleWaitExpired(round, gone);
    }

    private void HandleWaitExpired(PartitionRound round, NodeGone gone)
    {
        if (ReturnGraces.Find(gone.Process) is { } process && round.NodeChangeHandler.HasOpenAttemptsOn(gone.Process))
            graceLog.LogWaitExpired(log, process);
        isEndingWait = true;
        round.NodeChangeHandler.ApplyRuleToJobsOnProcess(gone.Process, d =>
            AttemptResultRules.HandleNodeGone(d, gone.Process, gone.StoppedNoLaterThan, InDoubtPolicy.KeepNoneOpen)
        );
        isEndingWait = false;
        ReturnGraces.RemoveProcess(gone.Process);
    }

    // Returns the start time of an attempt that is lost because the wait for its node is expiring. Returns null in all
    // other cases: a node that returns at once records a more exact reason, and the history could prefer a record with
    // a start time to that one (see Evidence).
    public DateTimeOffset? GetStartTimeOfExpiredAttempt(JobEvent e, Dictionary<AttemptId, DateTimeOffset> started) =>
        isEndingWait && e is JobEvent.AttemptFinished lost && started.TryGetValue(lost.Attempt, out var at) ? at : null;

    /// <summary>How long the attempts of a process stay open once it is gone.</summary>
    private TimeSpan GetGracePeriod(Incarnation on) =>
        ReturnGraces.GetGracePeriod(on) is var grace && grace > inDoubtGracePeriod ? grace : inDoubtGracePeriod;

    public TimeSpan GetLongestGracePeriod(JobState job) =>
        job
            .Open.SelectMany(open => open.Attempts)
            .Select(attempt => GetGracePeriod(attempt.On))
            .Append(inDoubtGracePeriod)
            .Max();

    public InDoubtPolicy GetInDoubtPolicy(Incarnation on) =>
        ReturnGraces.GetGracePeriod(on) > TimeSpan.Zero ? InDoubtPolicy.KeepAllOpen : InDoubtPolicy.KeepUnconfirmedOpen;
}
