using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Protocol;
using Dcron.Actors.Telemetry;

namespace Dcron.Actors.Watchdog;

/// <summary>
/// Detects a scheduler that is stuck, or gone without a successor. Runs on every scheduler node at /user/watchdog. It
/// raises an alarm in the log, the metrics and the event stream, with the due times that have passed. It only observes:
/// the cluster decides which node schedules.
/// </summary>
internal sealed class WatchdogActor : UntypedActor
{
    /// <summary>Heartbeats are sent every second, so this means that more than two are missing.</summary>
    public static readonly TimeSpan HeartbeatTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Longer, because at startup the node may still be joining and the scheduler recovering.</summary>
    public static readonly TimeSpan FirstHeartbeatTimeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RemindAfter = TimeSpan.FromSeconds(30);

    private readonly TimeProvider clock;
    private readonly Func<string, bool> isPublisher;
    private readonly Action<Update> publish;
    private readonly WatchdogMeters meters = new();
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly ITimer everySecond;
    private long lastBeatAt;
    private SchedulerBeat? last;
    private long? alarmedAt;
    private ImmutableArray<string> silentParts = [];

    /// <param name="isPublisher">Given the scheduler's node, whether this is the one watchdog that publishes
    /// updates.</param>
    public WatchdogActor(TimeProvider clock, Func<string, bool> isPublisher, Action<Update> publish)
    {
        this.clock = clock;
        this.isPublisher = isPublisher;
        this.publish = publish;
        lastBeatAt = clock.GetTimestamp();
        var self = Self;
        everySecond = clock.CreateTimer(_ => self.Tell(CheckTick.Instance, ActorRefs.NoSender), null, Second, Second);
    }

    protected override void PostStop()
    {
        everySecond.Dispose();
        meters.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SchedulerBeat m when last is null || m.Term >= last.Term:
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

    private void OnHeartbeat(SchedulerBeat beat)
    {
        if (alarmedAt is not null)
            log.Info(
                "The scheduler is responding again on node {0} (term {1}) after {2:0} s.",
                beat.Node,
                beat.Term,
                clock.GetElapsedTime(lastBeatAt).TotalSeconds
            );
        lastBeatAt = clock.GetTimestamp();
        last = beat;
        alarmedAt = null;
        meters.UpdateGauges(TimeSpan.Zero, beat.Silent.Length);
        if (beat.Silent.Except(silentParts).ToList() is { Count: > 0 } news)
            ReportStalledParts(beat, news);
        silentParts = beat.Silent;
    }

    private void ReportStalledParts(SchedulerBeat beat, List<string> stalled)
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
        if (isPublisher(beat.Node))
            publish(new Update.SchedulerSilent(clock.Now(), beat.Term, beat.Node, string.Join(", ", stalled), 0));
    }

    private void CheckHeartbeat()
    {
        var silence = clock.GetElapsedTime(lastBeatAt);
        if (silence <= (last is null ? FirstHeartbeatTimeout : HeartbeatTimeout))
            return;
        meters.UpdateGauges(silence, silentParts.Length);
        if (alarmedAt is { } told && clock.GetElapsedTime(told) < RemindAfter)
            return;
        if (alarmedAt is null)
            meters.CountAlarm();
        ReportMissingHeartbeat(silence, isFirstAlarm: alarmedAt is null);
        alarmedAt = clock.GetTimestamp();
    }

    private void ReportMissingHeartbeat(TimeSpan silence, bool isFirstAlarm)
    {
        if (last is null)
        {
            log.Error(
                "No scheduler heartbeat since this node started {0:0} s ago: nothing is being scheduled. "
                    + "Check that the scheduler nodes are running and can reach each other and the journal.",
                silence.TotalSeconds
            );
            return;
        }

        var due = MissedDueTimes.CountByJob(last.Expected, clock.Now());
        log.Error(
            "The scheduler on node {0} (term {1}) has sent no heartbeat for {2:0} s, and no standby has taken over. Since then {3}. "
                + "Armed attempts still start; nothing new is scheduled.",
            last.Node,
            last.Term,
            silence.TotalSeconds,
            DescribeMissedDueTimes(due)
        );
        if (isFirstAlarm && isPublisher(last.Node))
            publish(
                new Update.SchedulerSilent(clock.Now(), last.Term, last.Node, "scheduler", due.Sum(d => d.DueTimes))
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
