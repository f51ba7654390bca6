using System.Collections.Immutable;
using Akka.Actor;
using Dcron.Actors.Executor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Tests.Simulation.Checkers;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Actors.Tests.Simulation;

/// <summary>A single-threaded cluster simulation: successive schedulers, executors that join and leave, their links,
/// and the true time.</summary>
internal sealed class World
{
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(3);
    public static readonly JobLabel Team = new("team", "a");
    private static readonly TimeSpan RemovalDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RestartShutdownTime = TimeSpan.FromMilliseconds(700);

    // The duration of a graceful shutdown. It is longer than the time that a job waits for an eligible node.
    private static readonly TimeSpan ShutdownTime = TimeSpan.FromSeconds(13);
    private static readonly TimeSpan CutOffAfter = TimeSpan.FromSeconds(1);

    private readonly List<PartitionEvents> journal = [];
    private readonly List<CalendarEntry> calendarJournal = [];
    private readonly List<PauseRules> pauseJournal = [];
    private CalendarCatalogue calendars = CalendarCatalogue.Empty;
    private PauseRules pauses = PauseRules.None;
    private readonly List<SimulatedLink> links = [];
    private readonly Dictionary<SimulatedExecutor, DateTimeOffset> removalTimes = [];
    private readonly Dictionary<SimulatedExecutor, DateTimeOffset> leaseExpiries = [];
    private readonly Dictionary<SimulatedExecutor, DateTimeOffset> confirmedDeathTimes = [];
    private readonly Dictionary<string, SimulatedExecutor> latestExecutors = [];
    private readonly Dictionary<string, TimeSpan> returnGraces = [];
    private readonly HashSet<SimulatedExecutor> restartingExecutors = [];
    private readonly Dictionary<SimulatedExecutor, DateTimeOffset> leavingSince = [];
    private readonly Dictionary<SimulatedExecutor, DateTimeOffset> shutdownDeadlines = [];
    private readonly TimeSpan[] clockErrors;
    private readonly DependencyGraph dependencies;
    private SimulatedScheduler scheduler;
    private Drains drains = Drains.None;
    private DateTimeOffset? membersKnownAt;
    private long lastIncarnation;
    private int manualRunCount;

    /// <param name="clockErrors">Clock offsets, which are assigned to the executors in turn.</param>
    /// <param name="dependencies">The dependency graph, which never changes.</param>
    /// <param name="graces">Return graces of the first nodes. If there are none, no node supports adoption.</param>
    public World(TimeSpan[] clockErrors, DependencyGraph dependencies, params TimeSpan[] graces)
    {
        HasLongCommands = graces.Length > 0;
        foreach (var (i, grace) in graces.Index())
            SetReturnGrace($"n{i}", grace);
        this.clockErrors = clockErrors;
        this.dependencies = dependencies;
        Guarantees = new GuaranteeChecker(journal);
        scheduler = new SimulatedScheduler(1, journal, calendarJournal, pauseJournal, dependencies, Now);
        SendNodeRecords();
        for (var i = 0; i < 3; i++)
            StartExecutor($"n{i}", hasStartLedger: false);
    }

    public GuaranteeChecker Guarantees { get; }

    public DateTimeOffset Now { get; private set; } = new(2026, 3, 2, 10, 0, 0, 300, TimeSpan.Zero);

    public Partition Partition => scheduler.Partition;

    /// <summary>Whether some commands outlast a restart, and some even the return grace.</summary>
    public bool HasLongCommands { get; private set; }

    /// <summary>Injected fault: an executor silently ignores the arm orders that match.</summary>
    public Predicate<ArmedAttempt> ShouldDropOrder { get; set; } = _ => false;

    /// <summary>Sets the return grace of the node's next process. Zero disables adoption.</summary>
    public void SetReturnGrace(string name, TimeSpan grace) => returnGraces[name] = grace;

