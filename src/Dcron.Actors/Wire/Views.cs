using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Views of jobs, executions and nodes.
internal static partial class WireMapper
{
    public static partial Candidates ToCore(this Proto.Candidates proto);

    public static partial RejectedCandidate ToCore(this Proto.NoCandidate proto);

    public static partial Proto.ClusterView ToProto(this ClusterView model);

    [MapperIgnoreTarget(nameof(ClusterView.Stalls)), MapperIgnoreTarget(nameof(ClusterView.Problems))]
    [MapperIgnoreTarget(nameof(ClusterView.AwaitsAlertEvaluation))]
    [MapperIgnoreTarget(nameof(ClusterView.OfflineNodes))]
    public static partial ClusterView ToCore(this Proto.ClusterView proto);

    public static Proto.JobView ToProto(this JobView view)
    {
        var job = view.Definition.Name;
        var proto = new Proto.JobView
        {
            Definition = view.Definition.ToProto(),
            Revision = view.Revision,
            CreatedAt = ToMillis(view.CreatedAt),
            UpdatedAt = ToMillis(view.UpdatedAt),
            Pause = view.Pause?.ToProto(),
            CursorAt = ToMillis(view.ScheduleCursor),
            Next = { view.NextDueTimes.ToProtoItems(ToDueSeconds) },
            Open = { view.OpenExecutions.ToProtoItems(e => e.ToProto(job)) },
            Last = { view.LastOutcomes.Select(o => o.ToProto(job)) },
            Tally = view.Counters.ToProto(),
            NextExcluded =
            {
                view.NextExcludedDueTimes.ToProtoItems(e => new Proto.ExcludedDue
                {
                    Due = ToDueSeconds(e.Due),
                    Reason = e.Reason,
                }),
            },
            Followers = { view.Dependents.ToProtoItems(f => f.Value) },
            Waiting = { view.WaitingJoins.ToProtoItems(ToProto) },
            Backfill = view.Backfill?.ToProto(),
            Alerts = { view.Alerts.ToProtoItems(ToProto) },
            Problem = view.Problem is { } problem ? ToProto(problem) : null,
            HasClosedAlert = view.HasClosedAlert,
            AreMissedNodesRetired = view.AreMissedNodesRetired,
            AreFailedNodesSettled = view.AreFailedNodesSettled,
            Recent = view.RecentOutcomes.Packed,
            ConsecutiveFailures = EncodeConsecutiveFailures(
                view.ConsecutiveFailures,
                view.LastOutcomes,
                view.RecentOutcomes
            ),
        };
        if (view.QuarantineReason is { } fault)
            proto.Fault = fault;
        if (view.CooldownUntil is { } until)
            proto.CooldownUntilAt = ToMillis(until);
        return proto;
    }

    public static JobView ToCore(this Proto.JobView view)
    {
        var definition = view.Definition.ToCore();
        var job = definition.Name;
        LastOutcomeList last = [.. view.Last.Select(o => o.ToCore(job))];
        var recent = new RecentOutcomes(view.Recent);
        return new JobView(
            definition,
            view.Revision,
            ToInstant(view.CreatedAt),
            ToInstant(view.UpdatedAt),
            view.Pause?.ToCore(),
            ToInstant(view.CursorAt),
            view.Next.ToCoreItems(ToDueTime),
            view.Open.ToCoreItems(e => e.ToCore(job)),
            last
        )
        {
            Counters = view.Tally.ToCore(),
            NextExcludedDueTimes = view.NextExcluded.ToCoreItems(e => new ExcludedDue(ToDueTime(e.Due), e.Reason)),
            Dependents = view.Followers.ToCoreItems(f => ToJobId(f)),
            WaitingJoins = view.Waiting.ToCoreItems(ToCore),
            Backfill = view.Backfill?.ToCore(),
            Alerts = view.Alerts.ToCoreItems(alert => new JobAlert(alert.Kind, ToInstant(alert.At), alert.Cause)
            {
                Reason = MissReasons.FromCode(alert.Reason),
            }),
            Problem = view.Problem is { } found
                ? new(MissReasons.FromCode(found.Reason), found.Cause)
                {
                    Since = ToInstant(found.HasSince, found.Since),
                }
                : null,
            HasClosedAlert = view.HasClosedAlert,
            AreMissedNodesRetired = view.AreMissedNodesRetired,
            AreFailedNodesSettled = view.AreFailedNodesSettled,
            RecentOutcomes = recent,
            ConsecutiveFailures = DecodeConsecutiveFailures(view.ConsecutiveFailures, last, recent),
            QuarantineReason = view.HasFault ? view.Fault : null,
            CooldownUntil = ToInstant(view.HasCooldownUntilAt, view.CooldownUntilAt),
        };
    }

