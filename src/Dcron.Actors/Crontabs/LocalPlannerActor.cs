using System.Net;
using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Executor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Settings;
using Dcron.Core.Crontabs;

namespace Dcron.Actors.Crontabs;

/// <summary>
/// Runs the <see cref="LocalPlanner"/> in the node's local actor system, where it acts as the local executor's
/// scheduler, history and lease source. Nothing starts or is acknowledged before its round is on disk. After a failure,
/// it restarts from the saved state.
/// </summary>
internal sealed class LocalPlannerActor : UntypedActor
{
    /// <summary>
    /// How long a node without saved state waits for its pauses and duplicates. Lines that are due meanwhile start
    /// late.
    /// </summary>
    private static readonly TimeSpan FirstSyncTimeout = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan SyncProblemThreshold = TimeSpan.FromMinutes(1);

    private readonly NodeInfo node;
    private readonly NodeCrontabs crontabs;
    private readonly LocalStore store;
    private readonly TimeProvider clock;
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly LocalPlanner planner;
    private readonly CrontabSync sync;
    private readonly WakeTimer timer;
    private readonly DateTimeOffset holdUntil;
    private readonly List<object> inbox = [];
    private readonly List<(RecordAttempts Batch, IActorRef Executor)> records = [];
    private List<string> problems = [];
    private WatchedCrontabs? scan;
    private string? diskProblem;
    private long removedThrough;
    private bool isSaving;
    private bool isLinked;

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
        sync = new CrontabSync(Dns.GetHostName(), clock.GetTimestamp());
        timer = new WakeTimer(clock, Self);
        holdUntil = saved is null ? now + FirstSyncTimeout : now;
    }

    protected override void PostRestart(Exception reason)
    {
        crontabs.Problem = "The planner of this node's crontabs has failed. See the node's log";
        // Omit the @reboot lines, which may have run already.
        if ((scan = crontabs.Scan) is not null)
            inbox.Add(scan with { RebootLines = [] });
        timer.WakeAt(clock.Now().AddSeconds(1));
    }

    protected override void PostStop() => timer.Dispose();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case PulseRequest m:
                crontabs.LocalPulse = m;
                Sender.Tell(new Pulse(ExecutorLink.LocalTerm, m.From, m.Stamp));
                return;
            case RecordAttempts m:
                records.Add((m, Sender));
                break;
            case WatchedCrontabs m:
                inbox.Add(scan = m);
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
        if (isSaving || scan is null)
            return;
        var now = clock.Now();
        var wasSetBack = planner.IsClockSetBack;
        var round = planner.RunRound(inbox.FindAll(sync.FilterMessage), now);
        if (round.HasChanged || wasSetBack != planner.IsClockSetBack || records.Count > 0)
            sync.MarkChanged();
        var session = crontabs.Session is var current && sync.IsDue(current, now) ? current : null;
        var saved = new SavedRound(round, [.. records], session, new CommitResult(null, diskProblem));
        inbox.Clear();
        records.Clear();
        if (
            round.HasChanged
            || saved.Records.Count > 0
            || session is not null
            || removedThrough != sync.RecordedThrough
        )
            Save(saved);
        else
            FinishRound(saved);
    }

    private void Save(SavedRound pending)
    {
        var state = pending.Round.HasChanged ? planner.State : null;
        var through = sync.RecordedThrough;
        var results = pending
            .Records.Select(one => new LocalResults([], [], one.Batch.Records))
            .Append(pending.Round.Results)
            .Where(part => !part.IsEmpty);
        isSaving = true;
        removedThrough = through;
        _ = Task.Run(() =>
                pending with
                {
                    Disk = store.Commit(state, results, through, readsHead: pending.Session is not null),
                }
            )
            .PipeTo(Self);
    }

    private void FinishRound(SavedRound saved)
    {
        var now = clock.Now();
        isSaving = false;
        diskProblem = saved.Disk.Problem;
        crontabs.Duplicates = planner.Duplicates;
        crontabs.Attempts = planner.Attempts;
        saved.Round.Round.Complete(Self);
        foreach (var (batch, executor) in saved.Records)
            executor.Tell(new AttemptsRecorded(batch.From, batch.Number));
        if (saved is { Session: { } session, Disk.Head: { } head })
            session.Relay.Tell(
                sync.CreateReport(session, planner, head, isSaved: diskProblem is null, now),
                ActorRefs.NoSender
            );
        if (!isLinked && (sync.HasSynced || now.HasReached(holdUntil, FirstSyncTimeout)))
            LinkExecutor();
        PublishProblems(now);
        timer.WakeAt(Instants.Earliest(planner.NextWake, now.AddSeconds(1)));
        if (inbox.Count > 0 || records.Count > 0)
            Self.Tell(Wake.Instance);
    }

    private void LinkExecutor()
    {
        isLinked = true;
        var executor = Context.ActorSelection($"/user/{ClusterPeers.ExecutorName}");
        var partitions = new[] { Self };
        Context.ActorOf(
            Props.Create(() => new ExecutorLink(ExecutorLink.LocalTerm, node, executor, partitions, clock))
        );
    }

    private void PublishProblems(DateTimeOffset now)
    {
        List<string> current = [.. GetOwnProblems(now), .. planner.Faults, .. sync.Problems, .. scan?.Problems ?? []];
        var misnamed = crontabs.Misnamed.Select(path =>
            $"{path}: the file does not run: {CrontabReader.IgnoredFileNameReason}"
        );
        List<string> logged = [.. current, .. misnamed, .. scan?.Hints ?? []];
        if (crontabs.WhyNoLineRuns is not null)
            logged.Add("the file has no valid line, so nothing runs and this node is not ready");
        foreach (var problem in logged.Except(problems))
            log.Warning("Watched crontabs: {0}", problem);
        if (crontabs.Problem is not null && current.Count == 0)
            log.Info("Watched crontabs: all problems are resolved");
        problems = logged;
        crontabs.Problem = current.Count == 0 ? null : NodeProblems.Join(current);
    }

    private IEnumerable<string> GetOwnProblems(DateTimeOffset now)
    {
        if (planner.IsClockSetBack)
            yield return $"The clock was set back, so no line runs before {Instants.Text(planner.Now)}. {MissReason.ClockSetBack.Remedy("").TrimEnd('.')}";
        if (diskProblem is not null)
            yield return diskProblem;
        if (sync.FailingSince is { } since && now - since > SyncProblemThreshold)
            yield return $"No result of a plain line has been recorded since {Instants.Text(since)}. Check the scheduler and its store";
    }

    /// <param name="Session">Null if no report is due.</param>
    private sealed record SavedRound(
        LocalRound Round,
        IReadOnlyList<(RecordAttempts Batch, IActorRef Executor)> Records,
        SchedulerSession? Session,
        CommitResult Disk
    );
}
