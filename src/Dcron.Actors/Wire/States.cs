using Dcron.Actors.Protocol;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Google.Protobuf;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

/// <summary>What the journal and the snapshots of the scheduler hold.</summary>
internal static class States
{
    public static Proto.PartitionEvents ToProto(this PartitionEvents entry) => new()
    {
        Events = { entry.Events.Write(Events.ToProto) },
        Roster = { entry.Roster.Write(Rosters.ToProto) },
        OwesEnds = entry.OwesEnds,
        EndsTold = { entry.EndsTold.Select(id => id.ToProto()) },
    };

    public static PartitionEvents ToCore(this Proto.PartitionEvents entry) => new(entry.Events.Read(Events.ToCore))
    {
        Roster = entry.Roster.Read(Rosters.ToCore),
        OwesEnds = entry.OwesEnds,
        EndsTold = [.. entry.EndsTold.Select(id => id.ToCore())],
    };

    private static Proto.OwedEnd ToProto(this OwedEnd end) => new() { Id = end.Id.ToProto(), Outcome = Word(end.Outcome), At = Millis(end.At) };

    private static OwedEnd ToCore(this Proto.OwedEnd end) => new(end.Id.ToCore(), Word(end.Outcome), Instant(end.At));

    public static Proto.PartitionSnapshot ToProto(this PartitionSnapshot snapshot) => new()
    {
        Jobs = { snapshot.Jobs.Write(ToProto) },
        UnrecordedAttempts = { snapshot.UnrecordedAttempts.Write(Records.ToProto) },
        UnrecordedSkips = { snapshot.UnrecordedSkips.Write(Records.ToProto) },
        Calendars = snapshot.Calendars?.ToProto(),
        PauseRules = snapshot.PauseRules.Version == 0 ? null : snapshot.PauseRules.ToProto(),
        Roster = snapshot.Roster.ToProto(),
        Ended = { snapshot.Ended.Write(e => new Proto.EndedExecution { Execution = ToProto(e.Execution, default), At = Millis(e.At) }) },
        Deleted = { snapshot.Deleted.Write(ToProto) },
        Term = snapshot.Term,
        OwedEnds = { snapshot.OwedEnds.Select(end => end.ToProto()) },
    };

    public static PartitionSnapshot ToCore(this Proto.PartitionSnapshot snapshot) =>
        new(snapshot.Jobs.Read(ToCore), snapshot.UnrecordedAttempts.Read(Records.ToCore), snapshot.UnrecordedSkips.Read(Records.ToCore))
        {
            Calendars = snapshot.Calendars?.ToCore(),
            PauseRules = snapshot.PauseRules?.ToCore() ?? PauseRules.None,
            Roster = snapshot.Roster.ToCore(),
            Ended = snapshot.Ended.Read(ended => new EndedExecution(ToCore(ended.Execution, default), Instant(ended.At))),
            Deleted = snapshot.Deleted.Read(ToCore),
            Term = snapshot.Term,
            OwedEnds = [.. snapshot.OwedEnds.Select(end => end.ToCore())],
        };

    public static Proto.TermEntered ToProto(this TermEntered entered) => new() { Term = entered.Term };

    public static TermEntered ToCore(this Proto.TermEntered entered) => new(entered.Term);

    public static Proto.TermBegan ToProto(this TermBegan began) => new()
    {
        Term = began.Term,
        Node = began.Node,
        At = Millis(began.At),
        Rollback = began.Rollback is { } rollback ? new() { At = Millis(rollback.At), Through = Millis(rollback.Through) } : null,
    };

    public static TermBegan ToCore(this Proto.TermBegan began) => new(began.Term, began.Node, Instant(began.At))
    {
        Rollback = began.Rollback is { } rollback ? new StoreRollback(Instant(rollback.At), Instant(rollback.Through)) : null,
    };

    public static Proto.ClusterCreated ToProto(this ClusterCreated created) => new() { Partitions = created.Partitions, At = Millis(created.At) };

    public static ClusterCreated ToCore(this Proto.ClusterCreated created) => new(created.Partitions, Instant(created.At));

    public static Proto.KeeperSnapshot ToProto(this ClusterStateSnapshot snapshot)
    {
        var type = WireTable.ByType[snapshot.State.GetType()];
        return new() { Term = snapshot.Term, Manifest = type.Manifest, State = ByteString.CopyFrom(type.Write(snapshot.State)) };
    }

    public static ClusterStateSnapshot ToCore(this Proto.KeeperSnapshot snapshot) => new(
        snapshot.Term,
        WireTable.ByManifest.TryGetValue(snapshot.Manifest, out var type) ? type.Read(snapshot.State.ToByteArray()) : throw Unknown("Kept state", snapshot.Manifest));

