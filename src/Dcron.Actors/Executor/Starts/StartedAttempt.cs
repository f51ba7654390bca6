namespace Dcron.Actors.Executor.Starts;

/// <summary>An attempt as recorded in the start ledger.</summary>
/// <param name="Retention">The job's retention policy, for the history record.</param>
internal readonly record struct StartedAttempt(
    AttemptId Id,
    DateTimeOffset StartedAt,
    Trigger Trigger,
    long JobRevision,
    HistoryPolicy Retention
)
{
    /// <summary>Null if the attempt has no process, or the node crashed before recording it.</summary>
    public ProcessIdentity? Process { get; init; }

    /// <summary>Null if no result was recorded.</summary>
    public AttemptResult? Result { get; init; }

    /// <summary>Converts to an executor ledger entry. The work is not stored, because it is never restarted.</summary>
    public ArmedAttempt ToArmed() =>
        new(Id, StartedAt, Trigger, JobRevision, new NoopWork(), null, JobDefinition.DefaultKillGrace, Retention);

    public static StartedAttempt FromArmed(ArmedAttempt attempt, DateTimeOffset at) =>
        new(attempt.Id, at, attempt.Trigger, attempt.Revision, attempt.History);
}