    /// <summary>Advances time and delivers up to the given number of messages per link and direction.</summary>
    public void Advance(TimeSpan time, int deliveries)
    {
        Now += time;
        foreach (var executor in latestExecutors.Values)
            executor.RunShims(Now);
        foreach (var (executor, at) in shutdownDeadlines)
            ContinueShutdown(executor, at);
        foreach (var (executor, at) in removalTimes.Where(r => r.Value <= Now).ToList())
            RemoveExecutor(executor, at);
        foreach (var (executor, _) in leaseExpiries.Where(g => g.Value <= Now).ToList())
        {
            leaseExpiries.Remove(executor);
            scheduler.Tell(new NodeGone(executor.Node.Incarnation));
        }

        if (membersKnownAt <= Now)
        {
            membersKnownAt = null;
            scheduler.Tell(
                new NodesKnown([
                    .. links.Select(l => l.Executor.Node.Incarnation),
                    .. leaseExpiries.Keys.Select(e => e.Node.Incarnation),
                ])
            );
        }

        foreach (var link in links)
            link.Executor.Tick(Now);
        foreach (var executor in leaseExpiries.Keys)
            executor.Tick(Now);
        ExchangeMessages(deliveries);
    }

    /// <summary>Runs the cluster normally for the given time, without restarting dead nodes.</summary>
    public void RunFor(TimeSpan time)
    {
        for (var until = Now + time; Now < until; )
        {
            Advance(TimeSpan.FromMilliseconds(500), 100);
            PersistRound();
        }
    }

    /// <summary>Lets the scheduler process its inbox without persisting the result, so that the following steps happen
    /// while the journal write is in flight.</summary>
    public void DecideRound()
    {
        if (scheduler.Decide(Now))
            Guarantees.Shutdowns.RecordShutdownsSeen(Now);
    }

    public void PersistRound()
    {
        DecideRound();
        scheduler.Persist(Now);
    }

    public void SendCommand(JobCommand command)
    {
        Guarantees.Pauses.RecordCommand(command);
        scheduler.Tell(
            new RoutedCommand(
                command,
                new CallbackActorRef("client", reply => Guarantees.RecordReply(command, (JobReply)reply))
            )
        );
    }

    public void RunManually(JobId job, bool force, params string[] nodes) =>
        SendCommand(
            new JobCommand.Run(job, $"m{++manualRunCount}")
            {
                Force = force,
                Overrides = RunOverrides.None with { Nodes = [.. nodes] },
            }
        );

    /// <summary>Reruns one of the job's recently ended executions.</summary>
    public void RerunExecution(JobId job, int selector)
    {
        if (Partition.Jobs.Find(job)?.Last is { IsEmpty: false } last)
            SendCommand(
                new JobCommand.Run(job, $"m{++manualRunCount}") { InPlaceOf = last[selector % last.Count].Execution }
            );
    }

    /// <summary>Kills one of the job's open executions.</summary>
    public void KillExecution(JobId job, int selector)
    {
        if (Partition.Jobs.Find(job)?.Open is { IsEmpty: false } open)
            SendCommand(new JobCommand.Kill(open[selector % open.Length].Id, "killed"));
    }

    /// <param name="written">Whether the journal write in flight succeeds before the crash. Its orders and replies are
    /// not sent in either case.</param>
    public void CrashScheduler(bool written)
    {
        if (written)
            scheduler.Persist(Now, conclude: false);
        Guarantees.Shutdowns.RecordSchedulerCrash(Now);
        scheduler = new SimulatedScheduler(
            scheduler.Term + 1,
            journal,
            calendarJournal,
            pauseJournal,
            dependencies,
            Now
        );
        scheduler.Tell(drains);
        SendNodeRecords();
        var members = links.Select(l => l.Executor).ToList();
        links.Clear();
        foreach (var executor in members)
            links.Add(new SimulatedLink(scheduler.Term, executor, scheduler.Tell));
        membersKnownAt = Now + Lease;
        SendCalendars();
        SendPauses();
    }

    /// <summary>Pauses all jobs or those of one team. Half of the selector values lift the pauses instead.</summary>
    public void ChangePauses(int selector)
    {
        ImmutableArray<PauseRule> rules = (selector % 4) switch
        {
            0 => [new PauseRule(null, "", "", Now, null)],
            1 => [new PauseRule(Team, "", "", Now, null)],
            _ => [],
        };
        pauses = new PauseRules(pauses.Version + 1, rules);
        Guarantees.Pauses.RecordRulesUpdate(pauses);
        SendPauses();
    }

