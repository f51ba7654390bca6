using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler.Partitions;

// Adoption: how long to await attempts whose commands outlive their process, and which adopted commands to stop.
internal sealed partial class PartitionRound
{
    private bool isEndingWait;

    /// <param name="there">The jobs with open attempts on the process or on its predecessors.</param>
    private void NoteReturnGrace(NodeReady ready, List<JobState> there)
    {
        var self = ready.Node.Incarnation;
        // The ledger of a dead process may arrive after that of its successor.
        if (partition.Nodes.IsAnsweredFor(self)) return;
        partition.ReturnGraces.Note(self, ready.Node, ready.ReturnGrace, hasWork: there.Exists(job => JobTable.IsOn(job, self)));
        foreach (var predecessor in ready.Predecessors)
        {
            if (there.Exists(job => JobTable.IsOn(job, predecessor))) partition.ReturnGraces.Note(predecessor, ready.Node, ready.ReturnGrace, hasWork: true);
            else partition.ReturnGraces.Forget(predecessor);
        }
    }

    // Stops adopted commands without an open attempt: their result would be ignored, and the job's next run may have started.
    private void CutOffUnwanted(NodeReady ready)
    {
        foreach (var entry in ready.Entries.Where(e => e is { Adopted: true, Phase: LedgerPhase.Running }))
        {
            var isWanted = FindOpen(entry.Id) is { Phase: AttemptPhase.Armed or AttemptPhase.Revoking } attempt
                && MaySpeakOf(ready.Node.Incarnation, attempt, null);
            if (!isWanted) partition.Nodes.Order(ready.Node.Incarnation, new Order.CutOff(entry.Id));
        }
    }

    // An operator declared that these nodes will not return. Skip eligible ones: they have returned, or will adopt their commands after a restart.
    private void Take(DownNodes down)
    {
        foreach (var record in partition.ReturnGraces.OfNodes(down.Nodes))
        {
            if (partition.Nodes.IsEligible(record.Supervisor)) continue;
            if (partition.UncertainNodes.IsAbout(record.Process)) partition.Options.ReturnGraceLog.Downed(partition.Log, record);
            partition.ReturnGraces.Withdraw(record);
            // After the withdrawal, the successor's departure would no longer settle this process, so settle it now.
            if (record.Supervisor != record.Process) Take(new NodeGone(record.Process));
            partition.UncertainNodes.Expire(record.Process, now);
        }
    }

    private void StartWaiting(NodeGone gone)
    {
        var until = now + WaitFor(gone.On);
        partition.UncertainNodes.Add(gone, until);
        if (partition.ReturnGraces.Find(gone.On) is { } process) partition.Options.ReturnGraceLog.Began(partition.Log, process, until);
    }

    private void StopWaiting(NodeGone gone)
    {
        if (partition.ReturnGraces.Find(gone.On) is { } process && HasOpenOn(gone.On)) partition.Options.ReturnGraceLog.Expired(partition.Log, process);
        isEndingWait = true;
        ForJobsOn(gone.On, d => Results.NodeGone(d, gone.On, gone.StoppedBy, Doubt.Expired));
        isEndingWait = false;
        partition.ReturnGraces.Forget(gone.On);
    }

    // Only after a wait: a node that is back at once records a more exact reason, which a record with a start time could replace (see Evidence).
    private DateTimeOffset? StartOfAwaited(JobEvent e) =>
        isEndingWait && e is JobEvent.AttemptFinished lost && partition.Started.TryGetValue(lost.Attempt, out var at) ? at : null;

    /// <summary>How long the attempts of a process stay open once it is gone.</summary>
    private TimeSpan WaitFor(Incarnation on) =>
        partition.ReturnGraces.Of(on) is var grace && grace > partition.Settings.DoubtGrace ? grace : partition.Settings.DoubtGrace;

    private TimeSpan LongestWait(JobState job) =>
        job.Open.SelectMany(open => open.Attempts).Select(attempt => WaitFor(attempt.On)).Append(partition.Settings.DoubtGrace).Max();

    private Doubt DoubtAbout(Incarnation on) => partition.ReturnGraces.Of(on) > TimeSpan.Zero ? Doubt.AwaitsAll : Doubt.AwaitsUnconfirmed;
}
