using Dcron.Actors.Protocol;
using Google.Protobuf;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Journal entries and snapshots of the scheduler and its partitions.
internal static partial class WireMapper
{
    public static partial Proto.OwedEnd ToProto(this PendingNotification model);

    public static partial PendingNotification ToCore(this Proto.OwedEnd proto);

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

    private static Proto.Follows ToProto(ImmutableArray<ParentsNoted> jobs) =>
        new() { Jobs = { jobs.ToProtoItems(ToProto) } };

    private static ImmutableArray<ParentsNoted> ToCore(Proto.Follows follows) => follows.Jobs.ToCoreItems(ToCore);

    public static Proto.PartitionEvents ToProto(this PartitionEvents entry) =>
        new()
        {
            Events = { entry.Events.ToProtoItems(ToProto) },
            Roster = { entry.RosterChanges.ToProtoItems(ToProto) },
            Adopting = { entry.ReturnGraceChanges.ToProtoItems(ToProto) },
            OwesEnds = entry.NeedsNotification,
            EndsTold = { entry.CompletedNotifications.Select(id => id.ToProto()) },
        };

    public static PartitionEvents ToCore(this Proto.PartitionEvents entry) =>
        new(entry.Events.ToCoreItems(ToCore))
        {
            RosterChanges = entry.Roster.ToCoreItems(ToCore),
            ReturnGraceChanges = entry.Adopting.ToCoreItems(ToCore),
            NeedsNotification = entry.OwesEnds,
            CompletedNotifications = [.. entry.EndsTold.Select(id => id.ToCore())],
        };

    public static Proto.PartitionSnapshot ToProto(this PartitionSnapshot snapshot) =>
        new()
        {
            Jobs = { snapshot.Jobs.ToProtoItems(ToProto) },
            UnrecordedAttempts = { snapshot.UnrecordedAttempts.ToProtoItems(ToProto) },
            UnrecordedSkips = { snapshot.UnrecordedSkips.ToProtoItems(ToProto) },
            Calendars = snapshot.Calendars?.ToProto(),
            PauseRules = snapshot.PauseRules.Version == 0 ? null : snapshot.PauseRules.ToProto(),
            Roster = snapshot.Roster.ToProto(),
            Adopting = { snapshot.ReturnGraces.ToProtoItems(ToProto) },
            Ended =
            {
                snapshot.RecentlyEndedExecutions.ToProtoItems(e => new Proto.EndedExecution
                {
                    Execution = ToProto(e.Execution, default),
                    At = ToMillis(e.EndedAt),
                }),
            },
            Deleted = { snapshot.DeletedJobs.ToProtoItems(ToProto) },
            Term = snapshot.Term,
            OwedEnds = { snapshot.PendingNotifications.Select(end => end.ToProto()) },
        };