    private void SendNodeRecords()
    {
        var records = "012".Select(i => new NodeRecord(
            $"n{i}",
            default,
            "",
            [NodeRoles.Executor],
            Target.AnyOneNode.Tags
        ));
        scheduler.Tell(new NodeRecordsChanged(records.ToImmutableDictionary(node => node.Name), []));
    }

    private void SendPauses() =>
        scheduler.Tell(
            new ApplyPauses(
                pauses,
                new CallbackActorRef("keeper", reply => Guarantees.Pauses.RecordRulesReply((PausesApplied)reply))
            )
        );

    /// <summary>Replaces the blackout calendar. For every third selector value, the new calendar excludes
    /// nothing.</summary>
    public void ChangeCalendars(int selector)
    {
        var (start, duration) = (selector % 3) switch
        {
            0 => ("*/10 * * * * *", 4),
            1 => ("*/7 * * * * *", 2),
            _ => ("@at 2020-01-01T00:00:00Z", 1),
        };
        var window = new CalendarWindow(
            ScheduleParser.Parse(start, null, JobId.Parse("c")),
            TimeSpan.FromSeconds(duration)
        );
        calendars = CalendarCatalogue.Create(
            calendars.Version + 1,
            [
                new CalendarDefinition
                {
                    Name = CalendarId.Parse("c"),
                    Windows = [window],
                    Blackout = Blackout.AllJobs,
                },
            ]
        );
        Guarantees.Calendars.RecordUpdate(calendars);
        SendCalendars();
    }

    private void SendCalendars() =>
        scheduler.Tell(
            new CalendarsUpdate(
                calendars,
                new CallbackActorRef("keeper", reply => Guarantees.Calendars.RecordReply((CalendarsRecorded)reply, Now))
            )
        );

    public void CrashExecutor(int selector)
    {
        if (PickLink(selector) is not { Executor.Alive: true } link)
            return;
        link.Executor.Crash(Now);
        // For even selectors, the crash is confirmed with a time of death. For odd selectors, the cluster sees only
        // that the node stops responding.
        if (selector % 2 == 0)
            confirmedDeathTimes[link.Executor] = Now + link.Executor.ClockError + TimeSpan.FromMilliseconds(selector);
        removalTimes.TryAdd(link.Executor, Now + RemovalDelay);
    }

    /// <summary>Crashes a node while it runs a command, then restarts it. Random steps rarely produce this main case of
    /// adoption.</summary>
    public void CrashBusyNode(TimeSpan downtime, bool failsOver)
    {
        RunFor(TimeSpan.FromSeconds(1));
        if (links.FindIndex(link => link.Executor.RunsSupervisedCommands) is not (>= 0 and var busy))
            return;
        var name = links[busy].Executor.Node.Name;
        CrashExecutor(busy);
        RunFor(downtime);
        if (failsOver)
            CrashScheduler(written: true);
        RestartIfDead(name, hasStartLedger: true);
    }

    public void LoseMachine(int selector)
    {
        var executor = latestExecutors[$"n{selector % 3}"];
        executor.LoseMachine();
        if (links.Exists(link => link.Executor == executor))
            removalTimes.TryAdd(executor, Now + RemovalDelay);
    }

    /// <summary>An operator marks a dead node as down, whether or not its commands still run.</summary>
    public void DownNode(string name)
    {
        if (latestExecutors[name].Alive)
            return;
        latestExecutors[name].Commands.MarkNodeRemoved();
        scheduler.Tell(new DownNodes([name], ""));
    }

    /// <summary>Begins a graceful shutdown, as in an upgrade. The node may finish its running attempts before it
    /// leaves.</summary>
    public void StopExecutor(int selector) => StopExecutor(PickLink(selector));

