using System.Collections.Immutable;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Rules;

/// <summary>Drives the scheduling rules for one job with a fake clock, which starts at 12:00:00 on a Monday.</summary>
internal sealed class Story
{
    public static readonly DateTimeOffset Noon = new(2026, 3, 2, 12, 0, 0, TimeSpan.Zero);

    private readonly HashSet<AttemptId> started = [];

    public JobState? State { get; private set; }

    public JobState Job => State!;

    public DateTimeOffset Now { get; set; } = Noon;

    public TimeSpan ArmAhead { get; init; } = TimeSpan.FromSeconds(15);

    public List<NodeInfo> Nodes { get; set; } = [Node("a", 1)];

    public List<NodeInfo> Expected { get; init; } = [];

    public HashSet<string> Retired { get; } = [];

    public DateTimeOffset ActiveSince { get; set; }

    public ImmutableArray<StoppedNode> Stopped { get; set; } = [];

    public List<JobEvent> Events { get; } = [];

    /// <summary>Jobs that depend on this job.</summary>
    public ImmutableArray<JobId> Dependents { get; set; } = [];

    public IEnumerable<JobEvent.ExecutionPlanned> Planned => Events.OfType<JobEvent.ExecutionPlanned>();

    public IEnumerable<JobEvent.DueTimesSkipped> Skips => Events.OfType<JobEvent.DueTimesSkipped>();

    public IEnumerable<JobEvent.ExecutionEnded> EndedExecutions => Events.OfType<JobEvent.ExecutionEnded>();

    public static NodeInfo Node(string name, long incarnation, params (string Key, string Value)[] tags) =>
        new(name, new Incarnation(incarnation), tags.ToImmutableSortedDictionary(t => t.Key, t => t.Value));

    public static JobDefinition Definition(string schedule) =>
        new()
        {
            Name = JobId.Parse("j"),
            Schedule = ScheduleParser.Parse(schedule, null, JobId.Parse("j")),
            Work = new ShellWork { Command = "true" },
        };

    public static Story Create(JobDefinition definition)
    {
        var story = new Story();
        story.Send(new JobCommand.Put(definition));
        return story;
    }

    public static Story OnThreeNodes(JobDefinition definition)
    {
        var story = new Story { Nodes = [Node("a", 1), Node("b", 2), Node("c", 3)] };
        story.Put(definition);
        return story;
    }

    /// <summary>Creates the definition of a job that depends on the given upstream jobs.</summary>
    public static JobDefinition DependentJob(AfterOn on, AfterJoin join, params string[] parents) =>
        Definition("@manually") with
        {
            Schedule = new AfterSchedule([.. parents.Select(JobId.Parse)], on, join),
        };

    public static Story Create(string schedule) => Create(Definition(schedule));

    public Story At(double seconds)
    {
        Now = Noon.AddSeconds(seconds);
        return this;
    }

    public JobReply Send(JobCommand command)
    {
        var decision = JobDecisions.Decide(State, command, Context);
        ApplyDecision(decision);
        return decision.Reply!;
    }

    public void Put(JobDefinition definition) => Send(new JobCommand.Put(definition));

    public void Pause() => Send(new JobCommand.Pause(JobId.Parse("j"), ""));

    public void Resume() => Send(new JobCommand.Resume(JobId.Parse("j")));

    public void Delete() => Send(new JobCommand.Delete(JobId.Parse("j")));

    public JobReply Run(string suffix) => Send(new JobCommand.Run(JobId.Parse("j"), suffix));

    /// <summary>Plans at the current time, as the scheduler does after every change to a job.</summary>
    public Story Plan()
    {
        ApplyRule(_ => { });
        return this;
    }

    public void StartCluster(TimeSpan doubtGrace) =>
        ApplyDecision(JobDecisions.HandleClusterStarted(Job, Context, doubtGrace));

    /// <summary>Plans an execution directly, without the schedule or the checks of a manual run.</summary>
    public void InjectExecution(string suffix)
    {
        var e = new JobEvent.ExecutionPlanned(
            Job.Name,
            Now,
            new ExecutionId(Job.Name, Now, suffix),
            Trigger.Manual,
            [new PlannedAttempt(Nodes[0].Name, Nodes[0].Incarnation, 1, Now)]
        );
        Events.Add(e);
        State = JobState.Apply(State, e);
    }

    public void MarkStarted(AttemptId id) => started.Add(id);

    public void Finish(AttemptId id, Outcome outcome) =>
        FinishWith(id, new AttemptResult(outcome, null, $"it was {outcome}", Now.AddMilliseconds(-10), Now));

    public void FinishWith(AttemptId id, AttemptResult result) =>
        ApplyRule(d => AttemptResultRules.FinishAttempt(d, id, result));