    public static PartitionSnapshot ToCore(this Proto.PartitionSnapshot snapshot) =>
        new(
            snapshot.Jobs.ToCoreItems(ToCore),
            snapshot.UnrecordedAttempts.ToCoreItems(ToCore),
            snapshot.UnrecordedSkips.ToCoreItems(ToCore)
        )
        {
            Calendars = snapshot.Calendars?.ToCore(),
            PauseRules = snapshot.PauseRules?.ToCore() ?? PauseRules.None,
            Roster = snapshot.Roster.ToCore(),
            ReturnGraces = snapshot.Adopting.ToCoreItems(ToCore),
            RecentlyEndedExecutions = snapshot.Ended.ToCoreItems(ended => new EndedExecution(
                ToCore(ended.Execution, default),
                ToInstant(ended.At)
            )),
            DeletedJobs = snapshot.Deleted.ToCoreItems(ToCore),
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
            State = ByteString.CopyFrom(type.Serialize(snapshot.State)),
        };
    }

    public static ClusterStateSnapshot ToCore(this Proto.KeeperSnapshot snapshot) =>
        WireTable.ByManifest.TryGetValue(snapshot.Manifest, out var type)
            ? new(snapshot.Term, type.Deserialize(snapshot.State.ToByteArray()))
            : throw UnknownKindError("Kept state", snapshot.Manifest);

    public static Proto.JobState ToProto(this JobState state)
    {
        var job = state.Name;
        var proto = new Proto.JobState
        {
            Definition = state.Definition.ToProto(),
            Revision = state.Revision,
            CreatedAt = ToMillis(state.CreatedAt),
            UpdatedAt = ToMillis(state.UpdatedAt),
            Pause = state.Pause?.ToProto(),
            Deleted = state.Deleted,
            CursorAt = ToMillis(state.Cursor),
            Open = { state.Open.ToProtoItems(e => ToProto(e, job)) },
            Last = { state.Last.Select(o => o.ToProto(job)) },
            Tally = state.Counters.ToProto(),
            RecentRuns = { state.RecentRuns.ToProtoItems(r => ToProto(r, job)) },
            LastNode = state.LastNode,
            Rate =
                state.Rate == JobRate.None
                    ? null
                    : new Proto.JobRate { SinceAt = ToMillis(state.Rate.Since), Count = state.Rate.Count },
            Following = state.DependentInbox.ToProto(),
            Telling = state.ParentOutbox.ToProto(),
            Backfill = state.Backfill?.ToProto(),
            Ended = state.Recent.Packed,
            ConsecutiveFailures = EncodeConsecutiveFailures(state.ConsecutiveFailures, state.Last, state.Recent),
            Earlier = { state.EarlierDefinitions.ToProtoItems(ToProto) },
        };
        proto.EndedAheadAt.AddRange(state.EndedAhead.Select(ToMillis));
        if (state.StartedThrough != DateTimeOffset.MinValue)
            proto.StartedThroughAt = ToMillis(state.StartedThrough);
        if (state.FailuresByNode is { } failures)
            proto.FailuresByNode.Add(failures);
        if (state.RepairedNodeNames is { } repaired)
            proto.RepairedNodes.Add(repaired.Order(StringComparer.Ordinal));
        if (state.NodesToRepair is { } nodes)
        {
            proto.FailedNodes.Add(nodes.Failed);
            proto.MissedNodes.Add(nodes.Missed);
        }
        if (state.LastRunEnd is { } end)
            proto.LastRunEndAt = ToMillis(end);
        if (state.ScheduleSince is { } since)
            proto.ScheduleSinceAt = ToMillis(since);
        return proto;
    }

    public static JobState ToCore(this Proto.JobState state)
    {
        var definition = state.Definition.ToCore();
        var job = definition.Name;
        LastOutcomeList last = [.. state.Last.Select(o => o.ToCore(job))];
        var recent = new RecentOutcomes(state.Ended);
        return new JobState
        {
            Definition = definition,
            Revision = state.Revision,
            CreatedAt = ToInstant(state.CreatedAt),
            UpdatedAt = ToInstant(state.UpdatedAt),
            Pause = state.Pause?.ToCore(),
            Deleted = state.Deleted,
            Cursor = ToInstant(state.CursorAt),
            StartedThrough = state.HasStartedThroughAt ? ToInstant(state.StartedThroughAt) : DateTimeOffset.MinValue,
            EndedAhead = state.EndedAheadAt.ToCoreItems(ToInstant),
            ScheduleSince = ToInstant(state.HasScheduleSinceAt, state.ScheduleSinceAt),
            LastRunEnd = ToInstant(state.HasLastRunEndAt, state.LastRunEndAt),
            Open = state.Open.ToCoreItems(e => ToCore(e, job)),
            Last = last,
            Counters = state.Tally.ToCore(),
            RecentRuns = state.RecentRuns.ToCoreItems(r => ToCore(r, job)),
            LastNode = state.LastNode,
            Rate = state.Rate is { } rate ? new JobRate(ToInstant(rate.SinceAt), rate.Count) : JobRate.None,
            FailuresByNode = state.FailuresByNode.Count == 0 ? null : state.FailuresByNode.ToImmutableDictionary(),
            RepairedNodeNames = state.RepairedNodes.Count == 0 ? null : [.. state.RepairedNodes],
            NodesToRepair = NodesToRepair.Create([.. state.FailedNodes], [.. state.MissedNodes]),
            DependentInbox = state.Following.ToCore(),
            ParentOutbox = state.Telling.ToCore(),
            Backfill = state.Backfill?.ToCore(),
            Recent = recent,
            ConsecutiveFailures = DecodeConsecutiveFailures(state.ConsecutiveFailures, last, recent),
            EarlierDefinitions = state.Earlier.ToCoreItems(ToCore),
        };
    }

    public static Proto.DeletedJob ToProto(this DeletedJob job)
    {
        var proto = new Proto.DeletedJob
        {
            Job = job.Name.Value,
            At = ToMillis(job.DeletedAt),
            Pause = job.Pause?.ToProto(),
            Definitions = { job.Definitions.ToProtoItems(ToProto) },
            Record = job.RunStatistics?.ToProto(job.Name),
            Predecessors = { job.Predecessors.ToProtoItems(one => one.ToProto()) },
        };
        if (job.RetentionPeriod is { } kept)
            proto.KeptMillis = (long)kept.TotalMilliseconds;
        return proto;
    }

    public static DeletedJob ToCore(this Proto.DeletedJob job) =>
        new(ToJobId(job.Job), ToInstant(job.At), job.Pause?.ToCore(), job.Definitions.ToCoreItems(ToCore))
        {
            RunStatistics = job.Record?.ToCore(ToJobId(job.Job)),
            Predecessors = job.Predecessors.ToCoreItems(one => one.ToCore()),
            RetentionPeriod = job.HasKeptMillis ? TimeSpan.FromMilliseconds(job.KeptMillis) : null,
        };

    public static Proto.TrackRecord ToProto(this TrackRecord record, JobId job) =>
        new()
        {
            Tally = record.Counters.ToProto(),
            Last = { record.LastOutcomes.Select(o => o.ToProto(job)) },
            Ended = record.RecentOutcomes.Packed,
            ConsecutiveFailures = EncodeConsecutiveFailures(
                record.ConsecutiveFailures,
                record.LastOutcomes,
                record.RecentOutcomes
            ),
        };

    public static TrackRecord ToCore(this Proto.TrackRecord record, JobId job)
    {
        LastOutcomeList last = [.. record.Last.Select(o => o.ToCore(job))];
        var recent = new RecentOutcomes(record.Ended);
        return new(record.Tally.ToCore(), last, recent)
        {
            ConsecutiveFailures = DecodeConsecutiveFailures(record.ConsecutiveFailures, last, recent),
        };
    }

    // 0 means that the count is derived from the stored outcomes, as in data of older releases. -1 means that
    // mark-succeeded or resume reset the count without adding an outcome.
    private static int EncodeConsecutiveFailures(int failures, LastOutcomeList last, RecentOutcomes recent)
    {
        if (failures == FailureStreak.CountFromOutcomes(last, recent))
            return 0;
        return failures > 0 ? failures : -1;
    }

    private static int DecodeConsecutiveFailures(int stored, LastOutcomeList last, RecentOutcomes recent) =>
        stored == 0 ? FailureStreak.CountFromOutcomes(last, recent) : Math.Max(stored, 0);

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
            proto.LastSuccess = ToMillis(success);
        if (counters.LastFailure is { } failure)
            proto.LastFailure = ToMillis(failure);
        if (last is { } length)
            proto.LastDuration = (long)length.TotalMilliseconds;
        return proto;
    }

    public static Counters ToCore(this Proto.Tally? tally)
    {
        if (tally is null)
            return Counters.None;
        var lastSuccess = ToInstant(tally.HasLastSuccess, tally.LastSuccess);
        var lastFailure = ToInstant(tally.HasLastFailure, tally.LastFailure);
        TimeSpan? lastDuration = tally.HasLastDuration ? TimeSpan.FromMilliseconds(tally.LastDuration) : null;
        var longest = TimeSpan.FromMilliseconds(tally.LongestDuration);
        var durations = new Durations(lastDuration, longest, tally.DurationSamples);
        return new Counters(tally.Succeeded, tally.Failed, lastSuccess, lastFailure) { Durations = durations };
    }

    public static Proto.LastOutcome ToProto(this LastOutcome last, JobId job)
    {
        var proto = new Proto.LastOutcome
        {
            Execution = last.Execution.ToProto(job),
            Outcome = MapEnum(last.Outcome),
            Reason = last.Reason,
            At = ToMillis(last.At),
        };
        if (last.ReadyAt is { } readyAt)
            proto.ReadyAt = ToMillis(readyAt);
        return proto;
    }

    public static LastOutcome ToCore(this Proto.LastOutcome last, JobId job) =>
        new(last.Execution.ToCore(job), MapEnum(last.Outcome), last.Reason, ToInstant(last.At))
        {
            ReadyAt = ToInstant(last.HasReadyAt, last.ReadyAt),
        };

    public static Proto.RecentRun ToProto(RecentRun run, JobId job)
    {
        var proto = new Proto.RecentRun { Execution = run.Execution.ToProto(job), Fingerprint = run.Fingerprint };
        if (run.At != run.Execution.Due)
            proto.At = ToMillis(run.At);
        return proto;
    }

    public static RecentRun ToCore(Proto.RecentRun run, JobId job)
    {
        var read = new RecentRun(run.Execution.ToCore(job), run.Fingerprint);
        return run.HasAt ? read with { At = ToInstant(run.At) } : read;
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
            Attempts = { execution.Attempts.Select(a => ToProto(a, job)) },
        };
        if (execution.KillReason is { } reason)
            proto.KillReason = reason;
        if (execution.KillReasonsByNode is { } reasons)
            proto.KillReasonsByNode.Add(reasons);
        if (execution.InPlaceOf is { } place)
            proto.InPlaceOf = place;
        return proto;
    }

    private static OpenExecution ToCore(Proto.OpenExecution execution, JobId job) =>
        new(
            execution.Id.ToCore(job),
            MapEnum(execution.Trigger),
            execution.Revision,
            [.. execution.Attempts.Select(a => ToCore(a, job))]
        )
        {
            Withdrawn = execution.Withdrawn,
            Forced = execution.Forced,
            Overrides = execution.Overrides.ToCore(),
            ChainInputs = execution.ChainInputs.ToCore(),
            By = execution.By,
            KillReason = execution.HasKillReason ? execution.KillReason : null,
            KillReasonsByNode =
                execution.KillReasonsByNode.Count == 0 ? null : execution.KillReasonsByNode.ToImmutableDictionary(),
            InPlaceOf = execution.HasInPlaceOf ? execution.InPlaceOf : null,
        };

    private static Proto.OpenAttempt ToProto(OpenAttempt attempt, JobId job)
    {
        var proto = new Proto.OpenAttempt
        {
            Id = attempt.Id.ToProto(job),
            On = attempt.On.Value,
            StartAt = ToMillis(attempt.StartAt),
            Phase = (Proto.AttemptPhase)(int)RequireDefined(attempt.Phase),
            Result = attempt.Result?.ToProto(),
        };
        if (attempt.PlannedAt is { } planned)
            proto.PlannedAt = ToMillis(planned);
        if (attempt.QueuedUntil is { } queued)
            proto.QueuedUntil = ToMillis(queued);
        return proto;
    }

    private static OpenAttempt ToCore(Proto.OpenAttempt attempt, JobId job) =>
        new(
            attempt.Id.ToCore(job),
            ToIncarnation(attempt.On),
            ToInstant(attempt.StartAt),
            RequireDefined((AttemptPhase)(int)attempt.Phase),
            attempt.Result is null ? null : attempt.Result.ToCore()
        )
        {
            PlannedAt = ToInstant(attempt.HasPlannedAt, attempt.PlannedAt),
            QueuedUntil = ToInstant(attempt.HasQueuedUntil, attempt.QueuedUntil),
        };
}
