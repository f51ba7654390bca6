using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire.Journal;

/// <summary>Reuses three Protobuf messages for the three events of a routine run, which saves a dozen allocations per
/// run. A returned message is valid until the next call.</summary>
internal sealed class RoutineEventMapper
{
    private Proto.JobEvent? reusedPlannedEvent;
    private Proto.JobEvent? reusedFinishedEvent;
    private Proto.JobEvent? reusedEndedEvent;

    // The first event of each kind is mapped in full. Later ones overwrite only the fields that can differ under these
    // patterns.
    public Proto.JobEvent ToProto(JobEvent fact) =>
        fact switch
        {
            JobEvent.ExecutionPlanned
            {
                Trigger: Trigger.Schedule,
                Attempts.Length: 1,
                IgnoresOverlapPolicy: false,
                Overrides: null,
                RequestedBy: "",
                ReplacedSuffix: null
            } e when IsSameJobWithoutSuffix(e, e.Execution) => FillProto(reusedPlannedEvent ??= e.ToProto(), e),
            JobEvent.AttemptFinished
            {
                Result: { Outcome: Outcome.Succeeded, Reason: "", Usage: null, StartedAt: not null }
            } e when IsSameJobWithoutSuffix(e, e.Attempt.Execution) => FillProto(
                reusedFinishedEvent ??= e.ToProto(),
                e
            ),
            JobEvent.ExecutionEnded
            {
                Outcome: Outcome.Succeeded,
                Reason: "",
                Dependents.IsEmpty: true,
                BelongsToDeletedJob: false
            } e when IsSameJobWithoutSuffix(e, e.Execution) => FillProto(reusedEndedEvent ??= e.ToProto(), e),
            _ => fact.ToProto(),
        };

    private static bool IsSameJobWithoutSuffix(JobEvent e, ExecutionId execution) =>
        execution.Suffix is "" && execution.Job == e.Job;

    private static Proto.JobEvent FillProto(Proto.JobEvent proto, JobEvent.ExecutionPlanned e)
    {
        var to = proto.ExecutionPlanned.Attempts[0];
        var attempt = e.Attempts[0];
        proto.Job = e.Job.Value;
        proto.At = ToMillis(e.At);
        proto.ExecutionPlanned.Execution.Due = ToDueSeconds(e.Execution.Due);
        to.Node = attempt.Node;
        to.On = attempt.On.Value;
        to.Number = attempt.Number;
        to.StartAt = ToMillis(attempt.StartAt);
        return proto;
    }

    private static Proto.JobEvent FillProto(Proto.JobEvent proto, JobEvent.AttemptFinished e)
    {
        var id = proto.AttemptFinished.Attempt;
        var result = proto.AttemptFinished.Result;
        proto.Job = e.Job.Value;
        proto.At = ToMillis(e.At);
        id.Due = ToDueSeconds(e.Attempt.Execution.Due);
        id.Node = e.Attempt.Node;
        id.Number = e.Attempt.Number;
        if (e.Result.ExitCode is { } code)
            result.ExitCode = code;
        else
            result.ClearExitCode();
        result.StartedAt = ToMillis(e.Result.StartedAt!.Value);
        result.FinishedAt = ToMillis(e.Result.FinishedAt);
        return proto;
    }

    private static Proto.JobEvent FillProto(Proto.JobEvent proto, JobEvent.ExecutionEnded e)
    {
        proto.Job = e.Job.Value;
        proto.At = ToMillis(e.At);
        proto.ExecutionEnded.Execution.Due = ToDueSeconds(e.Execution.Due);
        return proto;
    }
}
