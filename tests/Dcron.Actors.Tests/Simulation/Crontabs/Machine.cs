using Akka.Actor;
using Dcron.Actors.Crontabs;
using Dcron.Actors.Executor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Wire;
using Dcron.Core.Crontabs;
using Dcron.Core.Health;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation.Crontabs;

/// <summary>A machine that watches a crontab, with the real local planner and sync protocol and an in-memory
/// disk.</summary>
internal sealed class Machine(string name, CrontabWorld world)
{
    /// <summary>The limit is small so that a backlog needs several reports.</summary>
    private const int EntriesPerReport = 8;

    private readonly List<object> inbox = [];
    private readonly List<LocalResults> outbox = [];
    private int recorded;
    private int boot;
    private LineExecutor? local;
    private LineExecutor? member;
    private (LocalPlanner Planner, CrontabSync Sync)? process;
    private SchedulerSession? session;

    public string Name => name;

    public CrontabWorld World => world;

    public NodeCrontabs Crontabs { get; } = new();

    public IReadOnlyList<Line> Lines { get; private set; } = [];

    public LocalState? SavedState { get; set; }

    public TimeSpan ClockError { get; set; }

    public DateTimeOffset Clock => world.Now + ClockError;

    public bool WatchesCrontabs { get; set; } = true;

    /// <summary>Takes effect with the next scan.</summary>
    public DateTimeOffset? CronRanUntil { get; set; }

    public bool IsCrontabReadByCron { get; set; } = true;

    public bool IsUp => process is not null;

    public bool IsOnline { get; private set; } = true;

    public bool IsDiskFull { get; set; }

    /// <summary>The reason why the crontab is rejected, or null if it is valid. Takes effect with the next
    /// <see cref="WriteCrontab"/>.</summary>
    public string? CrontabError { get; set; }

    /// <summary>A command that replaces the command of every line, or null for no override.</summary>
    public string? CommandOverride { get; set; }

    /// <summary>Jobs whose next arm order is silently dropped.</summary>
    public HashSet<JobId> DropsNextStart { get; } = [];

    /// <summary>Whether results of per-node lines are dropped before they reach the outbox.</summary>
    public bool LosesResults { get; set; }

    /// <summary>Injected fault: the local planner does nothing. The next process start clears this flag and
    /// <see cref="AreExecutorsFrozen"/>.</summary>
    public bool IsPlannerFrozen { get; set; }

    public bool AreExecutorsFrozen { get; set; }

    public int MaxRunning { get; set; } = 100;

    public NodeAttempts Attempts => new([], local!.Running + member!.Running, local.Queued + member.Queued, 0);

    public NodeView View =>
        new(
            name,
            "",
            [NodeRoles.Executor],
            Target.AnyOneNode.Tags,
            NodeStatus.Up,
            0,
            Attempts.Running,
            Attempts.Queued,
            null
        )
        {
            MaxRunning = MaxRunning,
            Problems = NodeProblems.Create(null, Profile, CrontabError),
            Drain = world.Scheduler.Partition.Nodes.IsDrained(member!.Node.Incarnation)
                ? new Drain(name, "", "", world.Now)
                : null,
        };

    public NodeProfile? Profile { get; set; }

    public bool LosesNextAnswer { get; set; }

    /// <summary>Injected fault: the process dies right after it next saves a change, before it acts on that
    /// change.</summary>
    public bool CrashesAfterSaving { get; set; }

    public IReadOnlyList<string> Problems => process?.Sync.SchedulerReportedProblems ?? [];

    public DateTimeOffset? UnansweredSince => process?.Sync.FailingSince;

    public void Tell(object message) => inbox.Add(message);

    public void WriteCrontab(params Line[] lines)
    {
        Lines = lines;
        ScanCrontab(isBoot: false, cronHasRun: false);
    }

    public void Start(bool cronHasRun = false)
    {
        if (IsUp)
            return;
        inbox.Clear();
        IsPlannerFrozen = false;
        AreExecutorsFrozen = false;
        var planner = new LocalPlanner(
            SimulatedScheduler.Settings,
            SavedState?.ToProto().ToCore(),
            $"boot {boot}",
            Clock,
            new FailOnErrorLogger()
        );
        process = (planner, new CrontabSync(name, world.NextNumber() << 20, new Random(boot)));
        ScanCrontab(isBoot: local is null, cronHasRun);
        local = new LineExecutor(this, world.NextNumber(), local);
        member = new LineExecutor(this, world.NextNumber(), member);
        local.Connect(Tell);
        Connect();
    }

