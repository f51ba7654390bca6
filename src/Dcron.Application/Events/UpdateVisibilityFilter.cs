using Dcron.Application.Access;
using Dcron.Core.Updates;

namespace Dcron.Application.Events;

/// <summary>Filters updates for one label-restricted client, keeping those about its jobs and those about no
/// job.</summary>
public sealed class UpdateVisibilityFilter(IDcronClient client, IJobProjection jobs, TimeProvider clock)
{
    private const int MaxParallelLookups = 32;

    // An update arrives before the read model reflects it. This is the longest expected delay.
    private static readonly TimeSpan MaxReadModelLag = TimeSpan.FromSeconds(5);

    private readonly Dictionary<JobId, (VisibleJob? Seen, long At)> recentlyChangedJobs = [];

    public async Task<IReadOnlyList<NumberedUpdate>> FilterAsync(
        IReadOnlyList<NumberedUpdate> updates,
        CancellationToken cancel
    )
    {
        foreach (var (job, (_, at)) in recentlyChangedJobs)
            if (clock.GetElapsedTime(at) > MaxReadModelLag)
                recentlyChangedJobs.Remove(job);
        var changes = updates.Select(one => one.Update).OfType<Update.JobChanged>();
        var names = changes.Select(change => change.Job).Distinct().ToList();
        foreach (var (job, seen) in names.Zip(await Task.WhenAll(names.Select(job => LoadJobAsync(job, cancel)))))
            recentlyChangedJobs[job] = (seen, clock.GetTimestamp());

        var readModel = jobs.Current;
        var visible = updates
            .Where(one => UpdateJson.GetJobId(one.Update) is not { } job || Find(job) is not null)
            .ToList();
        var runs = visible.Select(one => GetExecutionId(one.Update)).OfType<ExecutionId>().Distinct();
        var doubtful = runs.Where(run => !Find(run.Job)!.OwnsExecution(run)).ToList();
        var hidden = new HashSet<ExecutionId>();
        foreach (var some in doubtful.Chunk(MaxParallelLookups))
        foreach (var (run, seen) in some.Zip(await Task.WhenAll(some.Select(id => IsVisibleAsync(id, cancel)))))
            if (!seen)
                hidden.Add(run);
        return [.. visible.Where(one => !BelongsToEarlierJob(one.Update))];

        VisibleJob? Find(JobId job) =>
            recentlyChangedJobs.TryGetValue(job, out var lately)
                ? lately.Seen
                : VisibleJob.FromView(readModel.Find(job));

        bool BelongsToEarlierJob(Update update) =>
            update is Update.DueTimesSkipped skipped
                ? Find(skipped.Job)!.ExistingJob is not { } present || skipped.At < present.CreatedAt
                : GetExecutionId(update) is { } id && hidden.Contains(id);
    }

    private static ExecutionId? GetExecutionId(Update update) =>
        update switch
        {
            Update.AttemptStarted started => started.Attempt.Execution,
            Update.AttemptFinished finished => finished.Attempt.Execution,
            _ => null,
        };

    // A run that was due before its job was created is either a backfill or belongs to an earlier job with that name.
    // The guarded client finds only backfills.
    private async Task<bool> IsVisibleAsync(ExecutionId run, CancellationToken cancel)
    {
        try
        {
            return await client.FindExecutionAsync(run, cancel) is not null;
        }
        catch (SchedulerUnavailableException)
        {
            return false;
        }
    }

    private async Task<VisibleJob?> LoadJobAsync(JobId job, CancellationToken cancel)
    {
        try
        {
            if (await client.FindJobAsync(job, cancel) is { } present)
                return VisibleJob.FromView(present);
            var deleted = await client.FindDeletedJobAsync(job, cancel);
            return clock.GetUtcNow() - deleted?.DeletedAt < MaxReadModelLag ? new VisibleJob(null, deleted) : null;
        }
        catch (SchedulerUnavailableException)
        {
            return VisibleJob.FromView(jobs.Current.Find(job));
        }
    }

    /// <summary>A job that the client may see, which either exists or was just deleted.</summary>
    private sealed record VisibleJob(JobView? ExistingJob, DeletedJob? TrashEntry)
    {
        public static VisibleJob? FromView(JobView? job) => job is null ? null : new VisibleJob(job, null);

        // A job may be deleted as soon as its run ends, before that update is sent.
        public bool OwnsExecution(ExecutionId run) =>
            ExistingJob?.IncludesOpenExecution(run)
            ?? TrashEntry?.RunStatistics?.LastOutcomes.Any(last => last.Execution == run) == true;
    }
}
