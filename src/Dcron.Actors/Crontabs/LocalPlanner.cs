using Akka.Event;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Settings;
using Dcron.Core.Crontabs;

namespace Dcron.Actors.Crontabs;

/// <summary>
/// Plans a node's per-node crontab lines with its own partition, so they follow the same rules as all jobs. It arms
/// nothing ahead, because there is no failover to bridge. It uses no clock or I/O, and is not thread-safe.
/// </summary>
internal sealed class LocalPlanner
{
    private const string NodeWasDown = "its node was not running";

    private readonly Partition partition;
    private readonly Dictionary<JobId, DateTimeOffset> lastEnds = [];
    private readonly string boot;
    private readonly string savedBoot;

    // Lines that the scheduler does not know yet. Its orders must not clear their inherited pauses.
    private readonly HashSet<JobId> undeclared = [];
    private ImmutableArray<DeclaredLine> onceLines;

    // Attempts that were open in an outdated saved state. The start ledger may be outdated too, so it cannot prove that
    // they never started.
    private List<AttemptId> inDoubtAttempts = [];
    private bool hasLines;
    private bool isStopping;

    /// <param name="saved">The saved state, or null to start all lines from now.</param>
    public LocalPlanner(
        DcronSettings settings,
        LocalState? saved,
        string boot,
        DateTimeOffset clock,
        ILoggingAdapter log
    )
    {
        var own = settings with
        {
            ArmAhead = TimeSpan.Zero,
            // The local executor always starts eventually. An @reboot line waits for it, even if the boot is slow or
            // the clock is set meanwhile.
            NoNodeGrace = TimeSpan.FromDays(100 * 365),
            DoubtGrace = TimeSpan.Zero,
            Limits = SlotLimits.None,
            Runaway = RunawayLimits.Off,
            AcceptsLinks = false,
        };
        this.boot = boot;
        savedBoot = saved?.Boot ?? boot;
        Duplicates = saved?.Duplicates ?? [];
        onceLines = saved?.OnceLines ?? [];
        Now = Instants.Later(clock, saved?.Cursor ?? clock);
        partition = new Partition(own, log);
        partition.Recover(new PartitionSnapshot(saved?.Jobs ?? [], [], []) { Deleted = saved?.Removed ?? [] });
        partition.BeginTerm(Now);
        if (savedBoot == LocalState.Outdated)
            inDoubtAttempts =
            [
                .. saved!.Jobs.SelectMany(job => job.Open).SelectMany(open => open.Attempts).Select(one => one.Id),
            ];
    }

    /// <summary>The time of the last round. It never moves backwards with the clock, except on a clock reset.</summary>
    public DateTimeOffset Now { get; private set; }

    public bool IsClockSetBack { get; private set; }

    public ImmutableArray<InactiveLine> Inactive { get; private set; } = [];

    public DateTimeOffset? NextWake => partition.Queue.Next;

    public ImmutableArray<DuplicateLine> Duplicates { get; private set; }

    public LocalState State =>
        new(
            Now,
            inDoubtAttempts.Count > 0 ? LocalState.Outdated : boot,
            partition.Jobs.Snapshot(),
            Duplicates,
            partition.Deleted.Snapshot(Now).RemoveAll(job => job.Pause is null)
        )
        {
            OnceLines = onceLines,
        };

    public ImmutableArray<JobId> Paused =>
        [.. partition.Jobs.All.Where(job => job is { Pause: not null, IsRevoking: false }).Select(job => job.Name)];

    public IEnumerable<LocalRun> Unfinished =>
        partition
            .Jobs.All.SelectMany(job => job.Open)
            .Select(open => new LocalRun(
                open,
                partition.Started.TryGetValue(open.Attempts[^1].Id, out var at) ? at : null,
                End: null
            ));

    public ImmutableArray<AttemptView> Attempts =>
        [
            .. partition
                .Jobs.All.SelectMany(job => JobViews.ForOpenExecutions(job, partition, Now))
                .SelectMany(open => open.Attempts)
                .Where(one => one.Result is null),
        ];

    public IEnumerable<string> Faults =>
        partition.Quarantine.Jobs.Select(id =>
            $"The job {id} cannot be planned because of an internal error. See the node's log"
        );

    /// <param name="reportedSince">The time of the oldest unreported result.</param>
    public ImmutableArray<DeclaredLine> Declare(DateTimeOffset reportedSince)
    {
        undeclared.Clear();
        return
        [
            .. partition
                .Jobs.All.Where(job => !job.Deleted)
                .Select(job => new DeclaredLine(
                    WithIsLocal(job.Definition, true),
                    Instants.Later(job.CreatedAt, Instants.Earlier(job.Cursor, reportedSince)),
                    job.Pause
                )),
            .. onceLines.ExceptBy(Inactive.Select(line => line.Job), line => line.Job.Name),
        ];
    }