    public void Crash()
    {
        LeaveCluster();
        process = null;
    }

    public void LosePower()
    {
        Crash();
        local = null;
        member = null;
        boot = boot + 1;
    }

    public void SetOnline(bool isOnline)
    {
        if (IsOnline == isOnline)
            return;
        IsOnline = isOnline;
        LeaveCluster();
        if (!IsUp || !isOnline)
            return;
        member = new LineExecutor(this, world.NextNumber(), member);
        Connect();
    }

    /// <summary>Connects to the active scheduler, if the machine is up and online.</summary>
    public void Connect()
    {
        if (!IsUp || !IsOnline)
            return;
        member!.Connect(world.Scheduler.Tell);
        session = new SchedulerSession(
            world.Scheduler.Term,
            member.Node.Incarnation,
            world.NextNumber(),
            ActorRefs.Nobody
        );
        world.Members.Add(member.Node.Incarnation);
    }

    public void Tick()
    {
        if (process is not var (planner, sync))
            return;
        member!.Tick();
        if (!WatchesCrontabs || IsPlannerFrozen)
            return;
        var round = planner.RunRound(inbox.FindAll(sync.TryAcceptMessage), Clock);
        inbox.Clear();
        if (!round.Results.IsEmpty && !LosesResults)
            outbox.Add(round.Results.ToProto().ToCore());
        if (round.HasStateChanged)
        {
            SavedState = IsDiskFull ? null : planner.State;
            sync.MarkChanged();
            if (CrashesAfterSaving)
            {
                CrashesAfterSaving = false;
                Crash();
                return;
            }
        }

        Crontabs.DuplicateLines = planner.DuplicateLines;
        round.Round.SendOrdersAndReplies(ActorRefs.Nobody);
        local!.Tick();
        if (session is not null && sync.IsReportDue(session, Clock))
            SendReport(session, planner, sync);
    }

    private void SendReport(SchedulerSession current, LocalPlanner planner, CrontabSync sync)
    {
        recorded = Math.Max(recorded, (int)sync.LastAcknowledgedOutboxEntry);
        var entries = outbox.Skip(recorded).Take(EntriesPerReport).ToList();
        var head = new OutboxHead(
            LocalResults.Concat(entries),
            recorded + entries.Count,
            0,
            recorded + entries.Count == outbox.Count
        );
        var report = CrontabExchange.SanitizeReport(
            sync.CreateReport(current, planner, head, isSaved: SavedState is not null, Clock).ToProto().ToCore(),
            name
        );
        world.Scheduler.Tell(new CrontabsReported(member!.Node, report, 1, new CallbackActorRef("link", answer =>
                {
                    var orders = ((CrontabsAnswered)answer).Orders;
                    if (session == current && !LosesNextAnswer)
                        Tell((orders with { IsRecorded = !orders.IsRejected }).ToProto().ToCore());
                    LosesNextAnswer = false;
                })));
    }

    private void ScanCrontab(bool isBoot, bool cronHasRun)
    {
        var scan = new WatchedCrontabs([.. Lines.Select(line => line.ToWatchedLine(name))], [])
        {
            CronStoppedAt = world.CronStoppedAt,
            CronRanUntil = CronRanUntil,
            FilesUnknownToCron = IsCrontabReadByCron ? [] : [Line.File],
            RebootJobsToStart =
            [
                .. Lines.Where(line => isBoot && line.Schedule == "@reboot").Select(line => line.IdOn(name)),
            ],
            HasCronDaemonRunSinceLastLock = cronHasRun,
        };
        if (CrontabError is { } cause)
            scan = WatchedCrontabs.None with
            {
                InactiveLines = [.. Lines.Select(line => new InactiveLine(line.IdOn(name), cause))],
            };
        Crontabs.PublishScan(scan);
        Tell(scan);
    }

    private void LeaveCluster()
    {
        session = null;
        if (member is not { IsConnected: true })
            return;
        member.Disconnect();
        world.Members.Remove(member.Node.Incarnation);
        world.Scheduler.Tell(new NodeGone(member.Node.Incarnation, Instants.Later(Clock, world.Now)));
    }
}
