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
    public (string Kind, string Words) GetOverallStatus(JobLabel? label) =>
        (GetSummary(label).Health, cluster.Health?.GetNonJobProblems(label is not null)) switch
        {
            _ when projection.Current is not { IsFullyLoaded: true, StaleSince: null }
                    || cluster.SchedulerError is not null => ("warn", "No scheduler is reachable"),
            (_, [{ Severity: Severity.Critical }, ..]) => ("bad", "Jobs are stalled"),
            ({ FailingJobs: [{ IsOutcomeUnreported: true }, ..] }, _) => ("warn", "Crontab lines are unreported"),
            ({ FailingJobs: [_, ..] failing }, _) when failing.All(one => one.StatusText == "cannot run") => (
                "bad",
                $"{BulkActionFormatter.FormatJobCount(failing.Length)} cannot run"
            ),
            ({ FailingJobs.Length: > 0 and var count }, _) => (
                "bad",
                $"{BulkActionFormatter.FormatJobCount(count)} {(count == 1 ? "is" : "are")} failing"
            ),
            (_, [_, ..]) => ("warn", "The cluster is degraded"),
            ({ TotalCount: 0 }, _) => ("warn", label is null ? "No jobs" : "No jobs have this label"),
            ({ HealthyCount: 0 }, _) => ("warn", "All jobs are paused"),
            (_, null) => ("warn", "Checking the cluster…"),
            _ => ("ok", "No jobs are failing"),
        };

    private JobSummary Summarize(JobLabel? label, DateTimeOffset now)
    {
        var model = projection.Current;
        var jobs = label is { } wanted ? [.. model.Jobs.Where(job => wanted.IsSetOn(job.Definition))] : model.Jobs;
        var blockers = cluster.GetBlockers(model, now);
        var recovered = jobs.Where(job =>
            job is { Pause: null, LastOutcomes: [{ Outcome: Outcome.Succeeded }, ..] }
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