    /// <summary>Call about once a second. The first call must include a scan, because the crontabs may have changed
    /// while the node was down.</summary>
    /// <param name="messages">Scans, the scheduler's orders, and the local executor link's messages to the
    /// partition.</param>
    public LocalRound RunRound(IReadOnlyList<object> messages, DateTimeOffset clock)
    {
        var jump = clock - Now;
        var duplicates = Duplicates;
        var once = onceLines;
        var isFirst = !hasLines;
        var resets =
            ClockResets.IsAhead(Now, clock) && messages.Any(message => message is CrontabOrders { ResetsClock: true });
        Now = resets ? clock : Instants.Later(Now, clock);
        IsClockSetBack = ClockResets.IsAhead(Now, clock);
        var round = new PartitionRound(partition, Now);
        if (resets)
            Rewind(round);
        if (!isFirst && jump > MisfirePolicy.Threshold)
            ApplyToAll(round, decision => CatchUp(decision, jump));
        isStopping |= messages.Any(message => message is NodeLeaving);
        foreach (var message in messages)
        {
            switch (message)
            {
                case WatchedCrontabs scan:
                    HandleScan(round, scan);
                    break;
                case CrontabOrders orders:
                    HandleOrders(round, orders);
                    break;
                case NodeReady ready:
                    HandleNodeReady(round, ready);
                    break;
                default:
                    round.Handle(message);
                    break;
            }
        }

        round.ProcessNodeWaits();
        var due = partition.Queue.TakeDue(Now);
        if (!isStopping)
            round.PlanDueJobs(due);
        else
            foreach (var id in due)
                round.Apply(id, decision => Planning.Plan(decision, "its node was stopping"));
        var hasChanged =
            isFirst
            || resets
            || round.Events.Count > 0
            || !duplicates.SequenceEqual(Duplicates)
            || !once.SequenceEqual(onceLines);
        return new LocalRound(round, TakeResults(round), hasChanged);
    }

    // The local partition treats these lines as ordinary jobs. The flag only stops the scheduler from planning them.
    private static JobDefinition WithIsLocal(JobDefinition job, bool isLocal) =>
        job with
        {
            Crontab = job.Crontab! with { IsLocal = isLocal },
        };

    private static void CatchUp(Decision decision, TimeSpan jump)
    {
        const string cause = "its machine was suspended, or its clock jumped forward";
        LocalJobs.CatchUp(decision, jump, cause);
        Planning.Plan(decision, cause);
    }

    private void HandleScan(PartitionRound round, WatchedCrontabs scan)
    {
        if (!hasLines)
            ApplyToAll(round, decision => HandleMissedDueTimes(decision, scan.CronHasRun));
        hasLines = true;
        var lines = scan.Lines.Select(line => line.DeclaredJob).ToLookup(job => job.IsLocal);
        var inherited = InheritedPauses([.. lines[true], .. lines[false]], scan.Inactive);
        var known = onceLines.ToDictionary(line => line.Job.Name);
        Inactive = scan.Inactive;
        onceLines =
        [
            .. lines[false]
                .Select(job =>
                    known.TryGetValue(job.Name, out var line)
                        ? line with
                        {
                            Job = job,
                        }
                        : new DeclaredLine(job, Now, inherited.GetValueOrDefault(job.Name))
                ),
            .. onceLines.IntersectBy(Inactive.Select(line => line.Job), line => line.Job.Name),
        ];
        undeclared.UnionWith(inherited.Keys);
        var gone = partition
            .Jobs.All.Select(job => job.Name)
            .Except(lines[true].Select(job => job.Name))
            .Except(scan.Inactive.Select(line => line.Job))
            .ToList();
        foreach (var id in lastEnds.Keys.Where(id => partition.Jobs.Find(id) is null))
            lastEnds.Remove(id);
        foreach (var id in gone)
            round.DeleteJob(id);
        foreach (var job in lines[true])
            round.SaveLineJob(WithIsLocal(job, false), Now, inherited.GetValueOrDefault(job.Name));
        foreach (var id in scan.RebootLines)
            round.RunAtStart(id);
    }

