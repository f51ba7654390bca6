using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Application.Errors;
using Dcron.Core.History;
using Dcron.Ui.Live;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Parts;

/// <summary>Base class for components that show data from some jobs' history, and reload it when one of those jobs changes.</summary>
public abstract class JobHistoryComponent<T> : LiveComponent
    where T : class
{
    // A result reaches the history shortly after it reaches the read model.
    private static readonly TimeSpan RecordLag = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(30);

    private IReadOnlyList<JobId> watched = [];
    private DateTimeOffset notBefore = DateTimeOffset.MaxValue, atTheLatest;
    private object? asked;
    private int fingerprint, reads;

    [Inject]
    protected IDcronClient Client { get; set; } = null!;

    [Inject]
    protected TimeProvider Clock { get; set; } = null!;

    [Inject]
    private IJobProjection Projection { get; set; } = null!;

    [Inject]
    private Ticker Ticker { get; set; } = null!;

    /// <summary>Null before the first read, or if there is nothing to show.</summary>
    protected T? Found { get; private set; }

    protected string? Problem { get; private set; }

    protected bool HasRead { get; private set; }

    /// <summary>The parameters that decide what is read. When they change, the old result is discarded.</summary>
    protected abstract object Question { get; }

    /// <summary>The result, and the jobs whose changes may alter it.</summary>
    protected abstract Task<(T? Found, IEnumerable<JobId> Watched)> ReadAsync(JobReadModel jobs);

    protected virtual Task OnReadAsync() => Task.CompletedTask;

    protected sealed override IDisposable? Subscribe() => Ticker.Watch(() => Clock.GetUtcNow() >= notBefore ? ShowAsync() : Task.CompletedTask);

    protected sealed override async Task OnParametersSetAsync()
    {
        if (Question.Equals(asked)) return;
        (asked, Found, Problem, HasRead) = (Question, null, null, false);
        // Skip prerendering, which would load the data twice.
        if (RendererInfo.IsInteractive) await ReadNowAsync();
    }

    protected sealed override async Task RefreshAsync()
    {
        try
        {
            if (Clock.GetUtcNow() >= notBefore && (Clock.GetUtcNow() >= atTheLatest || FingerprintOf(Projection.Current) != fingerprint)) await ReadNowAsync();
        }
        catch (Exception e) when (e is SchedulerUnavailableException or RefusalException)
        {
            Problem = e.Message;
        }
    }

    protected async Task ReadNowAsync()
    {
        var (read, began, before) = (++reads, Clock.GetUtcNow(), fingerprint);
        notBefore = DateTimeOffset.MaxValue;
        try
        {
            var jobs = await Projection.FreshAsync(CancellationToken.None);
            var (found, names) = await ReadAsync(jobs);
            if (read != reads) return;
            (Found, Problem, HasRead, watched) = (found, null, true, [.. names]);
            fingerprint = FingerprintOf(jobs);
        }
        catch (Exception e) when (e is SchedulerUnavailableException or RefusalException or TooManyDueTimesException)
        {
            if (read != reads) return;
            Problem = e.Message;
        }

        // The slower a read is, the less often it is repeated.
        var now = Clock.GetUtcNow();
        (notBefore, atTheLatest) = (now + (3 * (now - began)), now + (Problem is not null || fingerprint != before ? RecordLag : Calm));
        await OnReadAsync();
    }

    private int FingerprintOf(JobReadModel jobs) => watched.Select(jobs.Find).Aggregate(
        0, (hash, job) => HashCode.Combine(hash, job?.Revision, job?.Pause, job?.Open.Length, job?.Runs, job?.Last.FirstOrDefault()));
}