    private void StopExecutor(SimulatedLink? link)
    {
        if (link is not { Executor: { Alive: true, Stopping: false } executor, Reachable: true })
            return;
        executor.Stop();
        shutdownDeadlines[executor] = Now + ShutdownTime;
        // The scheduler's wait for a leaving node is limited, and begins with the first announcement.
        var awaitedUntil =
            leavingSince.GetValueOrDefault(executor, Now) + ShutdownDrain.GetMaxDuration(SimulatedScheduler.Settings);
        // The scheduler can wait only for a node whose ledger it has received.
        if (link.IsUp && drains.Find(executor.Node.Name) is null)
            Guarantees.Shutdowns.RecordShutdown(executor.Node, Instants.Earlier(Now + ShutdownTime, awaitedUntil));
        scheduler.Tell(new NodeLeaving(executor.Node.Incarnation));
    }

    /// <summary>Shuts a node down gracefully and leaves its commands running.</summary>
    public void StopForRestart(int selector)
    {
        if (
            PickLink(selector) is not { Executor: { Alive: true, Stopping: false } executor, Reachable: true }
            || executor.ReturnGrace == TimeSpan.Zero
        )
            return;
        executor.Stop();
        restartingExecutors.Add(executor);
        shutdownDeadlines[executor] = Now + RestartShutdownTime;
        scheduler.Tell(new NodeLeaving(executor.Node.Incarnation));
    }

    /// <summary>Disconnects an executor. It keeps working while its execution lease lasts, and is downed unless
    /// <see cref="Heal"/> is called first.</summary>
    public void IsolateExecutor(int selector)
    {
        if (PickLink(selector) is not { Executor.Alive: true, Reachable: true } link)
            return;
        link.SetReachable(false);
        removalTimes.TryAdd(link.Executor, Now + RemovalDelay + RemovalDelay);
    }

    public void Heal()
    {
        foreach (var link in links.Where(l => l.Executor.Alive))
        {
            removalTimes.Remove(link.Executor);
            link.SetReachable(true);
        }
    }

    public void AnnounceLeaving(int selector)
    {
        if (PickLink(selector) is not { } link)
            return;
        leavingSince.TryAdd(link.Executor, Now);
        scheduler.Tell(new NodeLeaving(link.Executor.Node.Incarnation));
    }

    public void DrainOrUndrain(int selector)
    {
        var name = $"n{selector % 3}";
        Guarantees.Groups.RecordDrain(name);
        drains = drains.Find(name) is null ? drains.With(new Drain(name, "", "", Now)) : drains.Without(name);
        scheduler.Tell(drains);
    }

    /// <param name="hasStartLedger">Whether the node's start ledger survived.</param>
    public void RestartIfRemoved(string name, bool hasStartLedger)
    {
        if (links.All(l => l.Executor.Node.Name != name))
            StartExecutor(name, hasStartLedger);
    }

    /// <summary>A service manager restarts a dead process, perhaps before the cluster has removed it.</summary>
    public void RestartIfDead(string name, bool hasStartLedger)
    {
        if (!latestExecutors[name].Alive)
            StartExecutor(name, hasStartLedger);
    }

    public void BreakLink(int selector) => PickLink(selector)?.Break();

    public void LoseReports(int selector) => PickLink(selector)?.LoseReports();

    public void ResendUnacknowledged()
    {
        foreach (var link in links)
        {
            link.RepeatOrders();
            if (link.Reachable)
                link.Executor.RepeatReports();
        }
    }

    /// <summary>Heals all faults and runs long enough for all outstanding work to finish.</summary>
    public void Settle()
    {
        HasLongCommands = false;
        Heal();
        drains = Drains.None;
        scheduler.Tell(drains);
        // A leaving node is absent until it restarts, and independent nodes are awaited for the whole misfire window.
        foreach (var link in links.Where(link => leavingSince.ContainsKey(link.Executor)))
            StopExecutor(link);
        foreach (var name in (string[])["n0", "n1", "n2"])
            RestartIfRemoved(name, hasStartLedger: true);
        for (var i = 0; i < 160; i++)
        {
            if (i == 20)
                ChangePauses(selector: 2);
            if (i == 20)
                foreach (var job in Partition.Jobs.AllJobs.ToList())
                    SendCommand(new JobCommand.Resume(job.Name));
            if (i % 4 == 0)
                ResendUnacknowledged();
            foreach (var name in (string[])["n0", "n1", "n2"])
                RestartIfRemoved(name, hasStartLedger: true);
            Advance(TimeSpan.FromMilliseconds(500), 100);
            PersistRound();
            ExchangeMessages(100);
        }
    }

