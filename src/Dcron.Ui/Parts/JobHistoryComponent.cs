using Dcron.Core.History;
using Dcron.Ui.Live;

namespace Dcron.Ui.Parts;

/// <summary>Base class for components that load job history and reload it when those jobs change.</summary>
public abstract class JobHistoryComponent<T> : LiveComponent
    where T : class
{
    // A result reaches the history shortly after it reaches the read model.
    private static readonly TimeSpan HistoryWriteLag = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan IdleRefreshInterval = TimeSpan.FromSeconds(30);

    private IReadOnlyList<JobId> watchedJobs = [];
    private DateTimeOffset earliestReloadAt = DateTimeOffset.MaxValue,
        latestReloadAt;
    private object? loadedQueryKey;
    private int watchedJobsHash,
        latestRequestId;

    [Inject]
    protected IDcronClient Client { get; set; } = null!;

    [Inject]
    protected TimeProvider Clock { get; set; } = null!;

    [Inject]
    private IJobProjection Projection { get; set; } = null!;

    [Inject]
    private Ticker Ticker { get; set; } = null!;

    /// <summary>Null before the first load, or if there is nothing to show.</summary>
    protected T? LoadedData { get; private set; }

    protected string? LoadError { get; private set; }

    protected bool HasLoaded { get; private set; }

    /// <summary>The parameters of the query. When they change, the old result is discarded.</summary>
    protected abstract object QueryKey { get; }

    /// <summary>Returns the data, and the jobs whose changes trigger a reload.</summary>
    protected abstract Task<(T? Found, IEnumerable<JobId> Watched)> QueryHistoryAsync(JobReadModel jobs);

    protected virtual Task OnLoadedAsync() => Task.CompletedTask;

    protected sealed override IDisposable? Subscribe() =>
        Ticker.Watch(() => Clock.GetUtcNow() >= earliestReloadAt ? RerenderAsync() : Task.CompletedTask);

    protected sealed override async Task OnParametersSetAsync()
    {
        if (QueryKey.Equals(loadedQueryKey))
            return;
        loadedQueryKey = QueryKey;
        LoadedData = null;
        LoadError = null;
        HasLoaded = false;
        // Skip prerendering, which would load the data twice.
        if (RendererInfo.IsInteractive)
            await ReloadAsync();
    }

    protected sealed override async Task RefreshAsync()
    {
        try
        {
            if (
                Clock.GetUtcNow() >= earliestReloadAt
                && (Clock.GetUtcNow() >= latestReloadAt || HashWatchedJobs(Projection.Current) != watchedJobsHash)
            )
                await ReloadAsync();
        }
        catch (Exception e) when (e is SchedulerUnavailableException or RefusalException)
        {
            LoadError = e.Message;
        }
    }

    protected async Task ReloadAsync()
    {
        var read = ++latestRequestId;
        var began = Clock.GetUtcNow();
        var before = watchedJobsHash;
        earliestReloadAt = DateTimeOffset.MaxValue;
        try
        {
            var jobs = await Projection.GetWithLocalChangesAsync(CancellationToken.None);
            var (found, names) = await QueryHistoryAsync(jobs);
            if (read != latestRequestId)
                return;
            LoadedData = found;
            LoadError = null;
            HasLoaded = true;
            watchedJobs = [.. names];
            watchedJobsHash = HashWatchedJobs(jobs);
        }
        catch (Exception e) when (e is SchedulerUnavailableException or RefusalException or TooManyDueTimesException)
        {
            if (read != latestRequestId)
                return;
            LoadError = e.Message;
        }

        // The slower a query is, the less often it is repeated.
        var now = Clock.GetUtcNow();
        earliestReloadAt = now + (3 * (now - began));
        latestReloadAt =
            now + (LoadError is not null || watchedJobsHash != before ? HistoryWriteLag : IdleRefreshInterval);
        await OnLoadedAsync();
    }

    private int HashWatchedJobs(JobReadModel jobs) =>
        watchedJobs
            .Select(jobs.Find)
            .Aggregate(0, (hash, job) =>
                HashCode.Combine(
                    hash,
                    job?.Revision,
                    job?.Pause,
                    job?.OpenExecutions.Length,
                    job?.IsRunning,
                    job?.LastOutcomes.FirstOrDefault()
                )
            );
}
