using System.Collections.Concurrent;
using Dcron.Core.Findings;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Now;

/// <summary>The health of all jobs, or of those with a label. It is computed without reading the history.</summary>
/// <param name="Recovered">Jobs that are healthy after a failure within the last day.</param>
internal sealed record JobSummary(
    JobsHealth Health,
    NowView Now,
    IReadOnlyDictionary<string, int> ByState,
    IReadOnlyList<JobView> Recovered
)
{
    public int Paused => ByState.GetValueOrDefault("paused");

    public IReadOnlySet<JobId> Failing { get; } = Health.Failing.Select(one => one.Job.Definition.Name).ToHashSet();

    public IReadOnlyList<ProblemGroup> Problems => field ??= ProblemGroup.GroupByCause(Health.Failing);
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
        return cache
            .GetOrAdd($"{label}", _ =>
                (Summarize(label, now), now + MinCacheDuration + (20 * (clock.GetUtcNow() - now)))
            )
            .Summary;
    }

    /// <summary>The overall status text and colour. Never green if it is unknown or no job is active.</summary>
    public (string Kind, string Words) GetVerdict(JobLabel? label) =>
        (GetSummary(label).Health, cluster.Health?.GetNonJobProblems(label is not null)) switch
        {
            _ when projection.Current is not { Complete: true, StaleSince: null } || cluster.Problem is not null => (
                "warn",
                "No scheduler is reachable"
            ),
            (_, [{ Severity: Severity.Critical }, ..]) => ("bad", "Jobs are stalled"),
            ({ Failing: [{ IsUnreported: true }, ..] }, _) => ("warn", "Crontab lines are unreported"),
            ({ Failing: [_, ..] failing }, _) when failing.All(one => one.StatusText == "cannot run") => (
                "bad",
                $"{BulkWords.JobCount(failing.Length)} cannot run"
            ),
            ({ Failing.Length: > 0 and var count }, _) => (
                "bad",
                $"{BulkWords.JobCount(count)} {(count == 1 ? "is" : "are")} failing"
            ),
            (_, [_, ..]) => ("warn", "The cluster is degraded"),
            ({ Total: 0 }, _) => ("warn", label is null ? "No jobs" : "No jobs have this label"),
            ({ Healthy: 0 }, _) => ("warn", "All jobs are paused"),
            (_, null) => ("warn", "Checking the cluster…"),
            _ => ("ok", "No jobs are failing"),
        };

    private JobSummary Summarize(JobLabel? label, DateTimeOffset now)
    {
        var model = projection.Current;
        var jobs = label is { } wanted ? [.. model.Jobs.Where(job => wanted.IsSetOn(job.Definition))] : model.Jobs;
        var blockers = cluster.GetBlockers(model, now);
        var recovered = jobs.Where(job =>
            job is { Pause: null, Last: [{ Outcome: Outcome.Succeeded }, ..] }
            && job.Last.Any(last =>
                last.Outcome is Outcome.Failed or Outcome.TimedOut or Outcome.Lost && last.At > now.AddDays(-1)
            )
            && JobFindings.Evaluate(job, blockers.Find(job)) is null
        );
        var view = NowView.Create(jobs, label is null ? model.OpenOfDeletedJobs : [], now);
        return new JobSummary(
            JobsHealth.Evaluate(jobs, blockers),
            view,
            jobs.CountBy(job => job.State).ToDictionary(),
            [.. recovered]
        );
    }
}
