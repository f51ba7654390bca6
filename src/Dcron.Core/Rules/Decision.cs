using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>What the rules decided for one job: the events to persist, the state after them, and the answer to whoever asked.</summary>
/// <param name="context">What the rules know of the world. It stays the same until the decision is made.</param>
public sealed class Decision(JobState? state, PlanningContext context)
{
    private readonly List<Step> steps = new(capacity: 2);

    internal PlanningContext Context { get; } = context;

    internal DateTimeOffset Now => Context.Now;

    public JobState? State { get; private set; } = state;

    public IReadOnlyList<Step> Steps => steps;

    public IEnumerable<JobEvent> Events => steps.Select(s => s.Event);

    /// <summary>Null where nobody asked.</summary>
    public JobReply? Reply { get; private set; }

    internal JobState Job => State ?? throw new InvalidOperationException("The job does not exist.");

    internal Decision Emit(JobEvent e)
    {
        steps.Add(new Step(State, e));
        State = JobState.Apply(State, e);
        return this;
    }

    /// <summary>From here on these are the calendars that apply.</summary>
    internal void Bind(CalendarCatalogue calendars)
    {
        if (State is not null) State = State.Bind(calendars);
    }

    internal Decision Answer(JobReply reply)
    {
        Reply = reply;
        return this;
    }
}

/// <summary>One event of a decision, and the state that it found.</summary>
public readonly record struct Step(JobState? Before, JobEvent Event);

/// <summary>What the rules need to know of the world.</summary>
/// <param name="ArmAhead">How long before its due time an attempt is handed to its executor.</param>
/// <param name="NoNodeGrace">How long past its due time an execution waits for an eligible node before it is skipped.</param>
/// <param name="Nodes">Executors that can take work now, ordered by name.</param>
public sealed record PlanningContext(DateTimeOffset Now, TimeSpan ArmAhead, TimeSpan NoNodeGrace, IReadOnlyList<NodeInfo> Nodes)
{
    /// <summary>Due times up to here are planned now.</summary>
    public DateTimeOffset Horizon => Now + ArmAhead;

    /// <summary>Every calendar that there is.</summary>
    public CalendarCatalogue Calendars { get; init; } = CalendarCatalogue.Empty;

    /// <summary>When this scheduler took the job over. Executors need a moment to report to it, so nothing is skipped for want of a node before the grace has passed from here.</summary>
    public DateTimeOffset Since { get; init; } = DateTimeOffset.MinValue;

    /// <summary>Some executors have not reported to this new scheduler yet, and are about to.</summary>
    public bool AwaitsNodes { get; init; }

    /// <summary>
    /// Whether a due time had better wait for those: else the first that report would get all the work, and a job for all nodes would run on them alone.
    /// </summary>
    internal bool IsTooEarlyFor(Target target, DateTimeOffset due) => AwaitsNodes && (target.Nodes != 1 || due > Now.AddSeconds(3));

    /// <summary>Executors that stop or have stopped, and have not come back.</summary>
    public ImmutableArray<StoppedNode> Stopped { get; init; } = [];

    /// <summary>
    /// Since when a job that wants a node from some instant on waits for want of one. A node that stops does its last work meanwhile, and after
    /// a crash would have been back by now: the wait begins when it has left.
    /// </summary>
    internal DateTimeOffset WithoutNodeSince(Target target, DateTimeOffset from)
    {
        var since = Instants.Later(from, Since);
        foreach (var stopped in Stopped)
            if (stopped.LeftAt > since && Targeting.Matches(target, stopped.Node)) since = stopped.LeftAt;
        return since;
    }

    /// <summary>Whether an executor has said that an attempt runs; such an attempt is not revoked.</summary>
    public Func<AttemptId, bool> HasStarted { get; init; } = _ => false;

    /// <summary>Which jobs run after which.</summary>
    public ImmutableDictionary<JobId, ImmutableArray<JobId>> Followers { get; init; } = ImmutableDictionary<JobId, ImmutableArray<JobId>>.Empty;

    internal ImmutableArray<JobId> FollowersOf(JobId job) => Followers.GetValueOrDefault(job, []);

    /// <summary>Why the job at hand is quarantined: its present schedule cannot be asked what is due. Null: it is not.</summary>
    public string? Fault { get; init; }

    /// <summary>What is known of slots under limits.</summary>
    public SlotState Slots { get; init; } = NoSlots;

    private static readonly SlotState NoSlots = new(SlotLimits.None);

    /// <summary>How much beyond its own rate a job may fire.</summary>
    public RunawayLimits Runaway { get; init; } = RunawayLimits.Off;

    /// <summary>The latest known store rollback; null: none.</summary>
    public StoreRollback? Rollback { get; init; }

    /// <summary>The pauses of a label's jobs or of all.</summary>
    public PauseRules PauseRules { get; init; } = PauseRules.None;
}