    public void ConfirmDisarmed(AttemptId id) => ApplyRule(d => AttemptResultRules.HandleRevocationConfirmed(d, id));

    public void RefuseRevocation(AttemptId id) => ApplyRule(d => AttemptResultRules.HandleRevocationRefused(d, id));

    /// <summary>Confirms every pending revocation, as the executors would.</summary>
    public void DisarmAll()
    {
        foreach (
            var id in Job
                .Open.SelectMany(o => o.Attempts)
                .Where(a => a.Phase == AttemptPhase.Revoking)
                .Select(a => a.Id)
                .ToList()
        )
            ConfirmDisarmed(id);
    }

    public void ReceiveUpstreamResult(
        string parent,
        double dueSeconds,
        Outcome outcome = Outcome.Succeeded,
        long number = 1,
        string suffix = ""
    ) =>
        ApplyRule(d =>
            Joins.ApplyParentResults(
                d,
                JobId.Parse(parent),
                7,
                [new UndeliveredEnd(number, Noon.AddSeconds(dueSeconds), suffix, outcome, Now, [JobId.Parse("j")])]
            )
        );

    public void AcknowledgeDelivery(string dependent, long number) =>
        ApplyDecision(Joins.RecordDelivery(Job, Context, JobId.Parse(dependent), number));

    public void RemoveNode(string node)
    {
        var gone = Nodes.Single(n => n.Name == node);
        Nodes.Remove(gone);
        ApplyRule(d =>
            AttemptResultRules.HandleNodeGone(d, gone.Incarnation, stoppedBy: null, InDoubtPolicy.KeepNoneOpen)
        );
    }

    /// <summary>The node stays alive but gets no new attempts.</summary>
    public void DrainNode(string node)
    {
        var drained = Nodes.Single(n => n.Name == node);
        Nodes.Remove(drained);
        Expected.RemoveAll(n => n.Name == node);
        ApplyRule(d => AttemptResultRules.HandleNodeLeaving(d, drained.Incarnation));
    }

    public AttemptId FirstAttempt(double dueSeconds, string node = "a") =>
        new(ExecutionId.Scheduled(JobId.Parse("j"), Noon.AddSeconds(dueSeconds)), node, 1);

    /// <summary>Due times of the open executions, in seconds after noon.</summary>
    public double[] OpenDueTimes => [.. Job.Open.Select(o => Seconds(o.Due)).Order()];

    public static double Seconds(DateTimeOffset at) => (at - Noon).TotalSeconds;

    public CalendarCatalogue Calendars { get; private set; } = CalendarCatalogue.Empty;

    /// <summary>Replaces all calendars and notifies the job, as the scheduler does.</summary>
    public Story SetCalendars(params CalendarDefinition[] calendars)
    {
        Calendars = CalendarCatalogue.Create(Calendars.Version + 1, calendars);
        if (State is not null)
            ApplyDecision(JobDecisions.HandleCalendarsChanged(State, Context));
        return this;
    }

    public SlotState Slots { get; init; } = new(SlotLimits.None);

    public RunawayLimits Runaway { get; init; } = RunawayLimits.Disabled;

    public StoreRollback? Rollback { get; set; }

    public PauseRules Rules { get; private set; } = PauseRules.None;

    /// <summary>Replaces the pause rules and applies them to the job.</summary>
    public void SetPauseRules(PauseRules rules)
    {
        Rules = rules;
        ApplyRule(d => Pauses.ApplyPauseRules(d));
    }

    public DateTimeOffset? WakeAt => Planning.GetNextPlanningTime(Job, Job.NextDue, Context);

    public PlanningContext PlanningContext => Context;

    private PlanningContext Context =>
        new(Now, ArmAhead, TimeSpan.FromSeconds(10), Nodes)
        {
            HasAttemptStarted = started.Contains,
            Calendars = Calendars,
            ExpectedNodes = Expected,
            IsNodeRetired = Retired.Contains,
            SchedulerActiveSince = ActiveSince,
            StoppedNodes = Stopped.ToDictionary(stopped => stopped.Node.Name),
            PauseRules = Rules,
            LatestStoreRollback = Rollback,
            RunawayLimits = Runaway,
            Slots = Slots,
            Dependents = Dependents.IsEmpty
                ? ImmutableDictionary<JobId, ImmutableArray<JobId>>.Empty
                : ImmutableDictionary<JobId, ImmutableArray<JobId>>.Empty.Add(JobId.Parse("j"), Dependents),
        };

    public void ApplyRule(Action<Decision> rule)
    {
        var decision = new Decision(State, Context);
        rule(decision);
        Planning.PlanDueTimes(decision);
        ApplyDecision(decision);
    }

    private void ApplyDecision(Decision decision)
    {
        Events.AddRange(decision.Events);
        State = decision.State;
    }
}
