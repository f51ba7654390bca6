using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>The result of applying the rules to one job: the events to persist, the new state and the reply.</summary>
/// <param name="context">The cluster state that the rules use. It does not change during the decision.</param>
public sealed class Decision(JobState? state, PlanningContext context)
{
    private readonly List<Step> steps = new(capacity: 2);

    internal PlanningContext Context { get; } = context;

    internal DateTimeOffset Now => Context.Now;

    public JobState? State { get; private set; } = state;

    public IReadOnlyList<Step> Steps => steps;

    public IEnumerable<JobEvent> Events => steps.Select(s => s.Event);

    /// <summary>Null if no client command caused the decision.</summary>
    public JobReply? Reply { get; private set; }

    internal JobState Job => State ?? throw new InvalidOperationException("The job does not exist.");

    internal Decision Emit(JobEvent e)
    {
        steps.Add(new Step(State, e));
        State = JobState.Apply(State, e);
        return this;
    }

    /// <summary>Applies these calendars for the rest of the decision.</summary>
    internal void BindCalendars(CalendarCatalogue calendars)
    {
        if (State is not null)
            State = State.BindCalendars(calendars);
    }

    internal Decision WithReply(JobReply reply)
    {
        Reply = reply;
        return this;
    }
}

/// <summary>One event of a decision, and the job's state before it.</summary>
public readonly record struct Step(JobState? StateBefore, JobEvent Event);

/// <summary>The time, settings and cluster state that the scheduling rules use.</summary>
/// <param name="ArmAhead">How long before its due time an attempt is handed to its executor.</param>
/// <param name="DefaultNodeWaitTimeout">How long past its due time an execution waits for an eligible node before it is
/// skipped.</param>
/// <param name="Nodes">Executors that can take work now, ordered by name.</param>
public sealed record PlanningContext(
    DateTimeOffset Now,
    TimeSpan ArmAhead,
    TimeSpan DefaultNodeWaitTimeout,
    IReadOnlyList<NodeInfo> Nodes
)
{
    /// <summary>Due times up to this instant are planned now.</summary>
    public DateTimeOffset PlanningHorizon => Now + ArmAhead;

    /// <summary>All calendars of the cluster.</summary>
    public CalendarCatalogue Calendars { get; init; } = CalendarCatalogue.Empty;

    /// <summary>When this scheduler took over the job. The grace period for a missing node starts no earlier, because
    /// executors need time to report.</summary>
    public DateTimeOffset SchedulerActiveSince { get; init; } = DateTimeOffset.MinValue;

    /// <summary>Whether this new scheduler is still waiting for some executors to report.</summary>
    public bool IsAwaitingExecutorReports { get; init; }

    /// <summary>The time that executors get to report to a new scheduler. Thousands of them need longer than the usual
    /// grace period.</summary>
    public static readonly TimeSpan ReconnectionPeriod = TimeSpan.FromMinutes(1);

    /// <summary>Whether a live executor has yet to report to this scheduler, however long ago it took over.</summary>
    public bool AreReportsMissing { get; init; }

    /// <summary>Whether a due time should wait for the executors that have not reported yet. Without the wait, the
    /// first executor to report would get all the work, and a job that targets all nodes would miss the
    /// others.</summary>
    internal bool ShouldWaitForNodes(Target target, DateTimeOffset due) =>
        (IsAwaitingExecutorReports && (target.Nodes != 1 || due > Now.AddSeconds(3)))
        || (IsAwaitingExpectedNodes && target.Nodes is null);

    /// <summary>Whether this new scheduler is still reading <see cref="ExpectedNodes"/>.</summary>
    public bool IsAwaitingExpectedNodes { get; init; }

    /// <summary>The executors that belong to the cluster, whether or not they are connected, without drained and
    /// retired ones. One that is not in <see cref="Nodes"/> is absent. Their incarnations have no meaning.</summary>
    public IReadOnlyCollection<NodeInfo> ExpectedNodes { get; init; } = [];

    /// <summary>Whether a node is known to be retired, so that nothing waits for it.</summary>
    public Func<string, bool> IsNodeRetired { get; init; } = _ => false;

    /// <summary>Executors that are stopping or stopped, and have not returned, by name.</summary>
    public IReadOnlyDictionary<string, StoppedNode> StoppedNodes { get; init; } =
        ImmutableDictionary<string, StoppedNode>.Empty;

    /// <summary>When a job's wait for a node begins, given that it needs one from <paramref name="from"/>. If a
    /// matching node shuts down gracefully, the wait begins only once it has left, because it cannot restart while it
    /// finishes its work.</summary>
    internal DateTimeOffset GetNodeWaitStart(Target target, DateTimeOffset from)
    {
        var since = Instants.Later(from, SchedulerActiveSince);
        if (StoppedNodes.Count == 0)
            return since;
        var allowed = target.AllowedNodes?.Select(StoppedNodes.GetValueOrDefault) ?? StoppedNodes.Values;
        foreach (var stopped in allowed)
            if (stopped?.LeftAt > since && Targeting.Matches(target, stopped.Node.Tags))
                since = stopped.LeftAt;
        return since;
    }

    /// <summary>Whether an executor has reported an attempt as running. Such an attempt is not revoked.</summary>
    public Func<AttemptId, bool> HasAttemptStarted { get; init; } = _ => false;

    /// <summary>A job's attempts whose results the scheduler has yet to apply, and when it learned that they ended.</summary>
    public Func<JobId, IReadOnlyDictionary<AttemptId, DateTimeOffset>> GetAnnouncedResults { get; init; } =
        _ => ImmutableDictionary<AttemptId, DateTimeOffset>.Empty;

    /// <summary>The dependent jobs of each job.</summary>
    public ImmutableDictionary<JobId, ImmutableArray<JobId>> Dependents { get; init; } =
        ImmutableDictionary<JobId, ImmutableArray<JobId>>.Empty;

    internal ImmutableArray<JobId> GetDependents(JobId job) => Dependents.GetValueOrDefault(job, []);

    /// <summary>Null unless the current job is quarantined, in which case its schedule cannot be evaluated.</summary>
    public string? QuarantineReason { get; init; }

    /// <summary>The known state of slots under concurrency limits.</summary>
    public SlotState Slots { get; init; } = NoSlots;

    private static readonly SlotState NoSlots = new(SlotLimits.None);

    /// <summary>How far a job may exceed its schedule's rate.</summary>
    public RunawayLimits RunawayLimits { get; init; } = RunawayLimits.Disabled;

    /// <summary>The latest known store rollback, if any.</summary>
    public StoreRollback? LatestStoreRollback { get; init; }

    /// <summary>Pauses that apply to all jobs with a label, or to all jobs.</summary>
    public PauseRules PauseRules { get; init; } = PauseRules.None;
}
