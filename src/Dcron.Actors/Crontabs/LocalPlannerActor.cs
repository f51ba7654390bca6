using Dcron.Actors.Executor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Settings;

namespace Dcron.Actors.Crontabs;

/// <summary>Runs the <see cref="LocalPlanner"/> in the node's local actor system, where it acts as the local executor's
/// scheduler, history and lease source. Nothing starts or is acknowledged before the planning pass that decided it is
/// on disk. After a failure, the actor restarts from the saved state.</summary>
internal sealed class LocalPlannerActor : UntypedActor
{
    /// <summary>How long a node without a current saved state waits for the scheduler to send its pauses and its list
    /// of duplicate lines. Lines that are due meanwhile start late.</summary>
    private static readonly TimeSpan FirstSyncTimeout = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan SyncProblemThreshold = TimeSpan.FromMinutes(1);

    private readonly NodeInfo node;
    private readonly NodeCrontabs crontabs;
    private readonly LocalStore store;
    private readonly TimeProvider clock;
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly LocalPlanner planner;
    private readonly CrontabSync schedulerSync;
    private readonly WakeTimer timer;
    private readonly DateTimeOffset firstSyncDeadline;
    private readonly List<object> inbox = [];
    private readonly List<(RecordAttempts Batch, IActorRef Executor)> pendingRecordBatches = [];
    private List<string> loggedProblems = [];
    private WatchedCrontabs? latestScan;
    private string? diskProblem;
    private long lastRemovedOutboxEntry;
    private bool isSaving;
    private bool isExecutorLinked;

    public LocalPlannerActor(
        DcronSettings settings,
        NodeInfo node,
        NodeCrontabs crontabs,
        LocalStore store,
        string boot,
        TimeProvider clock
    )
    {
        this.node = node;
        this.crontabs = crontabs;
        this.store = store;
        this.clock = clock;
        var saved = store.State;
        var now = clock.Now();
        planner = new LocalPlanner(settings, saved, boot, now, log);
        schedulerSync = new CrontabSync(Dns.GetHostName(), clock.GetTimestamp(), Random.Shared);
        timer = new WakeTimer(clock, Self);
        firstSyncDeadline = saved is null or { Boot: LocalState.OutdatedBootId } ? now + FirstSyncTimeout : now;
    }

    protected override void PostRestart(Exception reason)
    {
        crontabs.PlannerProblem = "The planner of this node's crontabs has failed. See the node's log";
        // Omit the @reboot lines and the due times since cron stopped, which may have run already.
        if ((latestScan = crontabs.LatestScan) is not null)
            inbox.Add(latestScan with { RebootJobsToStart = [], CronStoppedAt = null });
        timer.WakeAt(clock.Now().AddSeconds(1));
    }

