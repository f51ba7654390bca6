using System.Collections.Concurrent;
using Dcron.Core.Findings;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Now;

/// <summary>The health of all jobs, or of those with a label. It is computed without reading the history.</summary>
/// <param name="RecoveredJobs">Jobs that are healthy after a failure within the last day.</param>
internal sealed record JobSummary(
    JobsHealth Health,
    CurrentActivity Activity,
    int RunningCount,
    int PausedCount,
    IReadOnlyList<JobView> RecoveredJobs
)
{
    public IReadOnlySet<JobId> FailingJobNames { get; } =
        Health.FailingJobs.Select(one => one.Job.Definition.Name).ToHashSet();

    public IReadOnlyList<ProblemGroup> ProblemGroups => field ??= ProblemGroup.GroupByCause(Health.FailingJobs);
}

/// <summary>Briefly caches summaries for all viewers, because computing one visits every job.</summary>
internal sealed class JobSummaries(IJobProjection projection, ClusterWatch cluster, TimeProvider clock)
{
    private static readonly TimeSpan MinCacheDuration = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<string, (JobSummary Summary, DateTimeOffset Expires)> cache = [];

    public JobSummary GetSummary(JobLabel? label)
    {
        var now = clock.GetUtcNow();
        foreach (var expired in cache.Where(one => one.Value.Expires <= now))
            cache.TryRemove(expired);
        DateTimeOffset GetExpiry() => now + MinCacheDuration + (20 * (clock.GetUtcNow() - now));
        return cache.GetOrAdd($"{label}", _ => (Summarize(label, now), GetExpiry())).Summary;
    }

    /// <summary>The overall status text and colour. Never green if it is unknown or no job is active.</summary>
    public (string Kind, string Words) GetOverallStatus(JobLabel? label)
    {
        var health = GetSummary(label).Health;
        var jobs = BulkActionFormatter.FormatJobCount(health.FailingJobs.Length);
        var isCurrent =
            projection.Current is { IsFullyLoaded: true, StaleSince: null } && cluster.SchedulerError is null;
        var problems = cluster.Health?.GetNonJobProblems(label is not null) ?? [];
        return (isCurrent ? health.GetOverallStatus(problems) : OverallStatus.NoScheduler) switch
        {
            OverallStatus.NoScheduler => ("warn", "No scheduler is reachable"),
            OverallStatus.Stalled => ("bad", "Jobs are stalled"),
            OverallStatus.Unreported => ("warn", "Crontab lines are unreported"),
            OverallStatus.Blocked => ("bad", $"{jobs} cannot run"),
            OverallStatus.Failing => ("bad", $"{jobs} {(health.FailingJobs is [_] ? "is" : "are")} failing"),
            OverallStatus.Degraded => ("warn", "The cluster is degraded"),
            OverallStatus.NoJobs => ("warn", label is null ? "No jobs" : "No jobs have this label"),
            OverallStatus.Paused => ("warn", "All jobs are paused"),
            _ => cluster.Health is null ? ("warn", "Checking the cluster…") : ("ok", "No jobs are failing"),
        };
    }

    private JobSummary Summarize(JobLabel? label, DateTimeOffset now)
    {
        var model = projection.Current;
        var jobs = label is { } wanted ? [.. model.Jobs.Where(job => wanted.IsSetOn(job.Definition))] : model.Jobs;
        var blockers = cluster.GetBlockers(model, now);
        var recovered = jobs.Where(job =>
            job is { Pause: null, LastOutcomes: [{ Outcome: Outcome.Succeeded }, ..], HasExpectedFailures: false }
            && job.LastOutcomes.Any(last =>
                last.Outcome is Outcome.Failed or Outcome.TimedOut or Outcome.Lost && last.At > now.AddDays(-1)
            )
            && JobFindings.Evaluate(job, blockers.FindBlockingProblem(job)) is null
        );
        var view = CurrentActivity.Create(jobs, label is null ? model.OpenExecutionsOfDeletedJobs : [], now);
        var health = JobsHealth.Evaluate(jobs, blockers);
        return new JobSummary(
            health,
            view,
            jobs.Count(job => job.IsRunning),
            jobs.Count(job => job.State == "paused"),
            [.. recovered]
        );
    }
}
