using Dcron.Actors.Protocol;
using Google.Protobuf;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Journal entries and snapshots of the scheduler and its partitions.
internal static partial class WireMapper
{
    public static partial Proto.OwedEnd ToProto(this OwedEnd model);

    public static partial OwedEnd ToCore(this Proto.OwedEnd proto);

    public static partial Proto.TermEntered ToProto(this TermEntered model);

    public static partial TermEntered ToCore(this Proto.TermEntered proto);

    public static partial Proto.TermBegan ToProto(this TermBegan model);

    public static partial TermBegan ToCore(this Proto.TermBegan proto);

    public static partial Proto.ClusterCreated ToProto(this ClusterCreated model);

    public static partial ClusterCreated ToCore(this Proto.ClusterCreated proto);

    public static partial Proto.SchedulerSnapshot ToProto(this SchedulerSnapshot model);

    public static partial SchedulerSnapshot ToCore(this Proto.SchedulerSnapshot proto);

    public static partial Proto.ParentsNoted ToProto(this ParentsNoted model);

    public static partial ParentsNoted ToCore(this Proto.ParentsNoted proto);

    public static partial Proto.EarlierDefinition ToProto(this EarlierDefinition model);

    public static partial EarlierDefinition ToCore(this Proto.EarlierDefinition proto);

    private static Proto.Drains? ToProtoOrNull(Drains drains) => drains == Drains.None ? null : drains.ToProto();

    private static Drains ToCoreOrNone(Proto.Drains? drains) => drains?.ToCore() ?? Drains.None;

    private static Proto.Follows ToProto(ImmutableArray<ParentsNoted> jobs) => new() { Jobs = { jobs.Write(ToProto) } };

    private static ImmutableArray<ParentsNoted> ToCore(Proto.Follows follows) => follows.Jobs.Read(ToCore);

    public static Proto.PartitionEvents ToProto(this PartitionEvents entry) =>
        new()
        {
            Events = { entry.Events.Write(ToProto) },
            Roster = { entry.Roster.Write(ToProto) },
            Adopting = { entry.Adopting.Write(ToProto) },
            OwesEnds = entry.NeedsNotification,
            EndsTold = { entry.SettledNotifications.Select(id => id.ToProto()) },
        };

    public static PartitionEvents ToCore(this Proto.PartitionEvents entry) =>
        new(entry.Events.Read(ToCore))
        {
            Roster = entry.Roster.Read(ToCore),
            Adopting = entry.Adopting.Read(ToCore),
            NeedsNotification = entry.OwesEnds,
            SettledNotifications = [.. entry.EndsTold.Select(id => id.ToCore())],
        };

    public static Proto.PartitionSnapshot ToProto(this PartitionSnapshot snapshot) =>
        new()
        {
            Jobs = { snapshot.Jobs.Write(ToProto) },
            UnrecordedAttempts = { snapshot.UnrecordedAttempts.Write(ToProto) },
            UnrecordedSkips = { snapshot.UnrecordedSkips.Write(ToProto) },
            Calendars = snapshot.Calendars?.ToProto(),
            PauseRules = snapshot.PauseRules.Version == 0 ? null : snapshot.PauseRules.ToProto(),
            Roster = snapshot.Roster.ToProto(),
            Adopting = { snapshot.Adopting.Write(ToProto) },
            Ended =
            {
                snapshot.Ended.Write(e => new Proto.EndedExecution
                {
                    Execution = ToProto(e.Execution, default),
                    At = Millis(e.At),
                }),
            },
            Deleted = { snapshot.Deleted.Write(ToProto) },
            Term = snapshot.Term,
            OwedEnds = { snapshot.PendingNotifications.Select(end => end.ToProto()) },
        };

    public static PartitionSnapshot ToCore(this Proto.PartitionSnapshot snapshot) =>
        new(snapshot.Jobs.Read(ToCore), snapshot.UnrecordedAttempts.Read(ToCore), snapshot.UnrecordedSkips.Read(ToCore))
        {
            Calendars = snapshot.Calendars?.ToCore(),
            PauseRules = snapshot.PauseRules?.ToCore() ?? PauseRules.None,
            Roster = snapshot.Roster.ToCore(),
            Adopting = snapshot.Adopting.Read(ToCore),
            Ended = snapshot.Ended.Read(ended => new EndedExecution(
                ToCore(ended.Execution, default),
                Instant(ended.At)
            )),
            Deleted = snapshot.Deleted.Read(ToCore),
            Term = snapshot.Term,
            PendingNotifications = [.. snapshot.OwedEnds.Select(end => end.ToCore())],
        };

