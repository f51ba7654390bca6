using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Settings;
using Dcron.Actors.Upgrades;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Actors.Tests.Simulation.Crontabs;

/// <summary>Machines with watched crontabs and a scheduler, in one thread. At every start it checks that nothing runs
/// twice (P1), and that nothing runs after its pause was acknowledged (P5).</summary>
internal sealed class CrontabWorld : IDisposable
{
    public static readonly DateTimeOffset Origin = new(2026, 3, 2, 10, 0, 0, TimeSpan.Zero);

    private readonly List<PartitionEvents> journal = [];
    private readonly List<PauseRules> pauses = [];
    private readonly Dictionary<JobId, JobCommand> lastCommands = [];
    private readonly HashSet<JobId> acknowledgedPauses = [];
    private readonly Dictionary<(ExecutionId, string Node), (int Number, string Command)> lastStarts = [];
    private readonly List<CalendarEntry> calendars = [];
    private long number;
    private StoreRollback? rollback;

    public CrontabWorld() => Scheduler = NewScheduler(1);

    public DateTimeOffset Now { get; set; } = Origin.AddMilliseconds(100);

    public SimulatedScheduler Scheduler { get; private set; }

    /// <summary>The storage format gate that the next scheduler uses, or null to allow every format.</summary>
    public FormatGate? Formats { get; set; }

    /// <summary>Takes effect with the next scheduler.</summary>
    public DependencyGraph Dependencies { get; } = new();

    /// <summary>Takes effect with the next scheduler.</summary>
    public DcronSettings SchedulerSettings { get; set; } = SimulatedScheduler.Settings;

    public Dictionary<JobId, string> CommandOverrides { get; } = [];

    public List<Machine> Machines { get; } = [];

    public HashSet<Incarnation> Members { get; } = [];

    public List<(AttemptId Id, string Command)> Starts { get; } = [];

    public IEnumerable<JobEvent> Events => journal.SelectMany(entry => entry.Events);

    /// <summary>Runs the health checks. It is null unless a spec sets it, because health checks slow the simulation
    /// down.</summary>
    public HealthObserver? Health { get; set; }

    public long NextNumber() => ++number;

    public void Dispose() => Machines.ForEach(machine => machine.Crontabs.Dispose());

    public JobState? FindJob(JobId id) => Scheduler.Partition.Jobs.Find(id);

    /// <summary>The due times that started, in seconds since <see cref="Origin"/>.</summary>
    public int[] GetStartedSeconds(JobId job) =>
        [
            .. Starts
                .Select(start => start.Id.Execution)
                .Where(id => id.Job == job)
                .Select(id => (int)(id.Due - Origin).TotalSeconds),
        ];

    public DateTimeOffset? CronStoppedAt { get; set; }

    public Machine AddMachine(string name, params Line[] lines) => AddMachine(name, isOnline: true, lines);

    public Machine AddMachine(string name, bool isOnline, params Line[] lines)
    {
        var machine = new Machine(name, this);
        Machines.Add(machine);
        machine.SetOnline(isOnline);
        machine.WriteCrontab(lines);
        machine.Start();
        return machine;
    }

    public void Run(double seconds, double step = 0.25)
    {
        for (var until = Now.AddSeconds(seconds); Now < until; )
        {
            Now = Now.AddSeconds(step);
            Scheduler.Decide(Now);
            Scheduler.Persist(Now);
            foreach (var machine in Machines)
                machine.Tick();
            if (Health?.IsDue(Now) == true)
                Observe(Health);
        }
    }

    public void SendCommand(JobCommand command, Action<JobReply>? answered = null)
    {
        if (command is JobCommand.Pause or JobCommand.Resume)
        {
            lastCommands[command.Job] = command;
            acknowledgedPauses.Remove(command.Job);
        }

        Scheduler.Tell(new RoutedCommand(command, new CallbackActorRef("client", reply =>
                {
                    var isLatest =
                        command is JobCommand.Pause { Until: null }
                        && ReferenceEquals(lastCommands.GetValueOrDefault(command.Job), command);
                    if (
                        isLatest
                        && reply is JobReply.Accepted { Unreached.Count: 0 }
                        && FindJob(command.Job) is { Deleted: false }
                    )
                        acknowledgedPauses.Add(command.Job);
                    answered?.Invoke((JobReply)reply);
                })));
    }

    public JobReply Ask(JobCommand command)
    {
        List<JobReply> replies = [];
        SendCommand(command, replies.Add);
        for (var i = 0; i < 100 && replies.Count == 0; i++)
            Run(0.25);
        return Assert.Single(replies);
    }

    /// <summary>Replaces the scheduler with one in the next term.</summary>
    /// <param name="written">Whether the old scheduler first persists its pending decisions, without sending their
    /// orders and replies.</param>
    /// <param name="restored">Whether the store is replaced by an empty one.</param>
    public void FailOver(bool written = false, bool restored = false)
    {
        if (written && Scheduler.Decide(Now))
            Scheduler.Persist(Now, conclude: false);
        if (restored)
            journal.Clear();
        Scheduler = NewScheduler(Scheduler.Term + 1);
        foreach (var machine in Machines)
            machine.Connect();
        Scheduler.Tell(new NodesKnown([.. Members]));
    }

    /// <summary>Fails over to a store that has lost the entries of the last seconds.</summary>
    public void RollBack(double seconds)
    {
        journal.RemoveAll(entry => entry.Events.Any(e => e.At > Now.AddSeconds(-seconds)));
        rollback = new(Now, Now);
        FailOver();
    }

    public void RecordStart(AttemptId id, string command)
    {
        var key = (id.Execution, FindJob(id.Execution.Job)?.Definition.Target is { Nodes: not 1 } ? id.Node : "");
        var isFirstOrRetry =
            !lastStarts.TryGetValue(key, out var last) || (last.Command == "fail" && last.Number < id.Number);
        Assert.True(isFirstOrRetry, $"{id} runs its due time a second time.");
        Assert.False(
            id.Execution.Suffix.Length == 0 && acknowledgedPauses.Contains(id.Execution.Job),
            $"{id} starts although its job is paused."
        );
        lastStarts[key] = (id.Number, command);
        Starts.Add((id, command));
    }

    public void CheckRecovery() =>
        Assert.Equal(
            SimulatedScheduler.Describe(Scheduler.Partition),
            SimulatedScheduler.Describe(NewScheduler(Scheduler.Term).Partition)
        );

    // Always include the scheduler's own node, because an empty list would mean that the nodes are unknown.
    private void Observe(HealthObserver health)
    {
        var own = new NodeView(
            "scheduler",
            "",
            [NodeRoles.Scheduler],
            Target.AnyOneNode.Tags,
            NodeStatus.Up,
            null,
            null,
            null,
            null
        );
        var up = Machines
            .Where(machine => machine is { IsUp: true, IsOnline: true })
            .ToDictionary(machine => machine.Name);
        health.Evaluate(
            Scheduler.Partition,
            journal,
            [own, .. up.Values.Select(machine => machine.View)],
            node => up.GetValueOrDefault(node)?.Attempts,
            Now
        );
    }

    private SimulatedScheduler NewScheduler(long term) =>
        new(term, journal, calendars, pauses, Dependencies, Now, Formats, rollback, SchedulerSettings);
}
