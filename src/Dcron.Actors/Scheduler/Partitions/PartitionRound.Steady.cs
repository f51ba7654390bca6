using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler.Partitions;

// What steady jobs do without the rules. False is no refusal: the rules then decide, from where these have left off.
internal sealed partial class PartitionRound
{
    private bool PlanSteadily(JobId id)
    {
        if (context.AwaitsNodes) return false;
        try
        {
            return partition.Quarantine.FaultOf(id) is null && partition.Jobs.MakeSteady(id, context) is { } job && PlanSteadily(id, job);
        }
        catch (Exception e)
        {
            Quarantine(id, e);
            return true;
        }
    }

    private bool PlanSteadily(JobId id, SteadyJob job)
    {
        while (job.Plan(context) is { } planned)
        {
            events.Add(planned);
            Spans?.Note(job.Before, planned);
            Effects.ArmFirst(partition, job.Before, planned);
            partition.Feed.NoteSteady(id);
        }

        if (job.NextDue is not { } next || next <= context.Horizon) return false;
        partition.Waiting.Remove(id);
        partition.Queue.Set(id, next - context.ArmAhead);
        return true;
    }

    private bool TakeSteadily(Incarnation on, Report report)
    {
        var id = report.Attempt;
        if (partition.Jobs.FindSteady(id.Execution.Job) is not { } job) return false;
        switch (report)
        {
            case Report.Started started when job.Has(on, id):
                NoteRuns(started);
                break;
            // What the rules could not plan may wait for this end.
            case Report.Finished x when !partition.Waiting.Contains(id.Execution.Job) && job.Succeed(on, id, x.Result, context) is { } end:
                Commit(end);
                partition.Nodes.Order(on, new Order.Acknowledge(id));
                break;
            // A scheduler that is behind hears the same again, and must not fall further behind by that.
            case Report.Finished { Result.Outcome: Outcome.Succeeded } when job.HasEnded(id.Execution) && !partition.PresumedResults.Has(id):
                partition.Nodes.Order(on, new Order.Acknowledge(id));
                break;
            default: return false;
        }

        partition.Feed.NoteSteady(id.Execution.Job);
        return true;
    }

    private void Commit(in SteadyEnd end)
    {
        var (finished, ended) = end.ToEvents();
        events.Add(finished);
        events.Add(ended);
        Spans?.Note(end);
        updates.Add(Effects.Publish(finished)!);
        Forget(finished);
        partition.Closed.Add(end);
    }
}
