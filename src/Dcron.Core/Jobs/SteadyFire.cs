using Dcron.Core.Executions;
using Dcron.Core.Nodes;

namespace Dcron.Core.Jobs;

/// <summary>A single-attempt execution of a <see cref="SteadyJob"/>. Times are ticks, to keep it at 40 bytes, because a
/// million may be armed.</summary>
public readonly record struct SteadyFire(
    string Node,
    Incarnation ExecutorProcess,
    long DueTicks,
    long StartAtTicks,
    long PlannedAtTicks
)
{
    internal static SteadyFire FromAttempt(OpenAttempt attempt)
    {
        var due = attempt.Id.Execution.Due;
        var plannedAt = attempt.PlannedAt!.Value;
        return new(attempt.Id.Node, attempt.On, due.UtcTicks, attempt.StartAt.UtcTicks, plannedAt.UtcTicks);
    }

    internal bool Matches(Incarnation on, AttemptId id) =>
        DueTicks == id.Execution.Due.UtcTicks
        && ExecutorProcess == on
        && Node == id.Node
        && id is { Number: 1, Execution.Suffix: "" };

    internal AttemptId GetAttemptId(JobId job) => new(ExecutionId.Scheduled(job, FromTicks(DueTicks)), Node, 1);

    internal OpenExecution ToExecution(JobId job, long revision, AttemptResult? result)
    {
        var id = GetAttemptId(job);
        var phase = result is null ? AttemptPhase.Armed : AttemptPhase.Ended;
        var attempt = new OpenAttempt(id, ExecutorProcess, FromTicks(StartAtTicks), phase, result)
        {
            PlannedAt = FromTicks(PlannedAtTicks),
        };
        return new(id.Execution, Trigger.Schedule, revision, [attempt]);
    }

    private static DateTimeOffset FromTicks(long ticks) => new(ticks, TimeSpan.Zero);
}

/// <summary>A successful execution of a <see cref="SteadyJob"/>.</summary>
public readonly record struct SteadyEnd(
    JobId Job,
    long Revision,
    SteadyFire ArmedAttempt,
    AttemptResult Result,
    DateTimeOffset EndedAt
)
{
    public AttemptId Attempt => ArmedAttempt.GetAttemptId(Job);

    /// <summary>The journal events for this result, in write order.</summary>
    public (JobEvent.AttemptFinished Finished, JobEvent.ExecutionEnded Ended) ToEvents()
    {
        var attempt = Attempt;
        return (new(Job, EndedAt, attempt, Result), new(Job, EndedAt, attempt.Execution, Outcome.Succeeded, ""));
    }

    public OpenExecution ToExecution() => ArmedAttempt.ToExecution(Job, Revision, Result);
}