    private static partial Proto.JobAlert ToProto(JobAlert model);

    private static partial Proto.JobProblem ToProto(JobProblem model);

    /// <summary>Maps an open execution as the scheduler reports it.</summary>
    public static Proto.OpenExecutionView ToProto(this ExecutionView view, JobId within)
    {
        var job = view.Id.Job;
        return new()
        {
            Id = view.Id.ToProto(within),
            Trigger = MapEnum(view.Trigger),
            Revision = view.Revision,
            Attempts = { view.Attempts.ToProtoItems(a => ToProto(a, job)) },
            Forced = view.Request.Forced,
            Overrides = view.Request.Overrides.ToProto(),
            By = view.Request.By,
            KillReason = view.Reason,
        };
    }

    public static ExecutionView ToCore(this Proto.OpenExecutionView view, JobId within)
    {
        var id = view.Id.ToCore(within);
        var trigger = MapEnum(view.Trigger);
        return new ExecutionView(id, trigger, view.Revision, view.Attempts.ToCoreItems(a => ToCore(a, id.Job)))
        {
            Reason = view.KillReason,
            Request = new RunRequest(view.Forced, ToCoreOrNone(view.Overrides)) { By = view.By },
        };
    }

    private static Proto.OpenExecutionView ToOpenExecutionView(ExecutionView view) => view.ToProto(default);

    private static ExecutionView ToCore(Proto.OpenExecutionView view) => view.ToCore(default);

    [MapNestedProperties(nameof(ExecutionView.Request))]
    public static partial Proto.ExecutionView ToProto(this ExecutionView model);

    public static ExecutionView ToCore(this Proto.ExecutionView view)
    {
        var id = view.Id.ToCore();
        var trigger = MapEnum(view.Trigger);
        return new ExecutionView(id, trigger, view.Revision, view.Attempts.ToCoreItems(a => ToCore(a, id)))
        {
            Outcome = view.HasOutcome ? MapEnum(view.Outcome) : null,
            Summary = view.Summary?.ToCore(),
            Reason = view.Reason,
            Request = new RunRequest(view.Forced, ToCoreOrNone(view.Overrides))
            {
                By = view.By,
                InPlaceOf = view.InPlaceOf?.Suffix,
            },
        };
    }

    private static string MapOutcome(DueTimeOutcome outcome) => outcome.ToString();

    [MapProperty(nameof(AccountingEntry.Due), nameof(AccountingEntry.Due), Use = nameof(ToUnixSeconds))]
    public static partial Proto.AccountingEntry ToProto(this AccountingEntry model);

    public static AccountingEntry ToCore(this Proto.AccountingEntry entry) =>
        new(
            ToDueTime(entry.Due),
            Enum.TryParse<DueTimeOutcome>(entry.Outcome, out var outcome) ? outcome : DueTimeOutcome.Unknown,
            entry.Reason,
            entry.HasNode ? entry.Node : null,
            entry.Execution is null ? null : entry.Execution.ToCore()
        )
        {
            Summary = entry.Summary?.ToCore(),
            StartedAt = ToInstant(entry.HasStartedAt, entry.StartedAt),
            ToStartAt = ToInstant(entry.HasToStartAt, entry.ToStartAt),
            DecidedAt = ToInstant(entry.HasDecidedAt, entry.DecidedAt),
            Candidates = entry.Candidates?.ToCore(),
            Suffix = entry.Suffix,
        };

    private static string MapStatus(NodeStatus status) => status.ToWireName();

    private static NodeStatus MapStatus(string name) => NodeStatusNames.Parse(name);

