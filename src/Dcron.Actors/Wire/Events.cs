using Riok.Mapperly.Abstractions;
using static Dcron.Actors.Wire.Values;
using Kind = Dcron.Actors.Wire.Proto.JobEvent.KindOneofCase;

namespace Dcron.Actors.Wire;

// The journal events of a job.
internal static partial class WireMapper
{
    public static Proto.JobEvent ToProto(this JobEvent fact)
    {
        var proto = new Proto.JobEvent { Job = fact.Job.Value, At = Millis(fact.At) };
        Fill(proto, fact);
        return proto;
    }

    private static void Fill(Proto.JobEvent proto, JobEvent fact)
    {
        switch (fact)
        {
            case JobEvent.Put e:
                proto.Put = Put(e);
                break;
            case JobEvent.CalendarsChanged:
                proto.CalendarsChanged = new();
                break;
            case JobEvent.Deleted:
                proto.Deleted = new();
                break;
            case JobEvent.Paused e:
                proto.Paused = Paused(e);
                break;
            case JobEvent.Resumed:
                proto.Resumed = new();
                break;
            case JobEvent.ExecutionPlanned e:
                proto.ExecutionPlanned = Planned(e);
                break;
            case JobEvent.AttemptPlanned e:
                proto.AttemptPlanned = new() { Execution = e.Execution.ToProto(e.Job), Attempt = ToProto(e.Attempt) };
                break;
            case JobEvent.AttemptMoved e:
                proto.AttemptMoved = new() { From = e.From.ToProto(e.Job), To = e.To is null ? null : ToProto(e.To) };
                break;
            case JobEvent.DueTimesSkipped e:
                proto.DueTimesSkipped = Skipped(e);
                break;
            case JobEvent.AttemptsRevoked e:
                proto.AttemptsRevoked = new()
                {
                    Attempts = { e.Attempts.Write(a => a.ToProto(e.Job)) },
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
                proto.ExecutionKilled = new() { Execution = e.Execution.ToProto(e.Job), Reason = e.Reason };
                break;
            case JobEvent.ExecutionEnded e:
                proto.ExecutionEnded = Ended(e);
                break;
            case JobEvent.ParentEnded e:
                proto.ParentEnded = ParentEnded(e);
                break;
            case JobEvent.DependentNotified e:
                proto.FollowerTold = new() { Follower = e.Dependent.Value, Number = e.Number };
                break;
            case JobEvent.JoinSkipped e:
                proto.JoinSkipped = JoinSkipped(e);
                break;
            case JobEvent.MarkedSucceeded e:
                proto.MarkedSucceeded = Marked(e);
                break;
            case JobEvent.BackfillBegan e:
                proto.BackfillChanged = new() { Began = e.Backfill.ToProto() };
                break;
            case JobEvent.BackfillCancelled:
                proto.BackfillChanged = new();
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
        var at = Instant(fact.At);
        switch (fact.KindCase)
        {
            case Kind.Put:
                return Put(job, at, fact.Put);
            case Kind.CalendarsChanged:
                return new JobEvent.CalendarsChanged(job, at);
            case Kind.Deleted:
                return new JobEvent.Deleted(job, at);
            case Kind.Paused:
                return Paused(job, at, fact.Paused);
            case Kind.Resumed:
                return new JobEvent.Resumed(job, at);
            case Kind.ExecutionPlanned:
                return Planned(job, at, fact.ExecutionPlanned);
            case Kind.AttemptPlanned:
                return new JobEvent.AttemptPlanned(
                    job,
                    at,
                    fact.AttemptPlanned.Execution.ToCore(job),
                    ToCore(fact.AttemptPlanned.Attempt)
                );
            case Kind.AttemptMoved:
                return Moved(job, at, fact.AttemptMoved);
            case Kind.DueTimesSkipped:
                return Skipped(job, at, fact.DueTimesSkipped);
            case Kind.AttemptsRevoked:
                return new JobEvent.AttemptsRevoked(
                    job,
                    at,
                    fact.AttemptsRevoked.Attempts.Read(a => a.ToCore(job)),
                    fact.AttemptsRevoked.Reason
                );
            case Kind.AttemptDisarmed:
                return new JobEvent.AttemptDisarmed(job, at, fact.AttemptDisarmed.Attempt.ToCore(job));
            case Kind.RevocationRefused:
                return new JobEvent.RevocationRefused(job, at, fact.RevocationRefused.Attempt.ToCore(job));
            case Kind.AttemptFinished:
                return new JobEvent.AttemptFinished(
                    job,
                    at,
                    fact.AttemptFinished.Attempt.ToCore(job),
                    fact.AttemptFinished.Result.ToCore()
                );
            case Kind.ExecutionEnded:
                return Ended(job, at, fact.ExecutionEnded);
            case Kind.ExecutionKilled:
                return new JobEvent.ExecutionKilled(
                    job,
                    at,
                    fact.ExecutionKilled.Execution.ToCore(job),
                    fact.ExecutionKilled.Reason
                );
            case Kind.ParentEnded:
                return ParentEnded(fact.ParentEnded, job, at);
            case Kind.FollowerTold:
                return new JobEvent.DependentNotified(
                    job,
                    at,
                    ToJobId(fact.FollowerTold.Follower),
                    fact.FollowerTold.Number
                );
            case Kind.JoinSkipped:
                return JoinSkipped(fact.JoinSkipped, job, at);
            case Kind.MarkedSucceeded:
                return Marked(job, at, fact.MarkedSucceeded);
            case Kind.BackfillChanged:
                return fact.BackfillChanged.ToCore(job, at);
            case Kind.TallyRestarted:
                return new JobEvent.CountersReset(job, at);
            default:
                throw UnknownKindError("Job event", fact.KindCase);
        }
    }

    private static Proto.JobPut Put(JobEvent.Put e) =>
        new()
        {
            Definition = e.Definition.ToProto(),
            Revision = e.Revision,
            Restored = e.Restored,
            Earlier = { e.Earlier.Write(ToProto) },
            Record = e.Record?.ToProto(e.Job),
            Saved = ToSavedProto(e.Saved),
        };

    private static JobEvent.Put Put(JobId job, DateTimeOffset at, Proto.JobPut e) =>
        new(job, at, e.Definition.ToCore(), e.Revision)
        {
            Restored = e.Restored,
            Earlier = e.Earlier.Read(ToCore),
            Record = e.Record?.ToCore(job),
            Saved = FromSavedProto(e.Saved, e.Definition),
        };

    private static partial Proto.JobPaused Paused(JobEvent.Paused e);

    private static JobEvent.Paused Paused(JobId job, DateTimeOffset at, Proto.JobPaused e) =>
        new(job, at, e.Reason)
        {
            By = e.By,
            Until = Instant(e.HasUntil, e.Until),
            Rule = e.HasRule ? e.Rule : null,
            ByAdministrator = e.ByAdministrator,
        };

    private static Proto.ExecutionPlanned Planned(JobEvent.ExecutionPlanned e)
    {
        var proto = new Proto.ExecutionPlanned
        {
            Execution = e.Execution.ToProto(e.Job),
            Trigger = MapEnum(e.Trigger),
            Attempts = { e.Attempts.Write(ToProto) },
            Forced = e.Forced,
            Overrides = e.Overrides.ToProto(),
            By = e.By,
        };
        if (e.InPlaceOf is { } place)
            proto.InPlaceOf = place;
        return proto;
    }

    private static JobEvent.ExecutionPlanned Planned(JobId job, DateTimeOffset at, Proto.ExecutionPlanned e) =>
        new(job, at, e.Execution.ToCore(job), MapEnum(e.Trigger), e.Attempts.Read(ToCore))
        {
            Forced = e.Forced,
            Overrides = e.Overrides.ToCore(),
            By = e.By,
            InPlaceOf = e.HasInPlaceOf ? e.InPlaceOf : null,
        };

    private static JobEvent.AttemptMoved Moved(JobId job, DateTimeOffset at, Proto.AttemptMoved e) =>
        new(job, at, e.From.ToCore(job), e.To is null ? null : ToCore(e.To));

    private static Proto.DueTimesSkipped Skipped(JobEvent.DueTimesSkipped e) =>
        new()
        {
            After = Millis(e.After),
            Through = Millis(e.Through),
            Reason = e.Reason,
            Followers = { e.Dependents.Write(f => f.Value) },
            Told = { e.NotifiedDueTimes.Write(ToDueSeconds) },
            Unintended = e.Unintended,
        };

    private static JobEvent.DueTimesSkipped Skipped(JobId job, DateTimeOffset at, Proto.DueTimesSkipped e) =>
        new(job, at, Instant(e.After), Instant(e.Through), e.Reason)
        {
            Dependents = e.Followers.Read(f => ToJobId(f)),
            NotifiedDueTimes = e.Told.Read(ToDueTime),
            Unintended = e.Unintended,
        };

    private static Proto.ExecutionEnded Ended(JobEvent.ExecutionEnded e) =>
        new()
        {
            Execution = e.Execution.ToProto(e.Job),
            Outcome = MapEnum(e.Outcome),
            Reason = e.Reason,
            Followers = { e.Dependents.Write(f => f.Value) },
            IsOrphan = e.IsOrphan,
        };

    private static JobEvent.ExecutionEnded Ended(JobId job, DateTimeOffset at, Proto.ExecutionEnded e) =>
        new(job, at, e.Execution.ToCore(job), MapEnum(e.Outcome), e.Reason)
        {
            Dependents = e.Followers.Read(f => ToJobId(f)),
            IsOrphan = e.IsOrphan,
        };

    private static Proto.MarkedSucceeded Marked(JobEvent.MarkedSucceeded e) =>
        new()
        {
            Execution = e.Execution.ToProto(e.Job),
            InPlaceOf = e.InPlaceOf,
            By = e.By,
            Reason = e.Reason,
            BackfillId = e.BackfillId,
            Followers = { e.Dependents.Write(f => f.Value) },
        };

    private static JobEvent.MarkedSucceeded Marked(JobId job, DateTimeOffset at, Proto.MarkedSucceeded e) =>
        new(job, at, e.Execution.ToCore(job), e.InPlaceOf, e.By, e.Reason)
        {
            BackfillId = e.BackfillId,
            Dependents = e.Followers.Read(f => ToJobId(f)),
        };

    private static partial Proto.ParentEnded ParentEnded(JobEvent.ParentEnded e);

    private static partial JobEvent.ParentEnded ParentEnded(Proto.ParentEnded e, JobId job, DateTimeOffset at);

    [MapProperty(nameof(Proto.JoinSkipped.Due), nameof(Proto.JoinSkipped.Due), Use = nameof(Seconds))]
    [MapProperty(nameof(JobEvent.JoinSkipped.Dependents), nameof(Proto.JoinSkipped.Followers))]
    private static partial Proto.JoinSkipped JoinSkipped(JobEvent.JoinSkipped e);

    [MapProperty(nameof(Proto.JoinSkipped.Due), nameof(Proto.JoinSkipped.Due), Use = nameof(FromSeconds))]
    [MapProperty(nameof(Proto.JoinSkipped.Followers), nameof(JobEvent.JoinSkipped.Dependents))]
    private static partial JobEvent.JoinSkipped JoinSkipped(Proto.JoinSkipped e, JobId job, DateTimeOffset at);

    public static JobEvent ToCore(this Proto.BackfillChanged e, JobId job, DateTimeOffset at) =>
        e.Began is null
            ? new JobEvent.BackfillCancelled(job, at)
            : new JobEvent.BackfillBegan(job, at, e.Began.ToCore());

    public static partial Proto.PlannedAttempt ToProto(this PlannedAttempt model);

    private static PlannedAttempt ToCore(Proto.PlannedAttempt? attempt) =>
        new(Require(attempt).Node, ToIncarnation(attempt.On), attempt.Number, Instant(attempt.StartAt));
}