    public static Proto.SchedulerSnapshot ToProto(this SchedulerSnapshot snapshot) =>
        new()
        {
            Partitions = snapshot.Partitions,
            Term = snapshot.Term,
            Node = snapshot.Node,
            At = Millis(snapshot.At),
            Follows = snapshot.Follows is { } follows ? new Proto.Follows { Jobs = { follows.Write(ToProto) } } : null,
            Terms = { snapshot.Terms.Write(ToProto) },
            Drains = snapshot.Drains == Drains.None ? null : snapshot.Drains.ToProto(),
        };

    public static SchedulerSnapshot ToCore(this Proto.SchedulerSnapshot snapshot) =>
        new(snapshot.Partitions, snapshot.Term, snapshot.Node, Instant(snapshot.At)) { Follows = snapshot.Follows?.Jobs.Read(ToCore), Terms = snapshot.Terms.Read(ToCore), Drains = snapshot.Drains?.ToCore() ?? Drains.None };

    public static Proto.ParentsNoted ToProto(this ParentsNoted noted) => new() { Job = noted.Job.Value, Parents = { noted.Parents.Select(p => p.Value) } };

    public static ParentsNoted ToCore(this Proto.ParentsNoted noted) => new(Job(noted.Job), noted.Parents.Read(p => Job(p)));

    public static Proto.JobState ToProto(this JobState state)
    {
        var job = state.Name;
        var proto = new Proto.JobState
        {
            Definition = state.Definition.ToProto(),
            Revision = state.Revision,
            CreatedAt = Millis(state.CreatedAt),
            UpdatedAt = Millis(state.UpdatedAt),
            Pause = state.Pause?.ToProto(),
            Deleted = state.Deleted,
            CursorAt = Millis(state.Cursor),
            Open = { state.Open.Write(e => ToProto(e, job)) },
            Last = { state.Last.Write(o => o.ToProto(job)) },
            Tally = state.Counters.ToProto(),
            RecentRuns = { state.RecentRuns.Write(r => Runs.ToProto(r, job)) },
            LastNode = state.LastNode,
            Rate = state.Rate == JobRate.None ? null : new Proto.JobRate { SinceAt = Millis(state.Rate.Since), Count = state.Rate.Count },
            Following = state.FollowerInbox.ToProto(),
            Telling = state.ParentOutbox.ToProto(),
            Backfill = state.Backfill?.ToProto(),
            Ended = state.Recent.Packed,
            Earlier = { state.EarlierDefinitions.Write(ToProto) },
        };
        proto.EndedAheadAt.AddRange(state.EndedAhead.Select(Millis));
        if (state.StartedThrough != DateTimeOffset.MinValue) proto.StartedThroughAt = Millis(state.StartedThrough);
        return proto;
    }

    public static JobState ToCore(this Proto.JobState state)
    {
        var definition = state.Definition.ToCore();
        var job = definition.Name;
        return new JobState
        {
            Definition = definition,
            Revision = state.Revision,
            CreatedAt = Instant(state.CreatedAt),
            UpdatedAt = Instant(state.UpdatedAt),
            Pause = state.Pause?.ToCore(),
            Deleted = state.Deleted,
            Cursor = Instant(state.CursorAt),
            StartedThrough = state.HasStartedThroughAt ? Instant(state.StartedThroughAt) : DateTimeOffset.MinValue,
            EndedAhead = state.EndedAheadAt.Read(Instant),
            Open = state.Open.Read(e => ToCore(e, job)),
            Last = state.Last.Read(o => o.ToCore(job)),
            Counters = state.Tally.ToCore(),
            RecentRuns = state.RecentRuns.Read(r => Runs.ToCore(r, job)),
            LastNode = state.LastNode,
            Rate = state.Rate is { } rate ? new JobRate(Instant(rate.SinceAt), rate.Count) : JobRate.None,
            FollowerInbox = state.Following.ToCore(),
            ParentOutbox = state.Telling.ToCore(),
            Backfill = state.Backfill?.ToCore(),
            Recent = new RecentOutcomes(state.Ended),
            EarlierDefinitions = state.Earlier.Read(ToCore),
        };
    }

    public static Proto.EarlierDefinition ToProto(this EarlierDefinition earlier) =>
        new() { Revision = earlier.Revision, UntilAt = Millis(earlier.Until), Document = Google.Protobuf.ByteString.CopyFrom(earlier.Document.AsSpan()) };

    public static EarlierDefinition ToCore(this Proto.EarlierDefinition earlier) => new(earlier.Revision, Instant(earlier.UntilAt), [.. earlier.Document.Span]);

