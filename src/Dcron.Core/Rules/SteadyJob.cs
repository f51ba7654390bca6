using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>A fast path for a frequent job that has several armed executions, which all succeed in order. It emits the
/// same events as the general rules, but mutates its state in place, because updating a <see cref="JobState"/>
/// allocates a dozen objects per execution. In any other case, the general rules continue from its
/// <see cref="State"/>.</summary>
/// <remarks>This is only an optimization. SteadyJobSpec verifies that its events and state equal those of the general
/// rules.</remarks>
public sealed class SteadyJob
{
    private const int MinArmedExecutions = 2;

    private readonly Queue<SteadyFire> armedExecutions;
    private readonly (DateTimeOffset Due, DateTimeOffset At)[] recentSuccesses = new (DateTimeOffset, DateTimeOffset)[
        JobState.MaxLastOutcomes
    ];
    private readonly DateTimeOffset firstDueTime;
    private DateTimeOffset lastPlannedDueTime;
    private DateTimeOffset lastPlannedAt;
    private DateTimeOffset lastSuccessAt;
    private RecentOutcomes recentOutcomes;
    private JobRate executionRate;
    private Durations durations;
    private long successCount;
    private JobState? cachedState;

    private SteadyJob(JobState job)
    {
        InitialState = job with { Open = [] };
        cachedState = job;
        lastPlannedDueTime = job.Cursor;
        lastPlannedAt = job.Open[^1].Attempts[0].PlannedAt!.Value;
        recentOutcomes = job.Recent;
        executionRate = job.Rate;
        NextDue = job.NextDue;
        firstDueTime = job.Open[0].Due;
        durations = job.Counters.Durations;

        // Leave room for executions planned before the first one ends.
        armedExecutions = new Queue<SteadyFire>(job.Open.Length + 2);
        foreach (var open in job.Open)
            armedExecutions.Enqueue(SteadyFire.FromAttempt(open.Attempts[0]));
    }

    /// <summary>The job's state on entering the fast path, without its executions. Its definition and revision are
    /// still current.</summary>
    public JobState InitialState { get; }

    public DateTimeOffset? NextDue { get; private set; }

    public int ArmedCount => armedExecutions.Count;

    public bool HasOpenExecutionDueBy(DateTimeOffset instant) =>
        armedExecutions.TryPeek(out var oldest) && oldest.DueTicks <= instant.UtcTicks;

    /// <summary>Whether all armed executions are due within the range. False if there are no armed
    /// executions.</summary>
    public bool AreAllArmedExecutionsDueWithin(DateTimeOffset after, DateTimeOffset through) =>
        armedExecutions.Count > 0 && !HasOpenExecutionDueBy(after) && lastPlannedDueTime <= through;

    /// <summary>The current state, as the rules would have computed it.</summary>
    public JobState State => cachedState ??= ToState();

    private (DateTimeOffset Due, DateTimeOffset At) LatestSuccess =>
        recentSuccesses[(successCount - 1) % recentSuccesses.Length];

    private DateTimeOffset EarliestStartWithoutOverlap
    {
        get
        {
            if (successCount > 0)
                return LatestSuccess.At;
            return InitialState.Last is [var latest, ..] ? latest.At : DateTimeOffset.MinValue;
        }
    }

    /// <summary>Returns null if the job does not qualify for the fast path.</summary>
    public static SteadyJob? TryCreate(JobState job, PlanningContext context)
    {
        if (job is not { Open.Length: >= MinArmedExecutions, Pause: null, Deleted: false })
            return null;
        if (!job.EndedAhead.IsEmpty || !job.DependentInbox.Joins.IsEmpty)
            return null;
        if (job.Backfill is { EndedAt: null } || job.Last is not ([] or [{ Outcome: Outcome.Succeeded }, ..]))
            return null;
        var definition = job.Definition;
        if (definition is not { Exclusions: null, Target.Nodes: 1 })
            return null;
        if (definition.Overlap != OverlapPolicy.Allow && !OverlapRules.IsEnforcedByExecutor(definition))
            return null;
        if (context.Slots.HasConcurrencyLimit(definition) || !context.GetDependents(job.Name).IsEmpty)
            return null;
        if (!HasOnlyPlainArmedExecutions(job))
            return null;
        return JobFields.UnsupportedByFastPath.FindFirstSetField(definition) is null ? new SteadyJob(job) : null;
    }

    /// <summary>Plans <see cref="NextDue"/>. Null if it is beyond the horizon or needs the full rules.</summary>
    public JobEvent.ExecutionPlanned? TryPlanNextExecution(PlanningContext context)
    {
        if (NextDue is not { } due || due > context.PlanningHorizon || due <= context.LatestStoreRollback?.Through)
            return null;
        var minLimit = context.RunawayLimits.MinLimitPerMinute;
        if (minLimit > 0 && executionRate.Count > minLimit)
            return null;
        var definition = InitialState.Definition;
        // Only misfires leave the fast path. Slightly late due times are still planned here, so that a lagging
        // scheduler does not slow down further.
        if (Misfires.IsMisfire(due, context.Now))
            return null;
        if (definition.Overlap != OverlapPolicy.Allow && (due <= context.Now || due < EarliestStartWithoutOverlap))
            return null;
        var id = ExecutionId.Scheduled(definition.Name, due);
        if (ChooseNode(id, context) is not { } node)
            return null;

        var attempt = new PlannedAttempt(node.Name, node.Incarnation, 1, definition.GetPlannedStart(due));
        var minute = executionRate.GetWindowAt(context.Now);
        NextDue = definition.NextDue(due);
        lastPlannedDueTime = due;
        lastPlannedAt = context.Now;
        executionRate = minute with { Count = minute.Count + 1 };
        cachedState = null;
        armedExecutions.Enqueue(
            new SteadyFire(node.Name, node.Incarnation, due.UtcTicks, attempt.StartAt.UtcTicks, context.Now.UtcTicks)
        );
        return new JobEvent.ExecutionPlanned(id.Job, context.Now, id, Trigger.Schedule, [attempt]);
    }

