using static Dcron.Actors.Wire.Values;
using Kind = Dcron.Actors.Wire.Proto.JobEvent.KindOneofCase;

namespace Dcron.Actors.Wire;

// The journal events of a job.
internal static partial class WireMapper
{
    public static Proto.JobEvent ToProto(this JobEvent fact)
    {
        var proto = new Proto.JobEvent { Job = fact.Job.Value, At = ToMillis(fact.At) };
        SetEventPayload(proto, fact);
        return proto;
    }

    private static void SetEventPayload(Proto.JobEvent proto, JobEvent fact)
    {
        switch (fact)
        {
            case JobEvent.Put e:
                proto.Put = MapPutEvent(e);
                break;
            case JobEvent.CalendarsChanged:
                proto.CalendarsChanged = new();
                break;
            case JobEvent.Deleted e:
                proto.Deleted = new() { DiscardsOutcomes = e.DiscardsOutcomes };
                break;
            case JobEvent.Paused e:
                proto.Paused = MapPausedEvent(e);
                break;
            case JobEvent.Resumed:
                proto.Resumed = new();
                break;
            case JobEvent.ExecutionPlanned e:
                proto.ExecutionPlanned = MapExecutionPlanned(e);
                break;
            case JobEvent.AttemptPlanned e:
                proto.AttemptPlanned = new() { Execution = e.Execution.ToProto(e.Job), Attempt = ToProto(e.Attempt) };
                break;
            case JobEvent.AttemptMoved e:
                proto.AttemptMoved = new()
                {
                    From = e.OriginalAttempt.ToProto(e.Job),
                    To = e.Replacement is null ? null : ToProto(e.Replacement),
                };
                break;
            case JobEvent.DueTimesSkipped e:
                proto.DueTimesSkipped = MapDueTimesSkipped(e);
                break;
            case JobEvent.AttemptsRevoked e:
                proto.AttemptsRevoked = new()
                {
                    Attempts = { e.Attempts.ToProtoItems(a => a.ToProto(e.Job)) },
                    Reason = e.Reason,
                };
                break;
            case JobEvent.AttemptDisarmed e:
                proto.AttemptDisarmed = new() { Attempt = e.Attempt.ToProto(e.Job) };
                break;
            case JobEvent.RevocationRefused e:
                proto.RevocationRefused = new() { Attempt = e.Attempt.ToProto(e.Job) };
                break;
            case JobEvent.AttemptFinished e:
                proto.AttemptFinished = new() { Attempt = e.Attempt.ToProto(e.Job), Result = e.Result.ToProto() };
                break;
            case JobEvent.ExecutionKilled e:
                proto.ExecutionKilled = new()
                {
                    Execution = e.Execution.ToProto(e.Job),
                    Reason = e.Reason,
                    Node = e.Node,
                };
                break;
            case JobEvent.ExecutionEnded e:
                proto.ExecutionEnded = MapExecutionEnded(e);
                break;
            case JobEvent.ParentEnded e:
                proto.ParentEnded = MapParentEnded(e);
                break;
            case JobEvent.DependentNotified e:
                proto.FollowerTold = new() { Follower = e.Dependent.Value, Number = e.SequenceNumber };
                break;
            case JobEvent.JoinSkipped e:
                proto.JoinSkipped = MapJoinSkipped(e);
                break;
            case JobEvent.MarkedSucceeded e:
                proto.MarkedSucceeded = MapMarkedSucceeded(e);
                break;
            case JobEvent.BackfillBegan e:
                proto.BackfillChanged = new() { Began = e.Backfill.ToProto() };
                break;
            case JobEvent.BackfillCancelled:
                proto.BackfillChanged = new();
                break;
            case JobEvent.NodeFailuresReset reset:
                proto.FailuresResetOnNode = reset.Node;
                break;
            case JobEvent.CountersReset:
                proto.TallyRestarted = new();
                break;
            default:
                throw UnknownKindError("Job event", fact.GetType().Name);
        }
    }

