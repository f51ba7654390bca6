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
    private const int MinArmed = 2;

    private readonly Queue<SteadyFire> armed;
    private readonly (DateTimeOffset Due, DateTimeOffset At)[] last = new (DateTimeOffset, DateTimeOffset)[
        JobState.MaxLastOutcomes
    ];
    private readonly DateTimeOffset firstDue;
    private DateTimeOffset cursor;
    private DateTimeOffset lastSuccess;
    private RecentOutcomes recent;
    private JobRate rate;
    private Durations durations;
    private long succeeded;
    private JobState? state;

    private SteadyJob(JobState job)
    {
        InitialState = job with { Open = [] };
        state = job;
        cursor = job.Cursor;
        recent = job.Recent;
        rate = job.Rate;
        NextDue = job.NextDue;
        firstDue = job.Open[0].Due;
        durations = job.Counters.Durations;

        // Leave room for executions planned before the first one ends.
        armed = new Queue<SteadyFire>(job.Open.Length + 2);
        foreach (var open in job.Open)
            armed.Enqueue(SteadyFire.FromAttempt(open.Attempts[0]));
    }

    /// <summary>
    /// The job's state on entering the fast path, without its executions. Its definition and revision are still
    /// current.
    /// </summary>
    public JobState InitialState { get; }

    public DateTimeOffset? NextDue { get; private set; }

    public int ArmedCount => armed.Count;

    public bool WasDueBy(DateTimeOffset instant) => armed.TryPeek(out var oldest) && oldest.Due <= instant.UtcTicks;

    /// <summary>False if there are no armed executions.</summary>
    public bool IsArmedWithin(DateTimeOffset after, DateTimeOffset through) =>
        armed.Count > 0 && !WasDueBy(after) && cursor <= through;

    /// <summary>The current state, as the rules would have computed it.</summary>
    public JobState State => state ??= ToState();

    private (DateTimeOffset Due, DateTimeOffset At) Latest => last[(succeeded - 1) % last.Length];

    private DateTimeOffset EarliestStart
    {
        get
        {
            if (succeeded > 0)
                return Latest.At;
            return InitialState.Last is [var latest, ..] ? latest.At : DateTimeOffset.MinValue;
        }
    }

    /// <summary>Returns null if the job does not qualify for the fast path.</summary>
    public static SteadyJob? TryCreate(JobState job, PlanningContext context)
    {
        if (
            job
            is not {
                Open.Length: >= MinArmed,
                Pause: null,
                Deleted: false,
                EndedAhead.IsEmpty: true,
                DependentInbox.Joins.IsEmpty: true
            }
        )
            return null;
        if (job.Backfill is { EndedAt: null } || job.Last is not ([] or [{ Outcome: Outcome.Succeeded }, ..]))
            return null;
        var definition = job.Definition;
        if (definition is not { Exclusions: null, Target.Nodes: 1 })
            return null;
        if (definition.Overlap != OverlapPolicy.Allow && !OverlapRules.IsEnforcedByExecutor(definition))
            return null;
        if (
            context.Slots.IsLimited(definition)
            || !context.DependentsOf(job.Name).IsEmpty
            || !HasOnlyPlainArmedExecutions(job)
        )
            return null;
        return JobFields.OffFastPath.FindFirstSetField(definition) is null ? new SteadyJob(job) : null;
    }

    /// <summary>
    /// Plans <see cref="NextDue"/>. Returns null if it is beyond the horizon or needs the full rules.
    /// </summary>
    public JobEvent.ExecutionPlanned? Plan(PlanningContext context)
    {
        if (NextDue is not { } due || due > context.Horizon || due <= context.Rollback?.Through)
            return null;
        if (context.Runaway.Floor > 0 && rate.Count > context.Runaway.Floor)
            return null;
        var definition = InitialState.Definition;
        // Plan slightly late due times here too, so that a lagging scheduler does not slow down further.
        if (
            Misfires.IsMisfire(due, context.Now)
            || (definition.Overlap != OverlapPolicy.Allow && (due <= context.Now || due < EarliestStart))
        )
            return null;
        var id = ExecutionId.Scheduled(definition.Name, due);
        if (NodeFor(id, context) is not { } node)
            return null;

        var attempt = new PlannedAttempt(node.Name, node.Incarnation, 1, definition.GetPlannedStart(due));
        var minute = rate.GetWindowAt(context.Now);
        NextDue = definition.NextDue(due);
        cursor = due;
        rate = minute with { Count = minute.Count + 1 };
        state = null;
        armed.Enqueue(
            new SteadyFire(node.Name, node.Incarnation, due.UtcTicks, attempt.StartAt.UtcTicks, context.Now.UtcTicks)
        );
        return new JobEvent.ExecutionPlanned(id.Job, context.Now, id, Trigger.Schedule, [attempt]);
    }

    /// <summary>
    /// Ends the oldest execution as succeeded. Returns null if the result needs the full rules, because it is for
    /// another execution or is not a plain success.
    /// </summary>
    public SteadyEnd? TryRecordSuccess(Incarnation on, AttemptId id, AttemptResult result, PlanningContext context)
    {
        var job = id.Execution.Job;
        var due = id.Execution.Due;
        var now = context.Now;
        if (result is not { Outcome: Outcome.Succeeded, Reason: "", StartedAt: not null } || due > now)
            return null;
        if (!armed.TryPeek(out var fire) || !fire.Matches(on, id) || !context.DependentsOf(job).IsEmpty)
            return null;

        armed.Dequeue();
        if (InitialState.Definition.Overlap != OverlapPolicy.Allow)
            fire = fire with { StartAt = Math.Max(fire.StartAt, EarliestStart.UtcTicks) };
        last[succeeded++ % last.Length] = (due, now);
        lastSuccess = result.FinishedAt;
        durations = durations.Add(result);
        recent = recent.With(Outcome.Succeeded);
        state = null;
        return new SteadyEnd(job, InitialState.Revision, fire, result, now);
    }

    public bool IsAttemptArmedOn(Incarnation on, AttemptId id)
    {
        foreach (var fire in armed)
            if (fire.Matches(on, id))
                return true;
        return false;
    }

    public bool HasAttemptsOn(Incarnation on)
    {
        foreach (var fire in armed)
            if (fire.On == on)
                return true;
        return false;
    }

    public IEnumerable<Incarnation> Processes => armed.Select(fire => fire.On);

    /// <summary>Whether the execution ended while the job was on the fast path.</summary>
    public bool HasEnded(ExecutionId id) =>
        succeeded > 0 && id.Suffix is "" && id.Due >= firstDue && id.Due <= Latest.Due;

    /// <summary>
    /// Whether <paramref name="job"/> is still this instance's <see cref="State"/>, unchanged by any rule.
    /// </summary>
    public bool IsCurrentState(JobState? job) => job is not null && ReferenceEquals(job, state);

    private static bool HasOnlyPlainArmedExecutions(JobState job)
    {
        var after = DateTimeOffset.MinValue;
        foreach (var open in job.Open)
        {
            if (open is not { Trigger: Trigger.Schedule, Withdrawn: false, KillReason: null, Attempts: [var attempt] })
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

    private NodeInfo? NodeFor(ExecutionId id, PlanningContext context)
    {
        var definition = InitialState.Definition;
        if (definition.Overlap == OverlapPolicy.Allow || armed.Count == 0)
            return Targeting.Choose(definition.EffectiveTarget, context.Nodes, id) is [var chosen] ? chosen : null;
        return armed.Count < OverlapRules.MaxQueued
            ? OverlapRules.EligibleNode(definition, context, armed.Peek().On)
            : null;
    }

    private JobState ToState()
    {
        var open = ImmutableArray.CreateBuilder<OpenExecution>(armed.Count);
        foreach (var fire in armed)
            open.Add(fire.ToExecution(InitialState.Name, InitialState.Revision, result: null));
        return InitialState with
        {
            Cursor = cursor,
            Rate = rate,
            Open = open.MoveToImmutable(),
            Recent = recent,
            Last = LastOutcomes(),
            StartedThrough =
                succeeded > 0 && Latest.Due > InitialState.StartedThrough ? Latest.Due : InitialState.StartedThrough,
            Counters =
                succeeded > 0
                    ? InitialState.Counters with
                    {
                        Succeeded = InitialState.Counters.Succeeded + succeeded,
                        LastSuccess = lastSuccess,
                        Durations = durations,
                    }
                    : InitialState.Counters,
        };
    }

    private ImmutableArray<LastOutcome> LastOutcomes()
    {
        var outcomes = ImmutableArray.CreateBuilder<LastOutcome>(
            (int)Math.Min(last.Length, succeeded + InitialState.Last.Length)
        );
        for (var number = succeeded - 1; number >= 0 && outcomes.Count < last.Length; number--)
        {
            var (due, at) = last[number % last.Length];
            outcomes.Add(new LastOutcome(ExecutionId.Scheduled(InitialState.Name, due), Outcome.Succeeded, "", at));
        }

        outcomes.AddRange(InitialState.Last, outcomes.Capacity - outcomes.Count);
        return outcomes.MoveToImmutable();
    }
}
