using Dcron.Actors.Protocol;
using Dcron.Actors.Stores;
using Dcron.Actors.Telemetry;

namespace Dcron.Actors.Watchdog;

/// <summary>Detects a scheduler that is stuck, or gone without a successor. Runs on every scheduler node at
/// /user/watchdog. It raises an alarm in the log, the metrics and the event stream, with the due times that have
/// passed. It only observes: the cluster decides which node schedules.</summary>
internal sealed class WatchdogActor : UntypedActor
{
    /// <summary>Heartbeats are sent every second, so this timeout expires when more than two are missing.</summary>
    public static readonly TimeSpan HeartbeatTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The timeout for the first heartbeat is longer, because at startup the node may still be joining and the
    /// scheduler may still be recovering.</summary>
    public static readonly TimeSpan FirstHeartbeatTimeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan AlarmRepeatInterval = TimeSpan.FromSeconds(30);

    private readonly TimeProvider clock;
    private readonly Func<string, bool> shouldPublishUpdates;
    private readonly Action<Update> publishUpdate;
    private readonly WatchdogMeters meters = new();
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly ITimer checkTimer;
    private readonly StoreMemory storeMemory = StoreMemory.For(Context.System);
    private long lastHeartbeatTimestamp;
    private SchedulerBeat? lastHeartbeat;
    private long? lastAlarmTimestamp;
    private ImmutableArray<string> unresponsivePartitions = [];

    /// <param name="isPublisher">Given the scheduler's node, whether this is the one watchdog that publishes
    /// updates.</param>
    public WatchdogActor(TimeProvider clock, Func<string, bool> isPublisher, Action<Update> publish)
    {
        this.clock = clock;
        shouldPublishUpdates = isPublisher;
        publishUpdate = publish;
        lastHeartbeatTimestamp = clock.GetTimestamp();
        var self = Self;
        checkTimer = clock.CreateTickTimer(() => self.Tell(CheckTick.Instance, ActorRefs.NoSender));
    }

    protected override void PostStop()
    {
        checkTimer.Dispose();
        meters.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SchedulerBeat m when lastHeartbeat is null || m.Term >= lastHeartbeat.Term:
                if (m.Witness is { } witness)
                    ExchangeWitnesses(witness);
                OnHeartbeat(m);
                break;
            case SchedulerBeat:
                break; // from a replaced scheduler
            case CheckTick:
                CheckHeartbeat();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    // A new scheduler has one heartbeat interval to check what this node knows, before its own witness replaces that.
    private void ExchangeWitnesses(StoreWitness active)
    {
        var isFirstOfTerm = lastHeartbeat?.Witness?.TermStartedAt != active.TermStartedAt;
        if (isFirstOfTerm && storeMemory.Witness is { } own && own.TermStartedAt != active.TermStartedAt)
            Sender.Tell(own);
        else
            storeMemory.Remember(active);
    }

    private void OnHeartbeat(SchedulerBeat beat)
    {
        if (lastAlarmTimestamp is not null)
            log.Info(
                "The scheduler is responding again on node {0} (term {1}) after {2:0} s.",
                beat.Node,
                beat.Term,
                clock.GetElapsedTime(lastHeartbeatTimestamp).TotalSeconds
            );
        lastHeartbeatTimestamp = clock.GetTimestamp();
        lastHeartbeat = beat;
        lastAlarmTimestamp = null;
        meters.UpdateGauges(TimeSpan.Zero, beat.Silent.Length);
        if (beat.Silent.Except(unresponsivePartitions).ToList() is { Count: > 0 } news)
            ReportStalledPartitions(beat, news);
        unresponsivePartitions = beat.Silent;
    }

    private void ReportStalledPartitions(SchedulerBeat beat, List<string> stalled)
    {
        meters.CountAlarm();
        log.Error(
            "The scheduler on node {0} (term {1}) is partly stalled: {2} has not responded for {3:0} s or is waiting for the journal. Armed attempts "
                + "still start; nothing else is scheduled for the affected jobs.",
            beat.Node,
            beat.Term,
            string.Join(", ", stalled),
            HeartbeatTimeout.TotalSeconds
        );
        if (shouldPublishUpdates(beat.Node))
            publishUpdate(new Update.SchedulerSilent(clock.Now(), beat.Term, beat.Node, string.Join(", ", stalled), 0));
    }

    private void CheckHeartbeat()
    {
        var silence = clock.GetElapsedTime(lastHeartbeatTimestamp);
        if (silence <= (lastHeartbeat is null ? FirstHeartbeatTimeout : HeartbeatTimeout))
            return;
        meters.UpdateGauges(silence, unresponsivePartitions.Length);
        if (lastAlarmTimestamp is { } alarmedAt && clock.GetElapsedTime(alarmedAt) < AlarmRepeatInterval)
            return;
        if (lastAlarmTimestamp is null)
            meters.CountAlarm();
        ReportMissingHeartbeat(silence, isFirstAlarm: lastAlarmTimestamp is null);
        lastAlarmTimestamp = clock.GetTimestamp();
    }

    private void ReportMissingHeartbeat(TimeSpan silence, bool isFirstAlarm)
    {
        if (lastHeartbeat is null)
        {
            log.Error(
                "No scheduler heartbeat since this node started {0:0} s ago: nothing is being scheduled. "
                    + "Check that the scheduler nodes are running and can reach each other and the journal.",
                silence.TotalSeconds
            );
            return;
        }

        var due = MissedDueTimes.CountByJob(lastHeartbeat.Expected, clock.Now());
        log.Error(
            "The scheduler on node {0} (term {1}) has sent no heartbeat for {2:0} s, and no standby has taken over. Since then {3}. "
                + "Armed attempts still start; nothing new is scheduled.",
            lastHeartbeat.Node,
            lastHeartbeat.Term,
            silence.TotalSeconds,
            DescribeMissedDueTimes(due)
        );
        if (!isFirstAlarm || !shouldPublishUpdates(lastHeartbeat.Node))
            return;
        var missed = due.Sum(d => d.DueTimes);
        publishUpdate(
            new Update.SchedulerSilent(clock.Now(), lastHeartbeat.Term, lastHeartbeat.Node, "scheduler", missed)
        );
    }

    private static string DescribeMissedDueTimes(ImmutableArray<(JobId Job, int DueTimes)> due) =>
        due.IsEmpty
            ? "no due time is known to have passed"
            : $"at least {due.Sum(d => d.DueTimes)} due times have passed for "
                + $"{string.Join(", ", due.Take(5).Select(d => d.Job.Value))}{(due.Length > 5 ? " and others" : "")}";

    private sealed class CheckTick : INotInfluenceReceiveTimeout
    {
        public static readonly CheckTick Instance = new();
    }
}
