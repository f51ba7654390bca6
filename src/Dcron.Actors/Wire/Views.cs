using Riok.Mapperly.Abstractions;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Views of jobs, executions and nodes.
internal static partial class WireMapper
{
    public static partial Candidates ToCore(this Proto.Candidates proto);

    public static partial RejectedCandidate ToCore(this Proto.NoCandidate proto);

    public static partial Proto.ClusterView ToProto(this ClusterView model);

    [MapperIgnoreTarget(nameof(ClusterView.Stalls))]
    public static partial ClusterView ToCore(this Proto.ClusterView proto);

    public static Proto.JobView ToProto(this JobView view)
    {
        var job = view.Definition.Name;
        var proto = new Proto.JobView
        {
            Definition = view.Definition.ToProto(),
            Revision = view.Revision,
            CreatedAt = Millis(view.CreatedAt),
            UpdatedAt = Millis(view.UpdatedAt),
            Pause = view.Pause?.ToProto(),
            CursorAt = Millis(view.Cursor),
            Next = { view.Next.Write(ToDueSeconds) },
            Open = { view.Open.Write(e => e.ToProto(job)) },
            Last = { view.Last.Write(o => o.ToProto(job)) },
            Tally = view.Counters.ToProto(),
            NextExcluded =
            {
                view.NextExcluded.Write(e => new Proto.ExcludedDue { Due = ToDueSeconds(e.Due), Reason = e.Reason }),
            },
            Followers = { view.Dependents.Write(f => f.Value) },
            Waiting = { view.Waiting.Write(ToProto) },
            Backfill = view.Backfill?.ToProto(),
            Alerts = { view.Alerts.Write(ToProto) },
            Problem = view.Problem is { } problem ? ToProto(problem) : null,
            Recent = view.Recent.Packed,
            ConsecutiveFailures = WriteFailures(view.ConsecutiveFailures, view.Last, view.Recent),
        };
        if (view.Fault is { } fault)
            proto.Fault = fault;
        if (view.CooldownUntil is { } until)
            proto.CooldownUntilAt = Millis(until);
        return proto;
    }

    public static JobView ToCore(this Proto.JobView view)
    {
        var definition = view.Definition.ToCore();
        var job = definition.Name;
        var last = view.Last.Read(o => o.ToCore(job));
        var recent = new RecentOutcomes(view.Recent);
        return new JobView(
            definition,
            view.Revision,
            Instant(view.CreatedAt),
            Instant(view.UpdatedAt),
            view.Pause?.ToCore(),
            Instant(view.CursorAt),
            view.Next.Read(ToDueTime),
            view.Open.Read(e => e.ToCore(job)),
            last
        )
        {
            Counters = view.Tally.ToCore(),
            NextExcluded = view.NextExcluded.Read(e => new ExcludedDue(ToDueTime(e.Due), e.Reason)),
            Dependents = view.Followers.Read(f => ToJobId(f)),
            Waiting = view.Waiting.Read(ToCore),
            Backfill = view.Backfill?.ToCore(),
            Alerts = view.Alerts.Read(alert => new JobAlert(alert.Kind, Instant(alert.At), alert.Cause)
            {
                Reason = MissReasons.FromCode(alert.Reason),
            }),
            Problem = view.Problem is { } found
                ? new(MissReasons.FromCode(found.Reason), found.Cause) { Since = Instant(found.HasSince, found.Since) }
                : null,
            Recent = recent,
            ConsecutiveFailures = ReadFailures(view.ConsecutiveFailures, last, recent),
            Fault = view.HasFault ? view.Fault : null,
            CooldownUntil = Instant(view.HasCooldownUntilAt, view.CooldownUntilAt),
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
            Attempts = { view.Attempts.Write(a => ToProto(a, job)) },
            Forced = view.Request.Forced,
            Overrides = view.Request.Overrides.ToProto(),
            By = view.Request.By,
            KillReason = view.Reason,
        };
    }

    public static ExecutionView ToCore(this Proto.OpenExecutionView view, JobId within)
    {
        var id = view.Id.ToCore(within);
        return new ExecutionView(id, MapEnum(view.Trigger), view.Revision, view.Attempts.Read(a => ToCore(a, id.Job)))
        {
            Reason = view.KillReason,
            Request = new RunRequest(view.Forced, ToCoreOrNone(view.Overrides)) { By = view.By },
        };
    }

    private static Proto.OpenExecutionView ToOpenView(ExecutionView view) => view.ToProto(default);

    private static ExecutionView ToCore(Proto.OpenExecutionView view) => view.ToCore(default);

    [MapNestedProperties(nameof(ExecutionView.Request))]
    public static partial Proto.ExecutionView ToProto(this ExecutionView model);