    public static JobEvent ToCore(this Proto.JobEvent fact)
    {
        var job = ToJobId(fact.Job);
        var at = ToInstant(fact.At);
        switch (fact.KindCase)
        {
            case Kind.Put:
                return MapPutEvent(job, at, fact.Put);
            case Kind.CalendarsChanged:
                return new JobEvent.CalendarsChanged(job, at);
            case Kind.Deleted:
                return new JobEvent.Deleted(job, at, fact.Deleted.DiscardsOutcomes);
            case Kind.Paused:
                return MapPausedEvent(job, at, fact.Paused);
            case Kind.Resumed:
                return new JobEvent.Resumed(job, at);
            case Kind.ExecutionPlanned:
                return MapExecutionPlanned(job, at, fact.ExecutionPlanned);
            case Kind.AttemptPlanned:
                var planned = fact.AttemptPlanned;
                return new JobEvent.AttemptPlanned(job, at, planned.Execution.ToCore(job), ToCore(planned.Attempt));
            case Kind.AttemptMoved:
                return MapAttemptMoved(job, at, fact.AttemptMoved);
            case Kind.DueTimesSkipped:
                return MapDueTimesSkipped(job, at, fact.DueTimesSkipped);
            case Kind.AttemptsRevoked:
                var revoked = fact.AttemptsRevoked.Attempts.ToCoreItems(a => a.ToCore(job));
                return new JobEvent.AttemptsRevoked(job, at, revoked, fact.AttemptsRevoked.Reason);
            case Kind.AttemptDisarmed:
                return new JobEvent.AttemptDisarmed(job, at, fact.AttemptDisarmed.Attempt.ToCore(job));
            case Kind.RevocationRefused:
                return new JobEvent.RevocationRefused(job, at, fact.RevocationRefused.Attempt.ToCore(job));
            case Kind.AttemptFinished:
                var finished = fact.AttemptFinished;
                return new JobEvent.AttemptFinished(job, at, finished.Attempt.ToCore(job), finished.Result.ToCore());
            case Kind.ExecutionEnded:
                return MapExecutionEnded(job, at, fact.ExecutionEnded);
            case Kind.ExecutionKilled:
                var killed = fact.ExecutionKilled;
                return new JobEvent.ExecutionKilled(job, at, killed.Execution.ToCore(job), killed.Reason)
                {
                    Node = killed.Node,
                };
            case Kind.ParentEnded:
                return MapParentEnded(fact.ParentEnded, job, at);
            case Kind.FollowerTold:
                var notified = fact.FollowerTold;
                return new JobEvent.DependentNotified(job, at, ToJobId(notified.Follower), notified.Number);
            case Kind.JoinSkipped:
                return MapJoinSkipped(fact.JoinSkipped, job, at);
            case Kind.MarkedSucceeded:
                return MapMarkedSucceeded(job, at, fact.MarkedSucceeded);
            case Kind.BackfillChanged:
                return fact.BackfillChanged.ToCore(job, at);
            case Kind.FailuresResetOnNode:
                return new JobEvent.NodeFailuresReset(job, at, fact.FailuresResetOnNode);
            case Kind.TallyRestarted:
                return new JobEvent.CountersReset(job, at);
            default:
                throw UnknownKindError("Job event", fact.KindCase);
        }
    }

    private static Proto.JobPut MapPutEvent(JobEvent.Put e) =>
        new()
        {
            Definition = e.Definition.ToProto(),
            Revision = e.Revision,
            Restored = e.IsRestoredFromTrash,
            Earlier = { e.EarlierDefinitions.ToProtoItems(ToProto) },
            Record = e.RunStatistics?.ToProto(e.Job),
            Saved = ToProtoWithoutDefinition(e.RestoredState),
        };

    private static JobEvent.Put MapPutEvent(JobId job, DateTimeOffset at, Proto.JobPut e) =>
        new(job, at, e.Definition.ToCore(), e.Revision)
        {
            IsRestoredFromTrash = e.Restored,
            EarlierDefinitions = e.Earlier.ToCoreItems(ToCore),
            RunStatistics = e.Record?.ToCore(job),
            RestoredState = ToCoreWithDefinition(e.Saved, e.Definition),
        };

    private static partial Proto.JobPaused MapPausedEvent(JobEvent.Paused e);

    private static JobEvent.Paused MapPausedEvent(JobId job, DateTimeOffset at, Proto.JobPaused e) =>
        new(job, at, e.Reason)
        {
            By = e.By,
            Until = ToInstant(e.HasUntil, e.Until),
            Rule = e.HasRule ? e.Rule : null,
            ByAdministrator = e.ByAdministrator,
        };

    private static Proto.ExecutionPlanned MapExecutionPlanned(JobEvent.ExecutionPlanned e)
    {
        var proto = new Proto.ExecutionPlanned
        {
            Execution = e.Execution.ToProto(e.Job),
            Trigger = MapEnum(e.Trigger),
            Attempts = { e.Attempts.ToProtoItems(ToProto) },
            Forced = e.IgnoresOverlapPolicy,
            Overrides = e.Overrides.ToProto(),
            By = e.RequestedBy,
        };
        if (e.ReplacedSuffix is { } place)
            proto.InPlaceOf = place;
        return proto;
    }