    public static Proto.DeletedJob ToProto(this DeletedJob job)
    {
        var proto = new Proto.DeletedJob
        {
            Job = job.Name.Value,
            At = Millis(job.At),
            Pause = job.Pause?.ToProto(),
            Definitions = { job.Definitions.Write(ToProto) },
            Record = job.Record?.ToProto(job.Name),
            Predecessors = { job.Predecessors.Write(one => one.ToProto()) },
        };
        if (job.KeptFor is { } kept) proto.KeptMillis = (long)kept.TotalMilliseconds;
        return proto;
    }

    public static DeletedJob ToCore(this Proto.DeletedJob job) => new(Job(job.Job), Instant(job.At), job.Pause?.ToCore(), job.Definitions.Read(ToCore))
    {
        Record = job.Record?.ToCore(Job(job.Job)),
        Predecessors = job.Predecessors.Read(one => one.ToCore()),
        KeptFor = job.HasKeptMillis ? TimeSpan.FromMilliseconds(job.KeptMillis) : null,
    };

    public static Proto.TrackRecord ToProto(this TrackRecord record, JobId job) =>
        new() { Tally = record.Counters.ToProto(), Last = { record.Last.Write(o => o.ToProto(job)) }, Ended = record.Recent.Packed };

    public static TrackRecord ToCore(this Proto.TrackRecord record, JobId job) =>
        new(record.Tally.ToCore(), record.Last.Read(o => o.ToCore(job)), new RecentOutcomes(record.Ended));

    // Nothing counted is left out: most of a hundred thousand jobs may never have run.
    public static Proto.Tally? ToProto(this Counters counters)
    {
        if (counters == Counters.None) return null;
        var proto = new Proto.Tally { Succeeded = counters.Succeeded, Failed = counters.Failed };
        if (counters.LastSuccess is { } success) proto.LastSuccessAt = Millis(success);
        if (counters.LastFailure is { } failure) proto.LastFailureAt = Millis(failure);
        return proto;
    }

    public static Counters ToCore(this Proto.Tally? counters) => counters is null
        ? Counters.None
        : new Counters(counters.Succeeded, counters.Failed, Instant(counters.HasLastSuccessAt, counters.LastSuccessAt), Instant(counters.HasLastFailureAt, counters.LastFailureAt));

    public static Proto.LastOutcome ToProto(this LastOutcome last, JobId job) =>
        new() { Execution = last.Execution.ToProto(job), Outcome = Word(last.Outcome), Reason = last.Reason, At = Millis(last.At) };

    public static LastOutcome ToCore(this Proto.LastOutcome last, JobId job) =>
        new(last.Execution.ToCore(job), Word(last.Outcome), last.Reason, Instant(last.At));

    private static Proto.OpenExecution ToProto(OpenExecution execution, JobId job)
    {
        var proto = new Proto.OpenExecution
        {
            Id = execution.Id.ToProto(job),
            Trigger = Word(execution.Trigger),
            Revision = execution.Revision,
            Withdrawn = execution.Withdrawn,
            Forced = execution.Forced,
            Overrides = execution.Overrides.ToProto(),
            ChainInputs = execution.ChainInputs.ToProto(),
            By = execution.By,
            Attempts = { execution.Attempts.Write(a => ToProto(a, job)) },
        };
        if (execution.KillReason is { } reason) proto.KillReason = reason;
        if (execution.InPlaceOf is { } place) proto.InPlaceOf = place;
        return proto;
    }

    private static OpenExecution ToCore(Proto.OpenExecution execution, JobId job) =>
        new(execution.Id.ToCore(job), Word(execution.Trigger), execution.Revision, execution.Attempts.Read(a => ToCore(a, job)))
        {
            Withdrawn = execution.Withdrawn,
            Forced = execution.Forced,
            Overrides = execution.Overrides.ToCore(),
            ChainInputs = execution.ChainInputs.ToCore(),
            By = execution.By,
            KillReason = execution.HasKillReason ? execution.KillReason : null,
            InPlaceOf = execution.HasInPlaceOf ? execution.InPlaceOf : null,
        };

    private static Proto.OpenAttempt ToProto(OpenAttempt attempt, JobId job)
    {
        var proto = new Proto.OpenAttempt
        {
            Id = attempt.Id.ToProto(job),
            On = attempt.On.Value,
            StartAt = Millis(attempt.StartAt),
            Phase = (Proto.AttemptPhase)(int)Known(attempt.Phase),
            Result = attempt.Result?.ToProto(),
        };
        if (attempt.PlannedAt is { } planned) proto.PlannedAt = Millis(planned);
        return proto;
    }

    private static OpenAttempt ToCore(Proto.OpenAttempt attempt, JobId job) => new(
        attempt.Id.ToCore(job),
        Process(attempt.On),
        Instant(attempt.StartAt),
        Known((AttemptPhase)(int)attempt.Phase),
        attempt.Result is null ? null : attempt.Result.ToCore()) { PlannedAt = Instant(attempt.HasPlannedAt, attempt.PlannedAt) };
}