    public static partial Proto.NodeView ToProto(this NodeView model);

    public static NodeView ToCore(this Proto.NodeView view) =>
        MapFieldsByName(view) with
        {
            Armed = view.HasArmed ? view.Armed : null,
            Running = view.HasRunning ? view.Running : null,
            Queued = view.HasQueued ? view.Queued : null,
            ClockOffset = view.HasClockOffset ? ToDuration(view.ClockOffset) : null,
            MaxRunning = view.HasMaxRunning ? view.MaxRunning : null,
            Disagreement = view.HasDisagreement ? view.Disagreement : null,
            Version = view.HasVersion ? view.Version : null,
        };

    [UserMapping(Default = false)]
    [MapperIgnoreTarget(nameof(NodeView.Offline))]
    private static partial NodeView MapFieldsByName(Proto.NodeView proto);

    private static Proto.OpenAttemptView ToProto(AttemptView view, JobId job)
    {
        var proto = new Proto.OpenAttemptView
        {
            Id = view.Id.ToProto(job),
            State = view.State.ToWireName(),
            StartAt = ToMillis(view.PlannedStartAt ?? view.Id.Execution.Due),
            Result = view.Result?.ToProto(),
            Reason = view.Result is null ? view.Reason : "",
        };
        if (view.StartedAt is { } started)
            proto.StartedAt = ToMillis(started);
        if (view.PlannedAt is { } planned)
            proto.PlannedAt = ToMillis(planned);
        if (view.NodeRestartDeadline is { } until)
            proto.AwaitedUntil = ToMillis(until);
        return proto;
    }

    private static AttemptView ToCore(Proto.OpenAttemptView view, JobId job) =>
        new(
            view.Id.ToCore(job),
            ToAttemptState(view.State),
            ToInstant(view.StartAt),
            ToInstant(view.HasStartedAt, view.StartedAt),
            view.Result is null ? null : view.Result.ToCore()
        )
        {
            Reason = view.Reason,
            PlannedAt = ToInstant(view.HasPlannedAt, view.PlannedAt),
            NodeRestartDeadline = ToInstant(view.HasAwaitedUntil, view.AwaitedUntil),
        };

    private static Proto.AttemptView? ToProto(AttemptView view)
    {
        var proto = new Proto.AttemptView
        {
            Node = view.Id.Node,
            Number = view.Id.Number,
            State = view.State.ToWireName(),
            Reason = view.Reason,
            OutputCut = view.TruncatedOutputBytes,
        };
        if (view.PlannedStartAt is { } start)
            proto.StartAt = ToMillis(start);
        if (view.StartedAt is { } started)
            proto.StartedAt = ToMillis(started);
        if (view.Result is { } result)
        {
            proto.Outcome = MapEnum(result.Outcome);
            proto.FinishedAt = ToMillis(result.FinishedAt);
        }
        if (view.Result?.Usage is { } usage)
            proto.Usage = usage.ToProto();
        if (view.Result?.ExitCode is { } code)
            proto.ExitCode = code;
        if (view.Output is { } output)
            proto.Output = output;
        if (view.NodeRestartDeadline is { } until)
            proto.AwaitedUntil = ToMillis(until);
        return proto;
    }

    private static AttemptView ToCore(Proto.AttemptView view, ExecutionId execution)
    {
        var started = ToInstant(view.HasStartedAt, view.StartedAt);
        int? exitCode = view.HasExitCode ? view.ExitCode : null;
        var result = view.HasOutcome
            ? new AttemptResult(MapEnum(view.Outcome), exitCode, view.Reason, started, ToInstant(view.FinishedAt))
            {
                Usage = view.Usage?.ToCore(),
            }
            : null;
        var id = new AttemptId(execution, view.Node, view.Number);
        var state = ToAttemptState(view.State);
        return new AttemptView(id, state, ToInstant(view.HasStartAt, view.StartAt), started, result)
        {
            Reason = view.Reason,
            Output = view.HasOutput ? view.Output : null,
            TruncatedOutputBytes = view.OutputCut,
            NodeRestartDeadline = ToInstant(view.HasAwaitedUntil, view.AwaitedUntil),
        };
    }
}