    /// <summary>Ends the oldest execution as succeeded. Returns null if the result needs the full rules, because it is
    /// for another execution or is not a plain success.</summary>
    public SteadyEnd? TryRecordSuccess(Incarnation on, AttemptId id, AttemptResult result, PlanningContext context)
    {
        var job = id.Execution.Job;
        var due = id.Execution.Due;
        var now = context.Now;
        if (result is not { Outcome: Outcome.Succeeded, Reason: "", StartedAt: not null } || due > now)
            return null;
        if (!armedExecutions.TryPeek(out var fire) || !fire.Matches(on, id) || !context.GetDependents(job).IsEmpty)
            return null;

        armedExecutions.Dequeue();
        if (InitialState.Definition.Overlap != OverlapPolicy.Allow)
            fire = fire with { StartAtTicks = Math.Max(fire.StartAtTicks, EarliestStartWithoutOverlap.UtcTicks) };
        recentSuccesses[successCount++ % recentSuccesses.Length] = (due, now);
        lastSuccessAt = result.FinishedAt;
        durations = durations.Add(result);
        recentOutcomes = recentOutcomes.Prepend(Outcome.Succeeded);
        cachedState = null;
        return new SteadyEnd(job, InitialState.Revision, fire, result, now);
    }

    public bool IsAttemptArmedOn(Incarnation on, AttemptId id)
    {
        foreach (var fire in armedExecutions)
            if (fire.Matches(on, id))
                return true;
        return false;
    }

    public bool HasAttemptsOn(Incarnation on)
    {
        foreach (var fire in armedExecutions)
            if (fire.ExecutorProcess == on)
                return true;
        return false;
    }

    public IEnumerable<Incarnation> ArmedExecutorProcesses => armedExecutions.Select(fire => fire.ExecutorProcess);

    /// <summary>Whether the execution ended while the job was on the fast path.</summary>
    public bool HasEnded(ExecutionId id) =>
        successCount > 0 && id.Suffix is "" && id.Due >= firstDueTime && id.Due <= LatestSuccess.Due;

    /// <summary>Whether the job is still this instance's <see cref="State"/>, unchanged by any rule.</summary>
    public bool IsCurrentState(JobState? job) => job is not null && ReferenceEquals(job, cachedState);

    private static bool HasOnlyPlainArmedExecutions(JobState job)
    {
        var after = DateTimeOffset.MinValue;
        foreach (var open in job.Open)
        {
            if (
                open
                is not {
                    Trigger: Trigger.Schedule,
                    Withdrawn: false,
                    KillReason: null,
                    KillReasonsByNode: null,
                    Attempts: [var attempt]
                }
            )
                return false;
            if (attempt is not { Phase: AttemptPhase.Armed, Id.Number: 1, PlannedAt: not null })
                return false;
            if (open.Revision != job.Revision || open.Due <= after || open.Due > job.Cursor)
                return false;
            if (job.Definition.Overlap != OverlapPolicy.Allow && attempt.On != job.Open[0].Attempts[0].On)
                return false;
            after = open.Due;
        }

        return true;
    }

    private NodeInfo? ChooseNode(ExecutionId id, PlanningContext context)
    {
        var definition = InitialState.Definition;
        var chosen = Targeting.ChooseNodes(definition.EffectiveTarget, context.Nodes, id) is [var node] ? node : null;
        if (definition.Overlap == OverlapPolicy.Allow || armedExecutions.Count == 0)
            return chosen;
        // The job may have to move: see OverlapRules.GetMoveDeadline.
        if (chosen?.AvailableSince > lastPlannedAt)
            return null;
        return armedExecutions.Count < OverlapRules.MaxQueuedExecutions
            ? OverlapRules.GetNodeIfEligible(definition, context, armedExecutions.Peek().ExecutorProcess)
            : null;
    }

    private JobState ToState()
    {
        var open = ImmutableArray.CreateBuilder<OpenExecution>(armedExecutions.Count);
        foreach (var fire in armedExecutions)
            open.Add(fire.ToExecution(InitialState.Name, InitialState.Revision, result: null));
        return InitialState with
        {
            Cursor = lastPlannedDueTime,
            Rate = executionRate,
            Open = open.MoveToImmutable(),
            Recent = recentOutcomes,
            Last = BuildLastOutcomes(),
            StartedThrough =
                successCount > 0 && LatestSuccess.Due > InitialState.StartedThrough
                    ? LatestSuccess.Due
                    : InitialState.StartedThrough,
            Counters =
                successCount > 0
                    ? InitialState.Counters with
                    {
                        Succeeded = InitialState.Counters.Succeeded + successCount,
                        LastSuccess = lastSuccessAt,
                        Durations = durations,
                    }
                    : InitialState.Counters,
        };
    }

    private LastOutcomeList BuildLastOutcomes()
    {
        var outcomes = InitialState.Last;
        for (var number = Math.Max(0, successCount - recentSuccesses.Length); number < successCount; number++)
        {
            var (due, at) = recentSuccesses[number % recentSuccesses.Length];
            outcomes = outcomes.WithLatest(
                new(ExecutionId.Scheduled(InitialState.Name, due), Outcome.Succeeded, "", at)
            );
        }

        return outcomes;
    }
}
