namespace Dcron.Actors.Scheduler.Partitions;

// The fast path for steady jobs, which bypasses the rules. A result of false means that the rules continue from the
// current state.
internal sealed partial class PartitionRound
{
    private bool TryPlanFast(JobId id)
    {
        if (context.AwaitsNodes)
            return false;
        try
        {
            return partition.Quarantine.FaultOf(id) is null
                && partition.Jobs.MakeSteady(id, context) is { } job
                && TryPlanFast(id, job);
        }
        catch (Exception e)
        {
            Quarantine(id, e);
            return true;
        }
    }

    private bool TryPlanFast(JobId id, SteadyJob job)
    {
        while (job.Plan(context) is { } planned)
        {
            events.Add(planned);
            Spans?.Add(job.InitialState, planned);
            Effects.ArmFirst(partition, job.InitialState, planned);
            partition.Feed.MarkSteadyChanged(id);
        }

        if (job.NextDue is not { } next || next <= context.Horizon)
            return false;
        partition.Waiting.Remove(id);
        partition.Queue.Set(id, next - context.ArmAhead);
        return true;
    }

    private bool TryHandleReportFast(Incarnation on, Report report)
    {
        var id = report.Attempt;
        if (partition.Jobs.FindSteady(id.Execution.Job) is not { } job)
            return false;
        switch (report)
        {
            case Report.Started started when job.IsAttemptArmedOn(on, id):
                RecordStart(started);
                break;
            // A waiting job may be blocked by this attempt, so the rules must handle its result.
            case Report.Finished x
                when !partition.Waiting.Contains(id.Execution.Job)
                    && job.TryRecordSuccess(on, id, x.Result, context) is { } end:
                Commit(end);
                partition.Nodes.QueueOrder(on, new Order.Acknowledge(id));
                break;
            // A lagging scheduler receives duplicates. Acknowledge them cheaply, so that it does not fall further
            // behind.
            case Report.Finished { Result.Outcome: Outcome.Succeeded }
                when job.HasEnded(id.Execution) && !partition.PresumedResults.Has(id):
                partition.Nodes.QueueOrder(on, new Order.Acknowledge(id));
                break;
            default:
                return false;
        }

        partition.Feed.MarkSteadyChanged(id.Execution.Job);
        return true;
    }

    private void Commit(in SteadyEnd end)
    {
        var (finished, ended) = end.ToEvents();
        events.Add(finished);
        events.Add(ended);
        Spans?.Add(end);
        updates.Add(Effects.ToUpdate(finished)!);
        ClearAttemptTracking(finished);
        partition.Closed.Add(end);
    }
}