    protected override void PostStop() => timer.Dispose();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case PulseRequest m:
                crontabs.LocalExecutorHeartbeat = m;
                Sender.Tell(new Pulse(ExecutorLink.LocalPlannerTerm, m.From, m.Stamp));
                return;
            case RecordAttempts m:
                pendingRecordBatches.Add((m, Sender));
                break;
            case WatchedCrontabs m:
                inbox.Add(latestScan = m);
                break;
            case CrontabOrders or Order.SyncCrontabs or NodeReports or NodeLeaving or NodeReady:
                inbox.Add(message);
                break;
            case SavedRound m:
                FinishRound(m);
                return;
            case Status.Failure m:
                throw new InvalidOperationException("Cannot save the state of the watched crontabs.", m.Cause);
            case Wake:
                break;
            default:
                Unhandled(message);
                return;
        }

        RunRound();
    }

    private void RunRound()
    {
        if (isSaving || latestScan is null)
            return;
        var now = clock.Now();
        var wasSetBack = planner.IsClockSetBack;
        var round = planner.RunRound(inbox.FindAll(schedulerSync.TryAcceptMessage), now);
        if (round.HasStateChanged || wasSetBack != planner.IsClockSetBack || pendingRecordBatches.Count > 0)
            schedulerSync.MarkChanged();
        var session = crontabs.Session is var current && schedulerSync.IsReportDue(current, now) ? current : null;
        var saved = new SavedRound(round, [.. pendingRecordBatches], session, new CommitResult(null, diskProblem));
        inbox.Clear();
        pendingRecordBatches.Clear();
        var canTrimOutbox = lastRemovedOutboxEntry != schedulerSync.LastAcknowledgedOutboxEntry;
        if (round.HasStateChanged || saved.RecordBatches.Count > 0 || session is not null || canTrimOutbox)
            BeginSavingRound(saved);
        else
            FinishRound(saved);
    }

    private void BeginSavingRound(SavedRound pending)
    {
        var state = pending.Round.HasStateChanged ? planner.State : null;
        var through = schedulerSync.LastAcknowledgedOutboxEntry;
        var records = pending.RecordBatches.Select(one => new LocalResults([], [], one.Batch.Records));
        var results = records.Append(pending.Round.Results).Where(part => !part.IsEmpty);
        var readsHead = pending.Session is not null;
        isSaving = true;
        lastRemovedOutboxEntry = through;
        _ = Task.Run(() => pending with { CommitResult = store.Commit(state, results, through, readsHead) })
            .PipeTo(Self);
    }

    private void FinishRound(SavedRound saved)
    {
        var now = clock.Now();
        isSaving = false;
        diskProblem = saved.CommitResult.SaveError;
        crontabs.HasUnreportedResults = store.HasResults || pendingRecordBatches.Count > 0;
        crontabs.DuplicateLines = planner.DuplicateLines;
        crontabs.UnfinishedLocalAttempts = planner.UnfinishedAttempts;
        saved.Round.Round.SendOrdersAndReplies(Self);
        foreach (var (batch, executor) in saved.RecordBatches)
            executor.Tell(new AttemptsRecorded(batch.Sender, batch.BatchNumber));
        if (saved is { Session: { } session, CommitResult.OutboxHead: { } head })
            session.Relay.Tell(
                schedulerSync.CreateReport(session, planner, head, isSaved: diskProblem is null, now),
                ActorRefs.NoSender
            );
        if (
            !isExecutorLinked
            && (schedulerSync.HasSynced || now.HasReachedDeadline(firstSyncDeadline, FirstSyncTimeout))
        )
            LinkExecutor();
        PublishProblems(now);
        if (planner.NextWakeAt < now + Clock.TickInterval)
            timer.WakeAt(planner.NextWakeAt);
        else
            timer.WakeAtNextTick();
        if (inbox.Count > 0 || pendingRecordBatches.Count > 0)
            Self.Tell(Wake.Instance);
    }

    private void LinkExecutor()
    {
        isExecutorLinked = true;
        var executor = Context.ActorSelection($"/user/{ClusterPeers.ExecutorName}");
        var partitions = new[] { Self };
        Context.ActorOf(
            Props.Create(() => new ExecutorLink(ExecutorLink.LocalPlannerTerm, node, executor, partitions, clock))
        );
    }

    private void PublishProblems(DateTimeOffset now)
    {
        List<string> current =
        [
            .. GetPlannerProblems(now),
            .. planner.QuarantineMessages,
            .. schedulerSync.SchedulerReportedProblems,
            .. latestScan?.Problems ?? [],
        ];
        var misnamed = crontabs.MisnamedFiles.Select(path =>
            $"{path}: the file does not run: {CrontabReader.IgnoredFileNameReason}"
        );
        List<string> logged = [.. current.Union(misnamed), .. latestScan?.LogHints ?? []];
        if (crontabs.InvalidCrontabError is not null)
            logged.Add("the file has no valid line, so nothing runs and this node is not ready");
        foreach (var problem in logged.Except(loggedProblems))
            log.Warning("Watched crontabs: {0}", problem);
        if (crontabs.PlannerProblem is not null && current.Count == 0)
            log.Info("Watched crontabs: all problems are resolved");
        loggedProblems = logged;
        crontabs.PlannerProblem = current.Count == 0 ? null : NodeProblems.Join(current);
    }

    private IEnumerable<string> GetPlannerProblems(DateTimeOffset now)
    {
        if (planner.IsClockSetBack)
            yield return $"The clock was set back, so no line runs before {Instants.Format(planner.Now)}. {MissReason.ClockSetBack.GetRemedy("").TrimEnd('.')}";
        if (diskProblem is not null)
            yield return diskProblem;
        if (schedulerSync.FailingSince is { } since && now - since > SyncProblemThreshold)
            yield return $"No result of a per-node line has been recorded since {Instants.Format(since)}. "
                + "Check the scheduler and its store";
    }

    /// <param name="Session">Null if no report is due.</param>
    private sealed record SavedRound(
        LocalRound Round,
        IReadOnlyList<(RecordAttempts Batch, IActorRef Executor)> RecordBatches,
        SchedulerSession? Session,
        CommitResult CommitResult
    );
}
