using System.Collections.Immutable;
using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Actors.Tests.Simulation;

/// <summary>
/// A single-threaded cluster simulation: successive schedulers, executors that join and leave, their links, and the
/// true time.
/// </summary>
internal sealed partial class World
{
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(3);
    public static readonly JobLabel Team = new("team", "a");
    private static readonly TimeSpan RemovalDelay = TimeSpan.FromSeconds(2);

    private readonly List<PartitionEvents> journal = [];
    private readonly List<CalendarEntry> calendarJournal = [];
    private readonly List<PauseRules> pauseJournal = [];
    private CalendarCatalogue calendars = CalendarCatalogue.Empty;
    private PauseRules pauses = PauseRules.None;
    private readonly List<SimulatedLink> links = [];
    private readonly Dictionary<SimulatedExecutor, DateTimeOffset> removals = [];
    private readonly Dictionary<SimulatedExecutor, DateTimeOffset> leaseExpiries = [];
    private readonly Dictionary<SimulatedExecutor, DateTimeOffset> certainlyDead = [];
    private readonly Dictionary<string, SimulatedExecutor> latestExecutors = [];
    private readonly TimeSpan[] clockErrors;
    private readonly DependencyGraph dependencies;
    private SimulatedScheduler scheduler;
    private Drains drains = Drains.None;
    private DateTimeOffset? membersKnownAt;
    private long incarnations;
    private int runs;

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
        for (var i = 0; i < 3; i++)
            StartExecutor($"n{i}", hasStartLedger: false);
    }

    public GuaranteeChecker Guarantees { get; }

    public DateTimeOffset Now { get; private set; } = new(2026, 3, 2, 10, 0, 0, 300, TimeSpan.Zero);

    /// <summary>Advances time and delivers up to the given number of messages per link and direction.</summary>
    public void Advance(TimeSpan time, int deliveries)
    {
        Now += time;
        foreach (var executor in latestExecutors.Values)
            executor.Supervise(Now);
        foreach (var (executor, at) in shutdownDeadlines)
            ContinueShutdown(executor, at);
        foreach (var (executor, at) in removals.Where(r => r.Value <= Now).ToList())
            Remove(executor, at);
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

    /// <summary>
    /// Decides a round without persisting it, so that the following steps happen while its write is in flight.
    /// </summary>
    public void Decide()
    {
        if (scheduler.Decide(Now))
            Guarantees.RecordShutdownsSeen(Now);
    }

    public void Persist()
    {
        Decide();
        scheduler.Persist(Now);
    }

    public void SendCommand(JobCommand command)
    {
        Guarantees.RecordCommand(command);
        scheduler.Tell(
            new RoutedCommand(
                command,
                new CallbackActorRef("client", reply => Guarantees.RecordReply(command, (JobReply)reply, Now))
            )
        );
    }

    public void RunManually(JobId job, bool force) =>
        SendCommand(new JobCommand.Run(job, $"m{++runs}") { Force = force });

    /// <summary>Reruns one of the job's recently ended executions.</summary>
    public void RunAgain(JobId job, int which)
    {
        if (scheduler.Partition.Jobs.Find(job)?.Last is { IsEmpty: false } last)
            SendCommand(new JobCommand.Run(job, $"m{++runs}") { InPlaceOf = last[which % last.Length].Execution });
    }

    /// <summary>Kills one of the job's open executions.</summary>
    public void Kill(JobId job, int which)
    {
        if (scheduler.Partition.Jobs.Find(job)?.Open is { IsEmpty: false } open)
            SendCommand(new JobCommand.Kill(open[which % open.Length].Id, "killed"));
    }

    /// <param name="written">Whether the pending round is persisted, without its side effects.</param>
    public void CrashScheduler(bool written)
    {
        if (written)
            scheduler.Persist(Now, conclude: false);
        Guarantees.RecordSchedulerCrash(Now);
        scheduler = new SimulatedScheduler(
            scheduler.Term + 1,
            journal,
            calendarJournal,
            pauseJournal,
            dependencies,
            Now
        );
        scheduler.Tell(drains);
        var members = links.Select(l => l.Executor).ToList();
        links.Clear();
        foreach (var executor in members)
            links.Add(new SimulatedLink(scheduler.Term, executor, scheduler.Tell));
        membersKnownAt = Now + Lease;
        SendCalendars();
        SendPauses();
    }

    /// <summary>Pauses all jobs or those of one team. Half of the selector values lift the pauses instead.</summary>
    public void ChangePauses(int which)
    {
        ImmutableArray<PauseRule> rules = (which % 4) switch
        {
            0 => [new PauseRule(null, "", "", Now, null)],
            1 => [new PauseRule(Team, "", "", Now, null)],
            _ => [],
        };
        pauses = new PauseRules(pauses.Version + 1, rules);
        Guarantees.RecordPauseUpdate(pauses);
        SendPauses();
    }

    private void SendPauses() =>
        scheduler.Tell(
            new ApplyPauses(
                pauses,
                new CallbackActorRef("keeper", reply => Guarantees.RecordPauseReply((PausesApplied)reply))
            )
        );

    /// <summary>Replaces the blackout calendar. Every third variant excludes nothing.</summary>
    public void ChangeCalendars(int which)
    {
        var (start, duration) = (which % 3) switch
        {
            0 => ("*/10 * * * * *", 4),
            1 => ("*/7 * * * * *", 2),
            _ => ("@at 2020-01-01T00:00:00Z", 1),
        };
        var window = new CalendarWindow(
            ScheduleParser.Parse(start, null, JobId.Of("c")),
            TimeSpan.FromSeconds(duration)
        );
        calendars = CalendarCatalogue.Create(
            calendars.Version + 1,
            [
                new CalendarDefinition
                {
                    Name = CalendarId.Of("c"),
                    Windows = [window],
                    Blackout = Blackout.AllJobs,
                },
            ]
        );
        Guarantees.RecordCalendarUpdate(calendars);
        SendCalendars();
    }

    private void SendCalendars() =>
        scheduler.Tell(
            new CalendarsUpdate(
                calendars,
                new CallbackActorRef("keeper", reply => Guarantees.RecordCalendarReply((CalendarsRecorded)reply, Now))
            )
        );

    public void CrashExecutor(int which)
    {
        if (PickLink(which) is not { Executor.Alive: true } link)
            return;
        link.Executor.Crash(Now);
        // Some crashes are detected with a certain time of death. In the others, the node only stops responding.
        if (which % 2 == 0)
            certainlyDead[link.Executor] = Now + link.Executor.ClockError + TimeSpan.FromMilliseconds(which);
        removals.TryAdd(link.Executor, Now + RemovalDelay);
    }

    /// <summary>
    /// Disconnects an executor. It keeps working while its execution lease lasts, and is downed unless
    /// <see cref="Heal"/> is called first.
    /// </summary>
    public void IsolateExecutor(int which)
    {
        if (PickLink(which) is not { Executor.Alive: true, Reachable: true } link)
            return;
        link.SetReachable(false);
        removals.TryAdd(link.Executor, Now + RemovalDelay + RemovalDelay);
    }

    public void Heal()
    {
        foreach (var link in links.Where(l => l.Executor.Alive))
        {
            removals.Remove(link.Executor);
            link.SetReachable(true);
        }
    }

    public void AnnounceLeaving(int which)
    {
        if (PickLink(which) is { } link)
            scheduler.Tell(new NodeLeaving(link.Executor.Node.Incarnation));
    }

    public void DrainOrUndrain(int which)
    {
        var name = $"n{which % 3}";
        drains = drains.Find(name) is null ? drains.With(new Drain(name, "", "", Now)) : drains.Without(name);
        scheduler.Tell(drains);
    }

    /// <param name="hasStartLedger">Whether the node's start ledger survived.</param>
    public void Restart(string name, bool hasStartLedger)
    {
        if (links.All(l => l.Executor.Node.Name != name))
            StartExecutor(name, hasStartLedger);
    }

    public void BreakLink(int which) => PickLink(which)?.Break();

    public void LoseReports(int which) => PickLink(which)?.LoseReports();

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
        foreach (var name in (string[])["n0", "n1", "n2"])
            Restart(name, hasStartLedger: true);
        for (var i = 0; i < 160; i++)
        {
            if (i == 20)
                ChangePauses(which: 2);
            if (i == 20)
                foreach (var job in scheduler.Partition.Jobs.All.ToList())
                    SendCommand(new JobCommand.Resume(job.Name));
            if (i % 4 == 0)
                ResendUnacknowledged();
            foreach (var name in (string[])["n0", "n1", "n2"])
                Restart(name, hasStartLedger: true);
            Advance(TimeSpan.FromMilliseconds(500), 100);
            Persist();
            ExchangeMessages(100);
        }
    }

    public void CheckSettled()
    {
        Guarantees.CheckAccounting(scheduler.Partition.Jobs);
        foreach (var attempt in scheduler.Partition.Jobs.All.SelectMany(j => j.Open).SelectMany(o => o.Attempts))
        {
            if (attempt.IsFinished || attempt.StartAt > Now - TimeSpan.FromSeconds(6))
                continue;
            var isQueueMoving = Guarantees.IsQueueMoving(attempt, Now - TimeSpan.FromSeconds(20));
            var nodes = links.Select(l => $"{l.Executor.Node.Name}/{l.Executor.Node.Incarnation}");
            GuaranteeChecker.Require(
                isQueueMoving,
                $"{attempt} is open for ever:\n{Guarantees.DescribeEvents(attempt.Id.Execution)}\n{string.Join(", ", nodes)}"
            );
        }
        Guarantees.CheckDependents(scheduler.Partition.Jobs);
        CheckRecovery();
    }

    /// <summary>Checks that recovery from the journal reproduces the partition's live state.</summary>
    public void CheckRecovery()
    {
        var recovered = new SimulatedScheduler(
            scheduler.Term,
            journal,
            calendarJournal,
            pauseJournal,
            dependencies,
            Now
        );
        var live = SimulatedScheduler.Describe(scheduler.Partition);
        var again = SimulatedScheduler.Describe(recovered.Partition);
        GuaranteeChecker.Require(live == again, $"The live state\n{live}\nis not that of the journal\n{again}");
    }

    private void ExchangeMessages(int deliveries)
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

    private SimulatedLink? PickLink(int which) => links.Count == 0 ? null : links[which % links.Count];

    private void StartExecutor(string name, bool hasStartLedger)
    {
        // A node cannot have two processes, so crash the previous one if it is still alive.
        latestExecutors.TryGetValue(name, out var before);
        before?.Crash(Now);
        var node = new NodeInfo(name, new Incarnation(++incarnations), ImmutableSortedDictionary<string, string>.Empty);
        var clockError = clockErrors[incarnations % clockErrors.Length];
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

    // A removed node's execution lease is not renewed, so it counts as gone one lease period later.
    private void Remove(SimulatedExecutor executor, DateTimeOffset at)
    {
        removals.Remove(executor);
        if (executor.Alive)
            executor.MarkRemoved();
        Guarantees.RecordNodeLeft(executor.Node.Incarnation, Now);
        links.RemoveAll(l => l.Executor == executor);
        scheduler.Tell(new NodeUnavailable(executor.Node.Incarnation));
        executor.LeaseEnds = at + Lease;
        if (certainlyDead.TryGetValue(executor, out var stoppedBy))
            scheduler.Tell(new NodeGone(executor.Node.Incarnation, stoppedBy));
        else
            leaseExpiries[executor] = at + Lease;
    }
}