    public void CheckSettled()
    {
        Guarantees.CheckJournal(Partition.Jobs);
        foreach (var attempt in Partition.Jobs.AllJobs.SelectMany(j => j.Open).SelectMany(o => o.Attempts))
        {
            if (attempt.IsFinished || attempt.StartAt > Now - TimeSpan.FromSeconds(6))
                continue;
            var isQueueMoving = Guarantees.Concurrency.IsQueueMoving(attempt, Now - TimeSpan.FromSeconds(20));
            var nodes = links.Select(l => $"{l.Executor.Node.Name}/{l.Executor.Node.Incarnation}");
            Guarantee.Require(
                isQueueMoving,
                $"{attempt} is open for ever:\n{Guarantees.Journal.DescribeEvents(attempt.Id.Execution)}\n{string.Join(", ", nodes)}"
            );
        }

        CheckRecovery();
    }

    /// <summary>Checks that recovery from the journal reproduces the partition's live state.</summary>
    private void CheckRecovery()
    {
        var recovered = new SimulatedScheduler(
            scheduler.Term,
            journal,
            calendarJournal,
            pauseJournal,
            dependencies,
            Now
        );
        var live = SimulatedScheduler.Describe(Partition);
        var again = SimulatedScheduler.Describe(recovered.Partition);
        Guarantee.Require(live == again, $"The live state\n{live}\nis not that of the journal\n{again}");
    }

    public void ExchangeMessages(int deliveries)
    {
        foreach (var link in links)
        {
            link.DeliverToExecutor(deliveries, Now);
            link.Executor.Tick(Now);
            if (link.Reachable)
                link.Executor.SendReports();
            link.DeliverToScheduler(deliveries);
        }
    }

    private SimulatedLink? PickLink(int selector) => links.Count == 0 ? null : links[selector % links.Count];

    private void StartExecutor(string name, bool hasStartLedger)
    {
        // A node cannot have two processes, so crash the previous one if it is still alive.
        latestExecutors.TryGetValue(name, out var before);
        before?.Crash(Now);
        if (before is not null)
            Guarantees.Shutdowns.RecordNodeLeft(before.Node.Incarnation, Now);
        var node = new NodeInfo(
            name,
            new Incarnation(++lastIncarnation),
            ImmutableSortedDictionary<string, string>.Empty
        );
        var clockError = clockErrors[lastIncarnation % clockErrors.Length];
        var grace = returnGraces.GetValueOrDefault(name);
        var executor = new SimulatedExecutor(
            node,
            clockError,
            grace,
            this,
            before is { HasMachine: true } ? before : null,
            hasStartLedger
        );
        latestExecutors[name] = executor;
        links.Add(new SimulatedLink(scheduler.Term, executor, scheduler.Tell));
    }

    private void ContinueShutdown(SimulatedExecutor executor, DateTimeOffset at)
    {
        if (Now >= at - ShutdownTime + CutOffAfter && !restartingExecutors.Contains(executor))
            executor.CutOffRunningAttempts(Now);
        if (Now < at)
            return;
        shutdownDeadlines.Remove(executor);
        if (!executor.Alive || links.All(l => l.Executor != executor))
            return;
        executor.Crash(Now);
        confirmedDeathTimes[executor] = Now + executor.ClockError;
        removalTimes[executor] = Now;
    }

    // A removed node's execution lease is not renewed, so it counts as gone one lease period later.
    private void RemoveExecutor(SimulatedExecutor executor, DateTimeOffset at)
    {
        removalTimes.Remove(executor);
        if (executor.Alive)
            executor.Commands.MarkNodeRemoved();
        Guarantees.Shutdowns.RecordNodeLeft(executor.Node.Incarnation, Now);
        links.RemoveAll(l => l.Executor == executor);
        scheduler.Tell(new NodeUnavailable(executor.Node.Incarnation));
        executor.LeaseEnds = at + Lease;
        if (confirmedDeathTimes.TryGetValue(executor, out var stoppedBy))
            scheduler.Tell(new NodeGone(executor.Node.Incarnation, stoppedBy));
        else
            leaseExpiries[executor] = at + Lease;
    }
}
