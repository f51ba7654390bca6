using System.Collections.Concurrent;
using Mvccpb;

namespace Dcron.Storage.Etcd;

/// <summary>Counts the runs of a large history in memory as they are written. It watches etcd, and so also sees the
/// results and trimming of other nodes and earlier releases. After any failure it stops, and readers scan etcd.</summary>
internal sealed class EtcdRunCounts : IDisposable
{
    private const int MaxDetailsWithExecutions = 50_000;
    private const int AttemptsPerRead = 5_000;

    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(5);

    private readonly DueTimeCounts counts = new();
    private readonly ConcurrentDictionary<string, DateTimeOffset> trimPoints = [];
    private readonly CancellationTokenSource stop = new();
    private readonly EtcdPrefixFollower indexFollower,
        trimFollower;
    private readonly EtcdHistoryReader reader;
    private readonly TimeProvider clock;
    private readonly Task<Task> following;
    private volatile string? catchUpFailure;
    private Task refreshing = Task.CompletedTask;

    public EtcdRunCounts(
        EtcdConnection connection,
        EtcdHistoryKeys keys,
        EtcdHistoryReader reader,
        EtcdHistoryScan scan,
        TimeProvider clock
    )
    {
        this.reader = reader;
        this.clock = clock;
        indexFollower = new(connection, keys.IndexPrefix, (kv, isDeleted) =>
            counts.Apply(new(kv, keys.IndexPrefix.Length), isDeleted)
        );
        trimFollower = new(connection, keys.GetTrimPointKey(""), ApplyTrimPoint);
        var token = stop.Token;
        following = Task.WhenAny(
            indexFollower.RunAsync(revision => scan.ReadAllPagesAsync(token, revision), token),
            trimFollower.RunAsync(
                revision => scan.ScanTrimPointsAsync(token, revision).Chunk(EtcdHistoryReader.PageSize),
                token
            )
        );

        void ApplyTrimPoint(KeyValue kv, bool isDeleted)
        {
            if (isDeleted)
                trimPoints.TryRemove(scan.GetTrimmedJob(kv), out _);
            else
                trimPoints[scan.GetTrimmedJob(kv)] = EtcdHistoryScan.ParseTrimPoint(kv);
        }
    }

    public bool NeedsReplacement => HasStopped || counts.HasManyUnusedNames;

    public bool IsReady => indexFollower.IsLoaded && trimFollower.IsLoaded && !HasStopped;

    /// <summary>Why the counts have stopped, or null if they have not failed.</summary>
    public string? Failure =>
        catchUpFailure
        ?? (
            following.IsCompleted ? following.Result.Exception?.InnerException?.Message ?? "etcd ended the watch" : null
        );

    private bool HasStopped => following.IsCompleted || stop.IsCancellationRequested;

    /// <summary>Reads new problems before a view needs them. If that fails, the view reads them and reports the error.</summary>
    public void StartRefresh()
    {
        if (IsReady && refreshing.IsCompleted)
            refreshing = ReadDetailsAsync(counts.PruneAndListUnread(), stop.Token);
    }

    public async Task<bool> TryAddToChartAsync(ChartBuilder chart, ReadChart asked, CancellationToken cancel)
    {
        if (!await TryCatchUpAsync(indexFollower))
            return false;
        var (from, step) = (asked.From.ToUnixTimeSeconds(), (long)asked.Step.TotalSeconds);
        var except = asked.Except.ToHashSet();
        var others = counts.Read(from, chart.End.ToUnixTimeSeconds() - 1, (job, due, lateness) =>
        {
            if (
                except.Count == 0
                || !except.Contains(ExecutionId.Scheduled(job, DateTimeOffset.FromUnixTimeSeconds(due)))
            )
                chart.Add((int)((due - from) / step), Outcome.Succeeded, lateness, 1);
        });
        await ReadDetailsAsync(others, cancel);
        foreach (var execution in others.SelectMany(one => one.Content!.Charted).Where(one => !except.Contains(one.Id)))
            chart.Add(execution);
        return true;
    }

    /// <summary>Adds the attempts and trim points, but not the skips.</summary>
    public async Task<bool> TryAddToSummaryAsync(SummaryBuilder summary, CancellationToken cancel)
    {
        if (!await TryCatchUpAsync(indexFollower) || !await TryCatchUpAsync(trimFollower))
            return false;
        var others = counts.Read(
            summary.StartExclusive.ToUnixTimeSeconds() + 1,
            summary.EndInclusive.ToUnixTimeSeconds(),
            (job, due, _) => summary.RecordSuccess(job.Value, due)
        );
        await ReadDetailsAsync(others, cancel);
        foreach (var one in others)
            for (var (i, content) = (0, one.Content!); i < content.AttemptCount; i++)
                if (content.IsScheduledSuccess)
                    summary.RecordSuccess(one.Id.Job.Value, one.Id.Due.ToUnixTimeSeconds());
                else
                    summary.RecordOtherAttempt(one.Id.Job.Value, one.Id.Due.ToUnixTimeSeconds());
        foreach (var (job, through) in trimPoints)
            summary.RecordTrimmedThrough(job, through);
        return true;
    }

    /// <summary>The executions of a due time as of the last summary, or null if they must be read.</summary>
    public RecordedExecution[]? FindExecutions(ExecutionId dueTime) =>
        IsReady ? counts.FindDetail(dueTime)?.Content?.Executions : null;

    public void Dispose() => stop.Cancel();

    private async Task<bool> TryCatchUpAsync(EtcdPrefixFollower follower)
    {
        if (!IsReady)
            return false;
        using var timeout = new CancellationTokenSource(CatchUpTimeout, clock);
        try
        {
            if (await follower.CatchUpAsync(timeout.Token))
                return true;
            catchUpFailure = "etcd went back to an earlier revision";
        }
        catch (Exception e) when (e is EtcdException || timeout.IsCancellationRequested)
        {
            // An etcd that is out of space refuses the barrier, but can still be scanned.
            catchUpFailure = Failure ?? (e is EtcdException ? e.Message : "the watch fell behind");
        }

        await stop.CancelAsync();
        return false;
    }

    private async Task ReadDetailsAsync(List<DueTimeDetail> details, CancellationToken cancel)
    {
        var attempts = 0L;
        foreach (
            var some in details
                .Where(one => one.Content is null)
                .GroupBy(one => (attempts += one.ChangeCount) / AttemptsPerRead)
        )
        {
            var found = (await reader.ReadAtDueTimesAsync(some.Select(one => one.Id), cancel)).ToLookup(one =>
                ExecutionId.Scheduled(one.Id.Job, one.Id.Due)
            );
            var hasRoom = counts.DetailCount <= MaxDetailsWithExecutions;
            foreach (var detail in some)
                detail.Content = DueTimeContent.From([.. found[detail.Id]], hasRoom);
        }
    }
}
