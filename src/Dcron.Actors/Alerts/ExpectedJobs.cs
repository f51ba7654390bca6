using Dcron.Actors.Client;

namespace Dcron.Actors.Alerts;

/// <summary>Tracks jobs with SLAs, and caches their recent runs and the due time that must finish by the
/// deadline.</summary>
internal sealed class ExpectedJobs(PartitionAlertFacts partitions, Func<IDcronClient> client)
{
    private const int MaxReadsPerEvaluation = 50;

    // Editing an upstream job raises no event for its dependents, so poll its time zone.
    private static readonly TimeSpan ZoneRefreshInterval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<JobId, JobCache> jobs = [];

    public IEnumerable<JobId> Names => jobs.Keys;

    public void Forget(JobId job) => jobs.Remove(job);

    /// <summary>
    /// Creates history reads for jobs that have finished a run since their last read, least recently read first.
    /// </summary>
    public IEnumerable<Func<CancellationToken, Task>> CreateHistoryReads(
        IEnumerable<JobAlertFacts> facts,
        DateTimeOffset now
    ) =>
        facts
            .Where(job => job.Definition.Expect is not { StartsWithin: null, RunsAtMost: null, RunsAtLeast: null })
            .Select(job => (Job: job, Known: GetOrAddCache(job.Name)))
            .Where(x => x.Known.LatestResultAtRead != x.Job.Last.FirstOrDefault())
            .OrderBy(x => x.Known.ReadAt)
            .Take(MaxReadsPerEvaluation)
            .Select(x => (Func<CancellationToken, Task>)(cancel => ReadHistoryAsync(x.Job, x.Known, now, cancel)));

    public async Task<JobAlertFacts> AddSlaFactsAsync(JobAlertFacts job, DateTimeOffset now, CancellationToken cancel)
    {
        if (job.Definition.Expect == Expectations.None)
        {
            Forget(job.Name);
            return job;
        }

        var known = GetOrAddCache(job.Name);
        if (ExpectationRules.InheritsZone(job.Definition))
            job = await WithUpstreamZoneAsync(job, known, now, cancel);
        if (ExpectationRules.FindLastDeadline(job.Definition, now) is { } deadline && deadline != known.Deadline)
        {
            known.RequiredDueTime = ExpectationRules.FindRequiredDueTime(
                job,
                deadline,
                await ReadUpstreamJobsAsync(job, cancel)
            );
            known.Deadline = deadline;
        }
        var ended = known.LatestResultAtRead == job.Last.FirstOrDefault() ? known.FinishedRuns : [];
        return job with { RequiredDueTime = known.RequiredDueTime, Runs = [.. ended.UnionBy(job.Runs, run => run.Id)] };
    }

    private async Task<JobAlertFacts> WithUpstreamZoneAsync(
        JobAlertFacts job,
        JobCache known,
        DateTimeOffset now,
        CancellationToken cancel
    )
    {
        if (known.ZoneReadAt <= job.UpdatedAt || (now - known.ZoneReadAt).Duration() >= ZoneRefreshInterval)
        {
            known.Zone = ExpectationRules.CommonZone((await ReadUpstreamJobsAsync(job, cancel)).Values);
            known.ZoneReadAt = now;
        }
        return job with
        {
            Definition = job.Definition with { Expect = job.Definition.Expect with { TimeZone = known.Zone } },
        };
    }

    private JobCache GetOrAddCache(JobId job) =>
        jobs.TryGetValue(job, out var known) ? known : jobs[job] = new JobCache();

    private async Task ReadHistoryAsync(JobAlertFacts job, JobCache known, DateTimeOffset now, CancellationToken cancel)
    {
        known.ReadAt = now;
        // Read extra items: the list begins with open executions, and may contain failures.
        var page = await client()
            .ListExecutionsAsync(job.Name, null, job.Runs.Length + (2 * ExpectationRules.MaxBaselineRuns), cancel);
        var ended = page.Items.Where(run => run.Outcome is not null && run.BelongsToJobCreatedAt(job.CreatedAt));
        known.FinishedRuns = [.. ended.Select(run => RunTimes.FromExecution(run, job.Definition, now))];
        known.LatestResultAtRead = job.Last.FirstOrDefault();
    }

    private async Task<Dictionary<JobId, JobAlertFacts>> ReadUpstreamJobsAsync(
        JobAlertFacts job,
        CancellationToken cancel
    )
    {
        Dictionary<JobId, JobAlertFacts> found = [];
        for (List<JobAlertFacts> level = [job]; level.Count > 0; )
        {
            var parents = level
                .Select(step => step.Definition.Schedule)
                .OfType<AfterSchedule>()
                .SelectMany(after => after.Jobs);
            level =
            [
                .. (await partitions.ReadAsync(parents, cancel)).Values.Where(parent =>
                    found.TryAdd(parent.Name, parent)
                ),
            ];
        }

        return found;
    }

    private sealed class JobCache
    {
        public ImmutableArray<RunTimes> FinishedRuns { get; set; } = [];

        /// <summary>The job's latest result when <see cref="FinishedRuns"/> was read.</summary>
        public LastOutcome? LatestResultAtRead { get; set; }
        public DateTimeOffset ReadAt { get; set; }
        public string? Zone { get; set; }

        public DateTimeOffset ZoneReadAt { get; set; }

        public DateTimeOffset? Deadline { get; set; }
        public DateTimeOffset? RequiredDueTime { get; set; }
    }
}
