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
internal sealed class StallMonitor(SchedulerTerm term, StallThresholds stallThresholds) : UntypedActor
{
    /// <summary>Limits the number of stalls, which must fit in one message with the rest of the scheduler's
    /// status.</summary>
    private const int MaxStallsShown = 100;

    private static readonly TimeSpan MinProbeTimeout = TimeSpan.FromSeconds(2);

    private readonly ClusterPeers peers = new(term.System);
    private readonly StallDetector detector = new(
        stallThresholds,
        term.Settings.NodeName,
        term.Partitions.Count,
        term.Clock.Now()
    );
    private readonly StallMeters meters = new(term.Settings.NodeName);
    private readonly WakeTimer timer = new(term.Clock, Context.Self);
    private readonly ILoggingAdapter log = Context.GetLogger();
    private Dictionary<string, string> loggedCauses = [];

    public static SchedulerFeature Feature { get; } =
        new("stalls", term => Props.Create(() => new StallMonitor(term, new(term.Settings.StallThreshold))));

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
        var now = term.Clock.Now();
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
        foreach (var (index, partition) in term.Partitions.Index())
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