    public static ExecutionView ToCore(this Proto.ExecutionView view)
    {
        var id = view.Id.ToCore();
        return new ExecutionView(id, MapEnum(view.Trigger), view.Revision, view.Attempts.Read(a => ToCore(a, id)))
        {
            Outcome = view.HasOutcome ? MapEnum(view.Outcome) : null,
            Reason = view.Reason,
            Request = new RunRequest(view.Forced, ToCoreOrNone(view.Overrides))
            {
                By = view.By,
                InPlaceOf = view.InPlaceOf?.Suffix,
            },
        };
    }

    private static string MapOutcome(DueTimeOutcome outcome) => outcome.ToString();

    [MapProperty(nameof(AccountingEntry.Due), nameof(AccountingEntry.Due), Use = nameof(Seconds))]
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
            StartedAt = Instant(entry.HasStartedAt, entry.StartedAt),
            ToStartAt = Instant(entry.HasToStartAt, entry.ToStartAt),
            DecidedAt = Instant(entry.HasDecidedAt, entry.DecidedAt),
            Candidates = entry.Candidates?.ToCore(),
            Suffix = entry.Suffix,
        };

    private static string MapStatus(NodeStatus status) => status.ToWireName();

    private static NodeStatus MapStatus(string name) => NodeStatusNames.Parse(name);

    public static partial Proto.NodeView ToProto(this NodeView model);

    public static NodeView ToCore(this Proto.NodeView view) =>
        Plain(view) with
        {
            Armed = view.HasArmed ? view.Armed : null,
            Running = view.HasRunning ? view.Running : null,
            Queued = view.HasQueued ? view.Queued : null,
            ClockOffset = view.HasClockOffset ? Duration(view.ClockOffset) : null,
            MaxRunning = view.HasMaxRunning ? view.MaxRunning : null,
            Disagreement = view.HasDisagreement ? view.Disagreement : null,
            Version = view.HasVersion ? view.Version : null,
        };

    [UserMapping(Default = false)]
    private static partial NodeView Plain(Proto.NodeView proto);

    private static Proto.OpenAttemptView ToProto(AttemptView view, JobId job)
    {
        var proto = new Proto.OpenAttemptView
        {
            Id = view.Id.ToProto(job),
            State = view.State.ToWireName(),
            StartAt = Millis(view.StartAt ?? view.Id.Execution.Due),
            Result = view.Result?.ToProto(),
            Reason = view.Result is null ? view.Reason : "",
        };
        if (view.StartedAt is { } started)
            proto.StartedAt = Millis(started);
        if (view.PlannedAt is { } planned)
            proto.PlannedAt = Millis(planned);
        if (view.AwaitedUntil is { } until)
            proto.AwaitedUntil = Millis(until);
        return proto;
    }

    private static AttemptView ToCore(Proto.OpenAttemptView view, JobId job) =>
        new(
            view.Id.ToCore(job),
            ToAttemptState(view.State),
            Instant(view.StartAt),
            Instant(view.HasStartedAt, view.StartedAt),
            view.Result is null ? null : view.Result.ToCore()
        )
        {
            Reason = view.Reason,
            PlannedAt = Instant(view.HasPlannedAt, view.PlannedAt),
            AwaitedUntil = Instant(view.HasAwaitedUntil, view.AwaitedUntil),
        };

    private static Proto.AttemptView? ToProto(AttemptView view)
    {
        var proto = new Proto.AttemptView
        {
            Node = view.Id.Node,
            Number = view.Id.Number,
            State = view.State.ToWireName(),
            Reason = view.Reason,
            OutputCut = view.OutputCut,
        };
        if (view.StartAt is { } start)
            proto.StartAt = Millis(start);
        if (view.StartedAt is { } started)
            proto.StartedAt = Millis(started);
        if (view.Result is { } result)
        {
            proto.Outcome = MapEnum(result.Outcome);
            proto.FinishedAt = Millis(result.FinishedAt);
        }
        if (view.Result?.Usage is { } usage)
            proto.Usage = usage.ToProto();
        if (view.Result?.ExitCode is { } code)
            proto.ExitCode = code;
        if (view.Output is { } output)
            proto.Output = output;
        if (view.AwaitedUntil is { } until)
            proto.AwaitedUntil = Millis(until);
        return proto;
    }

    private static AttemptView ToCore(Proto.AttemptView view, ExecutionId execution)
    {
        var started = Instant(view.HasStartedAt, view.StartedAt);
        var result = view.HasOutcome
            ? new AttemptResult(
                MapEnum(view.Outcome),
                view.HasExitCode ? view.ExitCode : null,
                view.Reason,
                started,
                Instant(view.FinishedAt)
            )
            {
                Usage = view.Usage?.ToCore(),
            }
            : null;
        return new AttemptView(
            new AttemptId(execution, view.Node, view.Number),
            ToAttemptState(view.State),
            Instant(view.HasStartAt, view.StartAt),
            started,
            result
        )
        {
            Reason = view.Reason,
            Output = view.HasOutput ? view.Output : null,
            OutputCut = view.OutputCut,
            AwaitedUntil = Instant(view.HasAwaitedUntil, view.AwaitedUntil),
        };
    }
}
