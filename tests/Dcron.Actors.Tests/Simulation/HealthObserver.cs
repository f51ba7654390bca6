using System.Collections.Immutable;
using System.Reflection;
using Akka.Actor;
using Dcron.Actors.Alerts;
using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Wire;
using Dcron.Application.Health;
using Dcron.Core.Alerts;
using Dcron.Core.Executions;
using Dcron.Core.Findings;
using Dcron.Core.Health;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Actors.Tests.Simulation;

/// <summary>Runs the real health checks and alert rules on a simulated partition, without the actors that normally
/// drive them.</summary>
internal sealed class HealthObserver(DateTimeOffset since)
{
    private static readonly StallThresholds Times = new(SimulatedScheduler.Settings.StallThreshold);

    private static readonly AlertPolicy Policy = new(
        [new("ops", "webhook", 3600)],
        TimeSpan.FromSeconds(5),
        TimeSpan.FromDays(1),
        Times.StallAfter,
        10
    );

    private readonly AlertState alertState = new("simulation");
    private (Partition Partition, StallDetector Detector, AlertEvaluator Evaluator)? term;
    private ImmutableArray<NodeView> nodes = [];
    private ImmutableDictionary<string, NodeRecord> records = [];
    private DateTimeOffset lastEvaluatedAt;
    private int entriesSeen;

    public List<Alert> Raised { get; } = [];

    /// <summary>What the notification channel has received.</summary>
    public List<Alert> Received { get; } = [];

    public AlertEntry StoredState => alertState.Snapshot;

    public ImmutableArray<Stall> Stalls { get; private set; } = [];

    public IEnumerable<Alert> Firing => alertState.StatesBySubject.Values.SelectMany(watch => watch.Open);

    public bool IsDue(DateTimeOffset now) => (now - lastEvaluatedAt).Duration() >= Times.SampleInterval;

    /// <param name="probe">Returns the attempts of a node's executor, or null if it does not respond.</param>
    public void Evaluate(
        Partition partition,
        IReadOnlyList<PartitionEvents> journal,
        ImmutableArray<NodeView> up,
        Func<string, NodeAttempts?> probe,
        DateTimeOffset now
    )
    {
        lastEvaluatedAt = now;
        nodes = up;
        var connected = up.DistinctBy(node => node.Name)
            .ToDictionary(
                node => node.Name,
                node => new NodeRecord(node.Name, default, node.Address, node.Roles, node.Tags)
            );
        records = NodeRecordRules
            .Review(records, new(connected, _ => "it is down", _ => false, since, now))
            .ApplyTo(records);
        if (term?.Partition != partition)
            term = (partition, new StallDetector(Times, "scheduler", 1, now), CreateEvaluator(partition));
        var detector = term.Value.Detector;
        detector.RecordSample(0, partition.SampleWork(now));
        detector.RecordNodes(nodes);
        foreach (var node in detector.NodesToProbe)
            detector.RecordProbe(node, new ExecutorProbe(now, probe(node)));
        var report = detector.Evaluate(now);
        Stalls = report.Stalls;
        var news = journal.Skip(entriesSeen).SelectMany(entry => entry.Events).ToList();
        entriesSeen = journal.Count;
        foreach (var (job, failure) in JobsToEvaluate.FromEvents(news, partition.Alerts)?.Jobs ?? [])
            term.Value.Evaluator.Enqueue(job, failure);
        var found = term
            .Value.Evaluator.EvaluateAsync(
                alertState.StatesBySubject,
                alertState.EvaluationWatermark ?? since,
                report,
                CancellationToken.None
            )
            .GetAwaiter()
            .GetResult();
        Raised.AddRange(found.Alerts.Where(alert => alert.Kind != AlertKind.Recovered));
        Store(Routing.RouteAlerts(alertState, found, Policy, now));
        while (alertState.Deliveries.Values.Any(delivery => !delivery.IsOver) && DeliverNext(now)) { }
        new FiringAlerts(alertState.StatesBySubject, null).ApplyTo(partition);
    }

    /// <summary>The finding that every view of the job shows. Null if the job is healthy or stopped on
    /// purpose.</summary>
    public Finding? GetFinding(JobId id, DateTimeOffset now)
    {
        var view = JobViews.CreateJobView(term!.Value.Partition.Jobs.Find(id)!, term.Value.Partition, now);
        return JobFindings
            .Evaluate(
                view,
                new JobBlockers(
                    nodes,
                    job => term.Value.Partition.Jobs.Find(job) is { Deleted: false },
                    now
                ).FindBlockingProblem(view)
            )
            ?.Finding;
    }

    private void Store(AlertEntry entry)
    {
        if (!entry.IsEmpty)
            alertState.Apply(entry.ToProto().ToCore());
    }

    private bool DeliverNext(DateTimeOffset now)
    {
        HashSet<string> inFlight = [];
        Store(NotificationQueue.ConsolidatePendingDeliveries(alertState, Policy, inFlight, now));
        var due = DeliveryScheduler.StartDueDeliveries(alertState, Policy, inFlight, now);
        Store(due);
        foreach (var delivery in due.Deliveries)
        {
            Received.AddRange(alertState.GetMessage(delivery).Alerts);
            Store(
                DeliveryScheduler.RecordDeliveryResult(
                    alertState,
                    delivery,
                    new(DeliveryState.Delivered, ""),
                    Policy,
                    now
                )
            );
        }

        return !due.IsEmpty;
    }

    private AlertEvaluator CreateEvaluator(Partition partition)
    {
        var clock = new Clock(this);
        var alerting = new AlertDependencies(
            new(Policy),
            () => throw new NotSupportedException(),
            DispatchProxy.Create<IDcronClient, EmptyHistory>,
            _ =>
                Task.FromResult(
                    new HealthReport([.. NodeChecks.CheckNodes(nodes, null, lastEvaluatedAt)])
                    {
                        Cluster = new("scheduler", "", 1, since, 1, nodes)
                        {
                            OfflineNodes = [.. records.Values.Where(node => node.IsOffline)],
                        },
                    }
                )
        );
        return new(new DirectReader(partition, clock), alerting, clock);
    }

    public class EmptyHistory : DispatchProxy
    {
        protected override object Invoke(MethodInfo? targetMethod, object?[]? args) =>
            Task.FromResult<ExecutionView?>(null);
    }

    private sealed class Clock(HealthObserver observer) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => observer.lastEvaluatedAt;
    }

    private sealed class DirectReader(Partition partition, TimeProvider clock)
        : AlertFactsReader([ActorRefs.Nobody], default)
    {
        protected override Task<T> AskAsync<T>(
            int index,
            Func<Partition, DateTimeOffset, T> read,
            CancellationToken cancel
        ) => Task.FromResult(read(partition, clock.GetUtcNow()));
    }
}
