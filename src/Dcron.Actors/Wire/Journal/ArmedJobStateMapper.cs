using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire.Journal;

/// <summary>Maps a snapshot's jobs, reusing Protobuf objects for armed executions as <see cref="RoutineEventMapper"/>
/// does for events. A job may have fifteen armed executions.</summary>
internal sealed class ArmedJobStateMapper
{
    private readonly List<Proto.OpenExecution> reusedExecutionProtos = [];

    public Proto.JobState ToProto(JobState job)
    {
        if (job.Open.Length < 2 || !job.Open.All(IsRoutineArmedExecution))
            return job.ToProto();
        if (reusedExecutionProtos.Count < job.Open.Length)
            reusedExecutionProtos.AddRange(job.ToProto().Open);

        var proto = (job with { Open = [] }).ToProto();
        proto.Open.Capacity = job.Open.Length;
        for (var i = 0; i < job.Open.Length; i++)
            proto.Open.Add(FillProto(reusedExecutionProtos[i], job.Open[i]));
        return proto;
    }

    private static bool IsRoutineArmedExecution(OpenExecution open) =>
        open
            is {
                    Id.Suffix: "",
                    Trigger: Trigger.Schedule,
                    Withdrawn: false,
                    Forced: false,
                    Overrides: null,
                    By: "",
                    InPlaceOf: null,
                    KillReason: null,
                    KillReasonsByNode: null
                }
                and { Attempts: [{ Phase: AttemptPhase.Armed, Id.Number: 1, PlannedAt: not null, Result: null }] };

    private static Proto.OpenExecution FillProto(Proto.OpenExecution proto, OpenExecution open)
    {
        var to = proto.Attempts[0];
        var attempt = open.Attempts[0];
        var due = ToDueSeconds(open.Due);
        proto.Id.Due = due;
        proto.Revision = open.Revision;
        to.Id.Due = due;
        to.Id.Node = attempt.Id.Node;
        to.On = attempt.On.Value;
        to.StartAt = ToMillis(attempt.StartAt);
        to.PlannedAt = ToMillis(attempt.PlannedAt!.Value);
        return proto;
    }
}