    private static JobEvent.ExecutionPlanned MapExecutionPlanned(
        JobId job,
        DateTimeOffset at,
        Proto.ExecutionPlanned e
    ) =>
        new(job, at, e.Execution.ToCore(job), MapEnum(e.Trigger), e.Attempts.ToCoreItems(ToCore))
        {
            IgnoresOverlapPolicy = e.Forced,
            Overrides = e.Overrides.ToCore(),
            RequestedBy = e.By,
            ReplacedSuffix = e.HasInPlaceOf ? e.InPlaceOf : null,
        };

    private static JobEvent.AttemptMoved MapAttemptMoved(JobId job, DateTimeOffset at, Proto.AttemptMoved e) =>
        new(job, at, e.From.ToCore(job), e.To is null ? null : ToCore(e.To));

    private static Proto.DueTimesSkipped MapDueTimesSkipped(JobEvent.DueTimesSkipped e) =>
        new()
        {
            After = ToMillis(e.After),
            Through = ToMillis(e.Through),
            Reason = e.Reason,
            Followers = { e.Dependents.ToProtoItems(f => f.Value) },
            Told = { e.NotifiedDueTimes.ToProtoItems(ToDueSeconds) },
            Unintended = e.IsUnintended,
        };

    private static JobEvent.DueTimesSkipped MapDueTimesSkipped(JobId job, DateTimeOffset at, Proto.DueTimesSkipped e) =>
        new(job, at, ToInstant(e.After), ToInstant(e.Through), e.Reason)
        {
            Dependents = e.Followers.ToCoreItems(f => ToJobId(f)),
            NotifiedDueTimes = e.Told.ToCoreItems(ToDueTime),
            IsUnintended = e.Unintended,
        };

    private static Proto.ExecutionEnded MapExecutionEnded(JobEvent.ExecutionEnded e) =>
        new()
        {
            Execution = e.Execution.ToProto(e.Job),
            Outcome = MapEnum(e.Outcome),
            Reason = e.Reason,
            Followers = { e.Dependents.ToProtoItems(f => f.Value) },
            IsOrphan = e.BelongsToDeletedJob,
        };

    private static JobEvent.ExecutionEnded MapExecutionEnded(JobId job, DateTimeOffset at, Proto.ExecutionEnded e) =>
        new(job, at, e.Execution.ToCore(job), MapEnum(e.Outcome), e.Reason)
        {
            Dependents = e.Followers.ToCoreItems(f => ToJobId(f)),
            BelongsToDeletedJob = e.IsOrphan,
        };

    private static Proto.MarkedSucceeded MapMarkedSucceeded(JobEvent.MarkedSucceeded e) =>
        new()
        {
            Execution = e.Execution.ToProto(e.Job),
            InPlaceOf = e.ReplacedSuffix,
            By = e.RequestedBy,
            Reason = e.Reason,
            BackfillId = e.BackfillId,
            Followers = { e.Dependents.ToProtoItems(f => f.Value) },
        };

    private static JobEvent.MarkedSucceeded MapMarkedSucceeded(JobId job, DateTimeOffset at, Proto.MarkedSucceeded e) =>
        new(job, at, e.Execution.ToCore(job), e.InPlaceOf, e.By, e.Reason)
        {
            BackfillId = e.BackfillId,
            Dependents = e.Followers.ToCoreItems(f => ToJobId(f)),
        };

    private static partial Proto.ParentEnded MapParentEnded(JobEvent.ParentEnded e);

    private static partial JobEvent.ParentEnded MapParentEnded(Proto.ParentEnded e, JobId job, DateTimeOffset at);

    [MapProperty(nameof(Proto.JoinSkipped.Due), nameof(Proto.JoinSkipped.Due), Use = nameof(ToUnixSeconds))]
    [MapProperty(nameof(JobEvent.JoinSkipped.Dependents), nameof(Proto.JoinSkipped.Followers))]
    private static partial Proto.JoinSkipped MapJoinSkipped(JobEvent.JoinSkipped e);

    [MapProperty(nameof(Proto.JoinSkipped.Due), nameof(Proto.JoinSkipped.Due), Use = nameof(FromUnixSeconds))]
    [MapProperty(nameof(Proto.JoinSkipped.Followers), nameof(JobEvent.JoinSkipped.Dependents))]
    private static partial JobEvent.JoinSkipped MapJoinSkipped(Proto.JoinSkipped e, JobId job, DateTimeOffset at);

    public static JobEvent ToCore(this Proto.BackfillChanged e, JobId job, DateTimeOffset at) =>
        e.Began is null
            ? new JobEvent.BackfillCancelled(job, at)
            : new JobEvent.BackfillBegan(job, at, e.Began.ToCore());

    public static partial Proto.PlannedAttempt ToProto(this PlannedAttempt model);

    private static PlannedAttempt ToCore(Proto.PlannedAttempt? attempt) =>
        new(RequireNotNull(attempt).Node, ToIncarnation(attempt.On), attempt.Number, ToInstant(attempt.StartAt));
}
