using Dcron.Actors.ClusterState;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Settings;
using Dcron.Actors.Telemetry;

namespace Dcron.Actors.Health;

/// <summary>Feeds the <see cref="StallDetector"/>, as a child of each term's scheduler. It never waits for a response,
/// because a missing one is evidence too. Reports go to the log, the metrics and the scheduler, which serves them to
/// clients and alerts. It persists nothing: its successor detects a continuing stall again.</summary>
internal sealed class StallMonitor : UntypedActor
{
    /// <summary>Limits the number of stalls, which must fit in one message with the rest of the scheduler's
    /// status.</summary>
    private const int MaxStallsShown = 100;

    private static readonly TimeSpan MinProbeTimeout = TimeSpan.FromSeconds(2);

    private readonly StallThresholds stallThresholds;
    private readonly IReadOnlyList<IActorRef> partitions;
    private readonly IPeers peers;
    private readonly TimeProvider clock;
    private readonly StallDetector detector;
    private readonly StallMeters meters;
    private readonly WakeTimer timer;
    private readonly ILoggingAdapter log = Context.GetLogger();
    private Dictionary<string, string> loggedCauses = [];

    public StallMonitor(DcronSettings settings, IReadOnlyList<IActorRef> partitions, IPeers peers, TimeProvider clock)
    {
        stallThresholds = new StallThresholds(settings.StallThreshold);
        this.partitions = partitions;
        this.peers = peers;
        this.clock = clock;
        detector = new StallDetector(stallThresholds, settings.NodeName, partitions.Count, clock.Now());
        meters = new StallMeters(settings.NodeName);
        timer = new WakeTimer(clock, Self);
    }

    public static SchedulerFeature Feature { get; } = new("stalls", CreateProps);

    private static Props CreateProps(SchedulerTerm term) =>
        Props.Create(() => new StallMonitor(term.Settings, term.Partitions, new ClusterPeers(term.System), term.Clock));

    protected override void PreStart() => timer.WakeAfter(stallThresholds.SampleInterval);

    protected override void PostStop()
    {
        timer.Dispose();
        meters.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Wake:
                OnWake();
                break;
            case PartitionSampled { Sample: { } sample } m:
                detector.RecordSample(m.Partition, sample);
                break;
            case PartitionSampled:
                break;
            case NodesShown m:
                detector.RecordNodes(m.Nodes);
                break;
            case Probed m:
                detector.RecordProbe(m.Node, m.Probe);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void OnWake()
    {
        var now = clock.Now();
        timer.WakeAfter(stallThresholds.SampleInterval);
        var report = detector.Evaluate(now);
        LogChanges(report);
        meters.UpdateGauges(report.Stalls);
        Context.Parent.Tell(
            new StatusPart(Feature.Name, status => status with { Stalls = [.. report.Stalls.Take(MaxStallsShown)] })
        );
        Context.Parent.Tell(new StallsEvaluated(report));

        Context.ActorSelection($"/user/{ClusterPeers.NodeDirectoryName}").Tell(new AskNodes(), Self);
        foreach (var node in detector.NodesToProbe)
            ProbeExecutor(node, now);
        // Queries expire, so that a partition that was stuck does not compute a sample for each queued one.
        var expiresAt = now + stallThresholds.StallAfter;
        foreach (var (index, partition) in partitions.Index())
            partition.Tell(
                new PartitionQuery(
                    (state, at) => new PartitionSampled(index, at > expiresAt ? null : state.SampleWork(at)),
                    Self
                )
            );
    }

    private void ProbeExecutor(string node, DateTimeOffset now)
    {
        if (peers.FindExecutor(node) is not { } executor)
        {
            detector.RecordProbe(node, new ExecutorProbe(now, null));
            return;
        }

        var timeout =
            stallThresholds.SampleInterval > MinProbeTimeout ? stallThresholds.SampleInterval : MinProbeTimeout;
        var probe = executor.Ask<NodeAttempts>(new AskAttempts(0), timeout, CancellationToken.None);
        _ = probe.PipeTo(Self, Self, success: ToResult, failure: _ => ToResult(null));

        Probed ToResult(NodeAttempts? answer) => new(node, new ExecutorProbe(now, answer));
    }

    private void LogChanges(StallReport report)
    {
        foreach (var stall in report.Stalls.Where(stall => loggedCauses.GetValueOrDefault(stall.Node) != stall.Cause))
            log.Warning("{0}. {1}", stall.Summary, stall.Remedy);
        var causes = report.Stalls.ToDictionary(stall => stall.Node, stall => stall.Cause);
        foreach (var node in loggedCauses.Keys.Except(causes.Keys))
            log.Info("The stall on node {0} is resolved.", node);
        loggedCauses = causes;
    }

    /// <param name="Sample">Null if the query had expired.</param>
    private sealed record PartitionSampled(int Partition, WorkSample? Sample)
        : INoSerializationVerificationNeeded,
            IDeadLetterSuppression;

    private sealed record Probed(string Node, ExecutorProbe Probe)
        : INoSerializationVerificationNeeded,
            IDeadLetterSuppression;
}
