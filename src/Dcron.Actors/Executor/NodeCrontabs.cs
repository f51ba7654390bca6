using Dcron.Actors.Executor.Copies;
using Dcron.Actors.Telemetry;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dcron.Actors.Executor;

/// <summary>State shared by a node's two actor systems for watched crontabs. The local system plans and runs per-node
/// lines for the life of the process. The cluster's executor exists only while the node is a member, runs <c>once</c>
/// lines, and relays the local system's reports. Thread-safe.</summary>
public sealed class NodeCrontabs(ILogger? log = null) : IDisposable
{
    private volatile Dictionary<JobId, WatchedLine> linesByJob = [];

    public CrontabSettings Settings { get; init; } = new();

    /// <summary>As when cron itself stops, running lines then continue on their own.</summary>
    public Func<bool> IsReturningToCron { get; init; } = () => false;

    /// <summary>The first error in a <c>dcrond --crontab</c> file that has no valid line. Null if the file has a valid
    /// line or is empty.</summary>
    public string? InvalidCrontabError =>
        Settings.StandaloneCrontabPath is not null && LatestScan is { Lines: [], Problems: [var first, ..] }
            ? first
            : null;

    /// <inheritdoc cref="WatchedCrontabs.MisnamedFiles"/>
    public ImmutableArray<string> MisnamedFiles => LatestScan?.MisnamedFiles ?? [];

    internal CrontabRunLogger RunLogger { get; } = new(log ?? NullLogger.Instance);

    /// <summary>Null before the first scan.</summary>
    internal WatchedCrontabs? LatestScan { get; private set; }

    internal ImmutableArray<DuplicateLine> DuplicateLines { get; set; } = [];

    /// <summary>The unfinished attempts of per-node lines.</summary>
    internal ImmutableArray<AttemptView> UnfinishedLocalAttempts { get; set; } = [];

    /// <summary>The local executor's latest report of its load and its shim.</summary>
    internal PulseRequest? LocalExecutorHeartbeat { get; set; }

    internal bool HasUnreportedResults { get; set; }

    internal string? PlannerProblem { get; set; }

    internal string? ScanProblem { get; set; }

    internal IActorRef LocalExecutor { get; set; } = ActorRefs.Nobody;

    internal IActorRef Planner { get; set; } = ActorRefs.Nobody;

    /// <summary>Null until a scheduler that supports crontabs has connected to the cluster's executor.</summary>
    internal SchedulerSession? Session { get; set; }

    internal ConcurrentDictionary<AttemptId, OutputBuffer> OutputBuffers { get; } = [];

    /// <summary>The digests of the lines that are running in either actor system.</summary>
    internal ConcurrentDictionary<AttemptId, string> RunningLineDigests { get; } = [];

    internal ExecutorMeters Meters { get; } = new();

    /// <inheritdoc cref="CrontabRunLogger.LogRunningJobsAtShutdown"/>
    public void LogRunningJobsAtShutdown() => RunLogger.LogRunningJobsAtShutdown();

    public void Dispose() => Meters.Dispose();

    internal void PublishScan(WatchedCrontabs scan)
    {
        // In this order, an executor that finds a line also finds until when cron ran it.
        LatestScan = scan;
        linesByJob = scan.Lines.ToDictionary(line => line.Job.Name);
        Planner.Tell(scan, ActorRefs.NoSender);
    }

    internal WatchedLine? FindLine(JobId job) => linesByJob.GetValueOrDefault(job);

    /// <summary>Finds the line that an order refers to in this node's own files. Returns null if the attempt must be
    /// skipped.</summary>
    internal WatchedLine? ResolveLine(ArmedAttempt attempt, out string whySkipped)
    {
        var job = attempt.Id.Execution.Job;
        var node = attempt.Id.Node;
        var line = FindLine(job);
        var duplicate = attempt.Trigger == Trigger.Manual ? null : DuplicateLines.FirstOrDefault(one => one.Job == job);
        if (line is null || line.Job.Crontab!.Digest != attempt.LineDigest)
            whySkipped = StoredReason.FormatDeclined(node);
        else if (!line.Job.IsLocal && MayHaveRunUnderCron(line, attempt))
            whySkipped = StoredReason.DeclinedAfterCron;
        else if (duplicate is not null)
            whySkipped = StoredReason.FormatDuplicate(duplicate.Of);
        else if (FindRunUnderEarlierName(attempt) is { } earlier)
            whySkipped = StoredReason.FormatOverlap(earlier);
        else
            whySkipped = "";
        return whySkipped.Length == 0 ? line : null;
    }

    private bool MayHaveRunUnderCron(WatchedLine line, ArmedAttempt attempt) =>
        LatestScan is { } scan
        && scan.IsReadByCron(line.Job)
        && CronSwaps.MayHaveRunUnderCron(attempt.Id.Execution, scan.CronRanUntil);

    // The overlap policy knows only the attempts of one job, and a renamed line is another job.
    private ExecutionId? FindRunUnderEarlierName(ArmedAttempt attempt) =>
        attempt.Overlap == OverlapPolicy.Allow
            ? null
            : RunningLineDigests
                .Where(run => run.Value == attempt.LineDigest && !linesByJob.ContainsKey(run.Key.Execution.Job))
                .Select(run => (ExecutionId?)run.Key.Execution)
                .FirstOrDefault();
}

/// <param name="Relay">Passes a <see cref="CrontabReport"/> on to the scheduler.</param>
internal sealed record SchedulerSession(long Term, Incarnation ExecutorIncarnation, long Number, IActorRef Relay);
