using System.Collections.Immutable;
using Dcron.Actors.Alerts;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Alerts;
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

    private readonly AlertState alertState = new("simulation");
    private readonly ClusterIncidentDetector incidents = new();
    private (Partition Partition, StallDetector Detector)? term;
    private ImmutableArray<NodeView> nodes = [];
    private DateTimeOffset lastEvaluatedAt;
    private int eventsSeen;

    public List<Alert> Raised { get; } = [];

    public ImmutableArray<Stall> Stalls { get; private set; } = [];

    public IEnumerable<Alert> Firing => alertState.StatesBySubject.Values.SelectMany(watch => watch.Open);

    public bool IsDue(DateTimeOffset now) => (now - lastEvaluatedAt).Duration() >= Times.SampleInterval;

    /// <param name="probe">Returns the attempts of a node's executor, or null if it does not respond.</param>
    public void Evaluate(
        Partition partition,
        IEnumerable<JobEvent> journal,
        ImmutableArray<NodeView> up,
        Func<string, NodeAttempts?> probe,
        DateTimeOffset now
    )
    {
        lastEvaluatedAt = now;
        nodes = up;
        if (term?.Partition != partition)
            term = (partition, new StallDetector(Times, "scheduler", 1, now));
        var detector = term.Value.Detector;
        detector.RecordSample(0, partition.SampleWork(now));
        detector.RecordNodes(nodes);
        foreach (var node in detector.NodesToProbe)
            detector.RecordProbe(node, new ExecutorProbe(now, probe(node)));
        var report = detector.Evaluate(now);
        Stalls = report.Stalls;
        ApplyAlerts(ClusterIncidentDetector.EvaluateStalls(alertState.StatesBySubject, report, now));
        ApplyAlerts(incidents.EvaluateNodes(alertState.StatesBySubject, nodes, Times.StallAfter, now));

        var news = journal.Skip(eventsSeen).ToList();
        eventsSeen += news.Count;
        var setbacks = (JobsToEvaluate.FromEvents(news, partition.Alerts)?.Jobs ?? []).ToLookup(
            one => one.Job,
            one => one.Setback
        );
        foreach (var job in partition.Jobs.AllJobs.Where(job => !job.Deleted))
        {
            var facts = AlertFactsReader.CreateFacts(job, partition, now) with
            {
                RecentFailures = [.. setbacks[job.Name].OfType<RunFailure>()],
            };
            ApplyAlerts(
                JobIncidentDetector.Evaluate(
                    facts,
                    alertState.StatesBySubject.GetValueOrDefault(job.Name.Value),
                    since,
                    now
                )
            );
        }

        foreach (
            var watch in alertState.StatesBySubject.Values.Where(watch =>
                watch.IsOfJob && partition.Jobs.Find(JobId.Parse(watch.Key)) is not { Deleted: false }
            )
        )
            ApplyAlerts(JobIncidentDetector.CloseForDeletedJob(watch, now));
        new FiringAlerts(alertState.StatesBySubject, null).ApplyTo(partition);
    }

    /// <summary>The finding that every view of the job shows. Null if the job is healthy or stopped on
    /// purpose.</summary>
    public Finding? GetFinding(JobId id, DateTimeOffset now)
    {
        var view = JobViews.CreateJobView(term!.Value.Partition.Jobs.Find(id)!, term.Value.Partition, now);
        return JobFindings.Evaluate(view, new JobBlockers(nodes, _ => true, now).FindBlockingProblem(view))?.Finding;
    }

    private void ApplyAlerts(AlertEntry entry)
    {
        Raised.AddRange(entry.Alerts.Where(alert => alert.Kind != AlertKind.Recovered));
        alertState.Apply(entry with { Alerts = [] });
    }
}