    public static Proto.KeeperSnapshot ToProto(this ClusterStateSnapshot snapshot)
    {
        var type = WireTable.ByType[snapshot.State.GetType()];
        return new()
        {
            Term = snapshot.Term,
            Manifest = type.Manifest,
            State = ByteString.CopyFrom(type.Write(snapshot.State)),
        };
    }

    public static ClusterStateSnapshot ToCore(this Proto.KeeperSnapshot snapshot) =>
        new(
            snapshot.Term,
            WireTable.ByManifest.TryGetValue(snapshot.Manifest, out var type)
                ? type.Read(snapshot.State.ToByteArray())
                : throw UnknownKindError("Kept state", snapshot.Manifest)
        );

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
            RecentRuns = { state.RecentRuns.Write(r => ToProto(r, job)) },
            LastNode = state.LastNode,
            Rate =
                state.Rate == JobRate.None
                    ? null
                    : new Proto.JobRate { SinceAt = Millis(state.Rate.Since), Count = state.Rate.Count },
            Following = state.DependentInbox.ToProto(),
            Telling = state.ParentOutbox.ToProto(),
            Backfill = state.Backfill?.ToProto(),
            Ended = state.Recent.Packed,
            ConsecutiveFailures = WriteFailures(state.ConsecutiveFailures, state.Last, state.Recent),
            Earlier = { state.EarlierDefinitions.Write(ToProto) },
        };
        proto.EndedAheadAt.AddRange(state.EndedAhead.Select(Millis));
        if (state.StartedThrough != DateTimeOffset.MinValue)
            proto.StartedThroughAt = Millis(state.StartedThrough);
        if (state.LastRunEnd is { } end)
            proto.LastRunEndAt = Millis(end);
        return proto;
    }

    public static JobState ToCore(this Proto.JobState state)
    {
        var definition = state.Definition.ToCore();
        var job = definition.Name;
        var last = state.Last.Read(o => o.ToCore(job));
        var recent = new RecentOutcomes(state.Ended);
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
            LastRunEnd = Instant(state.HasLastRunEndAt, state.LastRunEndAt),
            Open = state.Open.Read(e => ToCore(e, job)),
            Last = last,
            Counters = state.Tally.ToCore(),
            RecentRuns = state.RecentRuns.Read(r => ToCore(r, job)),
            LastNode = state.LastNode,
            Rate = state.Rate is { } rate ? new JobRate(Instant(rate.SinceAt), rate.Count) : JobRate.None,
            DependentInbox = state.Following.ToCore(),
            ParentOutbox = state.Telling.ToCore(),
            Backfill = state.Backfill?.ToCore(),
            Recent = recent,
            ConsecutiveFailures = ReadFailures(state.ConsecutiveFailures, last, recent),
            EarlierDefinitions = state.Earlier.Read(ToCore),
        };
    }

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
        if (job.KeptFor is { } kept)
            proto.KeptMillis = (long)kept.TotalMilliseconds;
        return proto;
    }

    public static DeletedJob ToCore(this Proto.DeletedJob job) =>
        new(ToJobId(job.Job), Instant(job.At), job.Pause?.ToCore(), job.Definitions.Read(ToCore))
        {
            Record = job.Record?.ToCore(ToJobId(job.Job)),
            Predecessors = job.Predecessors.Read(one => one.ToCore()),
            KeptFor = job.HasKeptMillis ? TimeSpan.FromMilliseconds(job.KeptMillis) : null,
        };

    public static Proto.TrackRecord ToProto(this TrackRecord record, JobId job) =>
        new()
        {
            Tally = record.Counters.ToProto(),
            Last = { record.Last.Write(o => o.ToProto(job)) },
            Ended = record.Recent.Packed,
            ConsecutiveFailures = WriteFailures(record.ConsecutiveFailures, record.Last, record.Recent),
        };

    public static TrackRecord ToCore(this Proto.TrackRecord record, JobId job)
    {
        var last = record.Last.Read(o => o.ToCore(job));
        var recent = new RecentOutcomes(record.Ended);
        return new(record.Tally.ToCore(), last, recent)
        {
            ConsecutiveFailures = ReadFailures(record.ConsecutiveFailures, last, recent),
        };
    }

    // 0 means that the count is derived from the stored outcomes, as in data of older releases. -1 means that
    // mark-succeeded or resume reset the count without adding an outcome.
    private static int WriteFailures(int failures, ImmutableArray<LastOutcome> last, RecentOutcomes recent)
    {
        if (failures == FailureStreak.FromOutcomes(last, recent))
            return 0;
        return failures > 0 ? failures : -1;
    }

    private static int ReadFailures(int stored, ImmutableArray<LastOutcome> last, RecentOutcomes recent) =>
        stored == 0 ? FailureStreak.FromOutcomes(last, recent) : Math.Max(stored, 0);

    // Empty counters are omitted, because most jobs of a large cluster may never have run.
    public static Proto.Tally? ToProto(this Counters counters)
    {
        if (counters == Counters.None)
            return null;
        var (last, longest, samples) = counters.Durations;
        var proto = new Proto.Tally
        {
            Succeeded = counters.Succeeded,
            Failed = counters.Failed,
            LongestDuration = (long)longest.TotalMilliseconds,
            DurationSamples = samples,
        };
        if (counters.LastSuccess is { } success)
            proto.LastSuccess = Millis(success);
        if (counters.LastFailure is { } failure)
            proto.LastFailure = Millis(failure);
        if (last is { } length)
            proto.LastDuration = (long)length.TotalMilliseconds;
        return proto;
    }

    public static Counters ToCore(this Proto.Tally? tally)
    {
        if (tally is null)
            return Counters.None;
        var lastSuccess = Instant(tally.HasLastSuccess, tally.LastSuccess);
        var lastFailure = Instant(tally.HasLastFailure, tally.LastFailure);
        TimeSpan? lastDuration = tally.HasLastDuration ? TimeSpan.FromMilliseconds(tally.LastDuration) : null;
        return new Counters(tally.Succeeded, tally.Failed, lastSuccess, lastFailure)
        {
            Durations = new Durations(
                lastDuration,
                TimeSpan.FromMilliseconds(tally.LongestDuration),
                tally.DurationSamples
            ),
        };
    }

    public static Proto.LastOutcome ToProto(this LastOutcome last, JobId job) =>
        new()
        {
            Execution = last.Execution.ToProto(job),
            Outcome = MapEnum(last.Outcome),
            Reason = last.Reason,
            At = Millis(last.At),
        };

    public static LastOutcome ToCore(this Proto.LastOutcome last, JobId job) =>
        new(last.Execution.ToCore(job), MapEnum(last.Outcome), last.Reason, Instant(last.At));

    public static Proto.RecentRun ToProto(RecentRun run, JobId job)
    {
        var proto = new Proto.RecentRun { Execution = run.Execution.ToProto(job), Fingerprint = run.Fingerprint };
        if (run.At != run.Execution.Due)
            proto.At = Millis(run.At);
        return proto;
    }

    public static RecentRun ToCore(Proto.RecentRun run, JobId job)
    {
        var read = new RecentRun(run.Execution.ToCore(job), run.Fingerprint);
        return run.HasAt ? read with { At = Instant(run.At) } : read;
    }

    private static Proto.OpenExecution ToProto(OpenExecution execution, JobId job)
    {
        var proto = new Proto.OpenExecution
        {
            Id = execution.Id.ToProto(job),
            Trigger = MapEnum(execution.Trigger),
            Revision = execution.Revision,
            Withdrawn = execution.Withdrawn,
            Forced = execution.Forced,
            Overrides = execution.Overrides.ToProto(),
            ChainInputs = execution.ChainInputs.ToProto(),
            By = execution.By,
            Attempts = { execution.Attempts.Write(a => ToProto(a, job)) },
        };
        if (execution.KillReason is { } reason)
            proto.KillReason = reason;
        if (execution.InPlaceOf is { } place)
            proto.InPlaceOf = place;
        return proto;
    }

    private static OpenExecution ToCore(Proto.OpenExecution execution, JobId job) =>
        new(
            execution.Id.ToCore(job),
            MapEnum(execution.Trigger),
            execution.Revision,
            execution.Attempts.Read(a => ToCore(a, job))
        )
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
            Phase = (Proto.AttemptPhase)(int)RequireDefined(attempt.Phase),
            Result = attempt.Result?.ToProto(),
        };
        if (attempt.PlannedAt is { } planned)
            proto.PlannedAt = Millis(planned);
        return proto;
    }

    private static OpenAttempt ToCore(Proto.OpenAttempt attempt, JobId job) =>
        new(
            attempt.Id.ToCore(job),
            ToIncarnation(attempt.On),
            Instant(attempt.StartAt),
            RequireDefined((AttemptPhase)(int)attempt.Phase),
            attempt.Result is null ? null : attempt.Result.ToCore()
        )
        {
            PlannedAt = Instant(attempt.HasPlannedAt, attempt.PlannedAt),
        };
}
