using Dcron.Core.History;
using Dcron.Ui.Live;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Parts;

/// <summary>Base class for components that load job history and reload it when those jobs change.</summary>
public abstract class JobHistoryComponent<T> : LiveComponent
    where T : class
{
    // A result reaches the history shortly after it reaches the read model.
    private static readonly TimeSpan RecordLag = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan IdleRefreshInterval = TimeSpan.FromSeconds(30);

    private IReadOnlyList<JobId> watched = [];
    private DateTimeOffset earliestReloadAt = DateTimeOffset.MaxValue,
        latestReloadAt;
    private object? loadedKey;
    private int fingerprint,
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
    protected T? Found { get; private set; }

    protected string? Problem { get; private set; }

    protected bool HasRead { get; private set; }

    /// <summary>The parameters of the query. When they change, the old result is discarded.</summary>
    protected abstract object QueryKey { get; }

    /// <summary>Returns the data, and the jobs whose changes trigger a reload.</summary>
    protected abstract Task<(T? Found, IEnumerable<JobId> Watched)> ReadAsync(JobReadModel jobs);

    protected virtual Task OnReadAsync() => Task.CompletedTask;

    protected sealed override IDisposable? Subscribe() =>
        Ticker.Watch(() => Clock.GetUtcNow() >= earliestReloadAt ? RerenderAsync() : Task.CompletedTask);

    protected sealed override async Task OnParametersSetAsync()
    {
        if (QueryKey.Equals(loadedKey))
            return;
        loadedKey = QueryKey;
        Found = null;
        Problem = null;
        HasRead = false;
        // Skip prerendering, which would load the data twice.
        if (RendererInfo.IsInteractive)
            await ReadNowAsync();
    }

    protected sealed override async Task RefreshAsync()
    {
        try
        {
            if (
                Clock.GetUtcNow() >= earliestReloadAt
                && (Clock.GetUtcNow() >= latestReloadAt || FingerprintOf(Projection.Current) != fingerprint)
            )
                await ReadNowAsync();
        }
        catch (Exception e) when (e is SchedulerUnavailableException or RefusalException)
        {
            Problem = e.Message;
        }
    }

    protected async Task ReadNowAsync()
    {
        var read = ++latestRequestId;
        var began = Clock.GetUtcNow();
        var before = fingerprint;
        earliestReloadAt = DateTimeOffset.MaxValue;
        try
        {
            var jobs = await Projection.FreshAsync(CancellationToken.None);
            var (found, names) = await ReadAsync(jobs);
            if (read != latestRequestId)
                return;
            Found = found;
            Problem = null;
            HasRead = true;
            watched = [.. names];
            fingerprint = FingerprintOf(jobs);
        }
        catch (Exception e) when (e is SchedulerUnavailableException or RefusalException or TooManyDueTimesException)
        {
            if (read != latestRequestId)
                return;
            Problem = e.Message;
        }

        // The slower a query is, the less often it is repeated.
        var now = Clock.GetUtcNow();
        earliestReloadAt = now + (3 * (now - began));
        latestReloadAt = now + (Problem is not null || fingerprint != before ? RecordLag : IdleRefreshInterval);
        await OnReadAsync();
    }

    private int FingerprintOf(JobReadModel jobs) =>
        watched
            .Select(jobs.Find)
            .Aggregate(0, (hash, job) =>
                HashCode.Combine(
                    hash,
                    job?.Revision,
                    job?.Pause,
                    job?.Open.Length,
                    job?.IsRunning,
                    job?.Last.FirstOrDefault()
                )
            );
}
