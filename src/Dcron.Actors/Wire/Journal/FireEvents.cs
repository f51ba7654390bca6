using Dcron.Core.Jobs;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire.Journal;

/// <summary>Reuses three Protobuf messages for the three events of a routine run, which saves a dozen allocations per run. A returned message is valid until the next call.</summary>
internal sealed class FireEvents
{
    private Proto.JobEvent? planned;
    private Proto.JobEvent? finished;
    private Proto.JobEvent? ended;

    // The first event of each kind is mapped normally, which sets the fields that the patterns hold constant.
    public Proto.JobEvent ToProto(JobEvent fact) => fact switch
    {
        JobEvent.ExecutionPlanned { Trigger: Trigger.Schedule, Attempts.Length: 1, Forced: false, Overrides: null, By: "", InPlaceOf: null } e
            when IsPlainExecutionOfJob(e, e.Execution) => Fill(planned ??= e.ToProto(), e),
        JobEvent.AttemptFinished { Result: { Outcome: Outcome.Succeeded, Reason: "", ExitCode: null, Usage: null, StartedAt: not null } } e
            when IsPlainExecutionOfJob(e, e.Attempt.Execution) => Fill(finished ??= e.ToProto(), e),
        JobEvent.ExecutionEnded { Outcome: Outcome.Succeeded, Reason: "", Dependents.IsEmpty: true, IsOrphan: false } e
            when IsPlainExecutionOfJob(e, e.Execution) => Fill(ended ??= e.ToProto(), e),
        _ => fact.ToProto(),
    };

    private static bool IsPlainExecutionOfJob(JobEvent e, ExecutionId execution) => execution.Suffix is "" && execution.Job == e.Job;

    private static Proto.JobEvent Fill(Proto.JobEvent proto, JobEvent.ExecutionPlanned e)
    {
        var (to, attempt) = (proto.ExecutionPlanned.Attempts[0], e.Attempts[0]);
        (proto.Job, proto.At, proto.ExecutionPlanned.Execution.Due) = (e.Job.Value, Millis(e.At), ToDueSeconds(e.Execution.Due));
        (to.Node, to.On, to.Number, to.StartAt) = (attempt.Node, attempt.On.Value, attempt.Number, Millis(attempt.StartAt));
        return proto;
    }

    private static Proto.JobEvent Fill(Proto.JobEvent proto, JobEvent.AttemptFinished e)
    {
        var (id, result) = (proto.AttemptFinished.Attempt, proto.AttemptFinished.Result);
        (proto.Job, proto.At) = (e.Job.Value, Millis(e.At));
        (id.Due, id.Node, id.Number) = (ToDueSeconds(e.Attempt.Execution.Due), e.Attempt.Node, e.Attempt.Number);
        (result.StartedAt, result.FinishedAt) = (Millis(e.Result.StartedAt!.Value), Millis(e.Result.FinishedAt));
        return proto;
    }

    private static Proto.JobEvent Fill(Proto.JobEvent proto, JobEvent.ExecutionEnded e)
    {
        (proto.Job, proto.At, proto.ExecutionEnded.Execution.Due) = (e.Job.Value, Millis(e.At), ToDueSeconds(e.Execution.Due));
        return proto;
    }
}
