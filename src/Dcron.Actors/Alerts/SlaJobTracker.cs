using Dcron.Actors.Client;

namespace Dcron.Actors.Alerts;

/// <summary>Tracks jobs with SLAs, and caches their recent runs and the due time that must finish by the
/// deadline.</summary>
internal sealed class SlaJobTracker(AlertFactsReader factsReader, Func<IDcronClient> getClient)
{
    private const int MaxReadsPerEvaluation = 50;

    // Editing an upstream job raises no event for its dependents, so poll its time zone.
    private static readonly TimeSpan TimeZoneRefreshInterval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<JobId, JobCache> cacheByJob = [];

    public IEnumerable<JobId> JobIds => cacheByJob.Keys;

    public void RemoveJob(JobId job) => cacheByJob.Remove(job);

    /// <summary>Creates history reads for jobs that have finished a run since their last read, least recently read
    /// first.</summary>
    public IEnumerable<Func<CancellationToken, Task>> CreateHistoryReads(
        IEnumerable<JobAlertFacts> facts,
        DateTimeOffset now
    ) =>
        facts
            .Where(job => job.Definition.Expect is not { StartsWithin: null, RunsAtMost: null, RunsAtLeast: null })
            .Select(job => (Job: job, Known: GetOrAddCache(job.Name)))
            .Where(x => x.Known.LatestResultAtHistoryRead != x.Job.LastOutcomes.FirstOrDefault())
            .OrderBy(x => x.Known.HistoryReadAt)
            .Take(MaxReadsPerEvaluation)
            .Select(x => (Func<CancellationToken, Task>)(cancel => ReadHistoryAsync(x.Job, x.Known, now, cancel)));

    public async Task<JobAlertFacts> AddSlaFactsAsync(JobAlertFacts job, DateTimeOffset now, CancellationToken cancel)
    {
        if (job.Definition.Expect == Expectations.None)
        {
            RemoveJob(job.Name);
            return job;
        }

        var known = GetOrAddCache(job.Name);
        if (SlaRules.InheritsUpstreamTimeZone(job.Definition))
            job = await ApplyUpstreamTimeZoneAsync(job, known, now, cancel);
        if (SlaRules.FindLastDeadline(job.Definition, now) is { } deadline && deadline != known.LastSlaDeadline)
        {
            var upstream = await ReadUpstreamAsync(job, cancel);
            known.DueTimeRequiredByDeadline = SlaRules.FindRequiredDueTime(job, deadline, upstream);
            known.LastSlaDeadline = deadline;
        }
        var ended = known.LatestResultAtHistoryRead == job.LastOutcomes.FirstOrDefault() ? known.FinishedRuns : [];
        return job with
        {
            SlaDueTime = known.DueTimeRequiredByDeadline,
            RunTimings = [.. ended.UnionBy(job.RunTimings, run => run.Id)],
        };
    }

    private async Task<JobAlertFacts> ApplyUpstreamTimeZoneAsync(
        JobAlertFacts job,
        JobCache known,
        DateTimeOffset now,
        CancellationToken cancel
    )
    {
        if (known.TimeZoneReadAt <= job.UpdatedAt || (now - known.TimeZoneReadAt).Duration() >= TimeZoneRefreshInterval)
        {
            known.UpstreamTimeZone = SlaRules.FindCommonTimeZone((await ReadUpstreamAsync(job, cancel)).Values);
            known.TimeZoneReadAt = now;
        }
        var expect = job.Definition.Expect with { TimeZone = known.UpstreamTimeZone };
        return job with { Definition = job.Definition with { Expect = expect } };
    }

    private JobCache GetOrAddCache(JobId job) =>
        cacheByJob.TryGetValue(job, out var known) ? known : cacheByJob[job] = new JobCache();

    private async Task ReadHistoryAsync(JobAlertFacts job, JobCache known, DateTimeOffset now, CancellationToken cancel)
    {
        known.HistoryReadAt = now;
        // Read extra items: the list begins with open executions, and may contain failures.
        var limit = job.RunTimings.Length + (2 * SlaRules.MaxBaselineRuns);
        var page = await getClient()
            .ListExecutionsAsync(job.Name, null, limit, cancel, summarized: job.Definition.Target.Nodes != 1);
        known.FinishedRuns = [.. RunTimes.FromHistory(page.Items, job, now)];
        known.LatestResultAtHistoryRead = job.LastOutcomes.FirstOrDefault();
    }

    private async Task<Dictionary<JobId, JobAlertFacts>> ReadUpstreamAsync(JobAlertFacts job, CancellationToken cancel)
    {
        Dictionary<JobId, JobAlertFacts> found = [];
        for (List<JobAlertFacts> level = [job]; level.Count > 0; )
        {
            var schedules = level.Select(step => step.Definition.Schedule).OfType<AfterSchedule>();
            var parents = await factsReader.ReadAsync(schedules.SelectMany(after => after.Jobs), cancel);
            level = [.. parents.Values.Where(parent => found.TryAdd(parent.Name, parent))];
        }

        return found;
    }

    private sealed class JobCache
    {
        public ImmutableArray<RunTimes> FinishedRuns { get; set; } = [];

        /// <summary>The job's latest result when <see cref="FinishedRuns"/> was read.</summary>
        public LastOutcome? LatestResultAtHistoryRead { get; set; }
        public DateTimeOffset HistoryReadAt { get; set; }
        public string? UpstreamTimeZone { get; set; }

        public DateTimeOffset TimeZoneReadAt { get; set; }

        public DateTimeOffset? LastSlaDeadline { get; set; }
        public DateTimeOffset? DueTimeRequiredByDeadline { get; set; }
    }
}