    /// <summary>Returns the pauses of renamed lines, keyed by their new job names.</summary>
    private Dictionary<JobId, Pause> InheritedPauses(List<JobDefinition> lines, ImmutableArray<InactiveLine> inactive)
    {
        var before = partition
            .Jobs.All.Where(job => !job.Deleted)
            .Select(job => new DeclaredLine(job.Definition, Now, job.Pause))
            .Concat(onceLines)
            .ToDictionary(line => line.Job.Name);
        var removed = before
            .Keys.Except(lines.Select(job => job.Name))
            .Except(inactive.Select(line => line.Job))
            .Select(id => before[id].Job);
        return RenamedLines
            .Match(removed, lines.Where(job => !before.ContainsKey(job.Name)))
            .Where(pair => before[pair.Value].Pause is not null)
            .ToDictionary(pair => pair.Key, pair => before[pair.Value].Pause!);
    }

    private void HandleMissedDueTimes(Decision decision, bool cronHasRun)
    {
        if (cronHasRun)
            LocalJobs.SkipOverdue(decision, "cron was in charge of this line");
        else if (savedBoot == LocalState.Outdated)
            LocalJobs.SkipUnrecorded(decision);
        else if (savedBoot != boot)
            LocalJobs.SkipOverdue(decision, NodeWasDown);
        else
            Planning.Plan(decision, NodeWasDown);
    }

    private void HandleOrders(PartitionRound round, CrontabOrders orders)
    {
        var pauses = orders.Pauses.DistinctBy(line => line.Job).ToDictionary(line => line.Job, line => line.Pause);
        foreach (
            var job in partition
                .Jobs.All.Where(job =>
                    (job.Pause is not null && !undeclared.Contains(job.Name)) || pauses.ContainsKey(job.Name)
                )
                .ToList()
        )
            round.Apply(job.Name, decision => LocalJobs.SyncPause(decision, pauses.GetValueOrDefault(job.Name)));
        onceLines =
        [
            .. onceLines.Select(line =>
                undeclared.Contains(line.Job.Name)
                    ? line
                    : line with
                    {
                        Pause = pauses.GetValueOrDefault(line.Job.Name),
                    }
            ),
        ];
        // The scheduler resends these orders, so they can wait until the executor is ready.
        foreach (
            var wanted in orders.Executions.Where(wanted =>
                wanted.KillReason is not null || partition.Nodes.Eligible.Count > 0
            )
        )
            round.Apply(wanted.Id.Job, decision => LocalJobs.SyncExecution(decision, wanted));
        if (!orders.IsProvisional)
            Duplicates = orders.Duplicates;
    }

    // An earlier process that is not among the executor's predecessors ran before a reboot. Which attempts it started
    // is unknown, whatever the clock shows.
    private void HandleNodeReady(PartitionRound round, NodeReady ready)
    {
        foreach (var id in inDoubtAttempts.Except(ready.Entries.Select(entry => entry.Id)))
            round.Apply(id.Execution.Job, decision => LocalJobs.EndUnrecorded(decision, id));
        inDoubtAttempts = [];
        round.Handle(ready);
        var earlier = partition
            .Jobs.Placements.Select(placed => placed.On)
            .Except(ready.Predecessors.Add(ready.Node.Incarnation))
            .ToList();
        foreach (var process in earlier)
            round.Handle(NodeGone.Unfenced(process));
    }

    private void Rewind(PartitionRound round)
    {
        lastEnds.Clear();
        ApplyToAll(round, decision => ClockResets.Rewind(decision, Now));
    }

    private void ApplyToAll(PartitionRound round, Action<Decision> rule)
    {
        foreach (var job in partition.Jobs.Snapshot())
            round.Apply(job.Name, rule);
    }

    private LocalResults TakeResults(PartitionRound round)
    {
        // The scheduler's mirror job derives records for never-started attempts from these runs.
        var skips = ImmutableArray.CreateBuilder<SkipRecord>();
        while (partition.Outbox.Count > 0)
            foreach (var send in partition.Outbox.TakeDue(Now))
                skips.AddRange(partition.Outbox.Acknowledge(send.Batch.Number)!.Skips);
        var runs =
            from end in round.Events.OfType<JobEvent.ExecutionEnded>()
            let execution = partition.Closed.Find(end.Execution, Now)
            where execution is not null
            select new LocalRun(
                execution,
                StartedAt: null,
                new LastOutcome(end.Execution, end.Outcome, end.Reason, GetUniqueTimestamp(end))
            );
        return new LocalResults([.. runs], skips.ToImmutable(), []);
    }

    // The mirror detects duplicate results by timestamp, so each result of a job needs a distinct one.
    private DateTimeOffset GetUniqueTimestamp(JobEvent.ExecutionEnded end) =>
        lastEnds[end.Job] = Instants.Later(end.At, lastEnds.GetValueOrDefault(end.Job).AddMilliseconds(1));
}

/// <param name="Round">Complete it only once the results and the state are on disk, because completing sends its
/// orders.</param>
internal sealed record LocalRound(PartitionRound Round, LocalResults Results, bool HasChanged);
