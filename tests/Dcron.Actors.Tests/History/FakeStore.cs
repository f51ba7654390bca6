using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Threading.Channels;
using Dcron.Actors.History;
using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.History;

/// <summary>A store whose writes complete only when the test completes them.</summary>
internal sealed class FakeStore : IExecutionStore
{
    private readonly Channel<Write> writes = Channel.CreateUnbounded<Write>();
    private readonly Channel<(IReadOnlyDictionary<JobId, HistoryPolicy> Jobs, DateTimeOffset Now)> trims =
        Channel.CreateUnbounded<(IReadOnlyDictionary<JobId, HistoryPolicy>, DateTimeOffset)>();
    private readonly Channel<DateTimeOffset> olderTrims = Channel.CreateUnbounded<DateTimeOffset>();

    public ConcurrentQueue<Exception> FailingOpens { get; } = new();

    public int OpenCount;

    public HistoryEviction? LastEviction { get; set; }

    /// <summary>Supplies the result of every read.</summary>
    public Func<RecordedExecution?> ReadResult { get; set; } = () => null;

    /// <summary>Supplies the task that <see cref="RunMaintenanceAsync"/> returns.</summary>
    public Func<Task> OnTidy { get; set; } = () => Task.CompletedTask;

    /// <summary>Supplies the result of each step of a migration.</summary>
    public Func<DateTimeOffset?> OnMigrationStep { get; set; } = () => null;

    /// <summary>If set, trimming by job fails with this message.</summary>
    public string? TrimFault { get; set; }

    /// <summary>If set, trimming by age fails with this message.</summary>
    public string? OlderTrimFault { get; set; }

    /// <summary>The jobs that the latest trim by age left out.</summary>
    public ImmutableHashSet<JobId>? ExemptJobs { get; private set; }

    public bool HasWrites => writes.Reader.Count > 0;

    public Task<Write> NextWriteAsync() => NextAsync(writes);

    public Task<(IReadOnlyDictionary<JobId, HistoryPolicy> Jobs, DateTimeOffset Now)> NextTrimAsync() =>
        NextAsync(trims);

    public Task<DateTimeOffset> NextOlderTrimAsync() => NextAsync(olderTrims);

    public Task InitializeAsync(CancellationToken cancel)
    {
        Interlocked.Increment(ref OpenCount);
        return FailingOpens.TryDequeue(out var failure) ? Task.FromException(failure) : Task.CompletedTask;
    }

    public Task WriteAsync(
        IReadOnlyCollection<AttemptRecord> attempts,
        IReadOnlyCollection<SkipRecord> skips,
        CancellationToken cancel
    )
    {
        var write = new Write([.. attempts], [.. skips]);
        writes.Writer.TryWrite(write);
        return write.Completion.Task;
    }

    public Task<Page<RecordedExecution>> ListAsync(JobId job, string? cursor, int limit, CancellationToken cancel) =>
        Task.FromResult(new Page<RecordedExecution>(ReadResult() is { } found ? [found] : [], $"{cursor}+{limit}"));

    public Task<Page<RecordedExecution>> SearchAsync(
        ExecutionQuery query,
        string? cursor,
        int limit,
        CancellationToken cancel
    ) =>
        Task.FromResult(
            new Page<RecordedExecution>(
                ReadResult() is { } found && query.Matches(found) ? [found] : [],
                $"{cursor}+{limit}"
            )
        );

    public Task<HistoryChart> ReadChartAsync(ReadChart request, CancellationToken cancel)
    {
        var chart = new ChartBuilder(request.From, request.To, request.Step);
        if (ReadResult() is { } found)
            chart.Add(found);
        return Task.FromResult(chart.Build());
    }

    public Task<ImmutableArray<JobSummary>> SummarizeAsync(
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel
    )
    {
        var summary = new SummaryBuilder(after, through);
        if (ReadResult() is { } found)
            summary.Add(found);
        return Task.FromResult(summary.Build());
    }

    public Task<RecordedExecution?> FindAsync(ExecutionId id, CancellationToken cancel, string? node = null) =>
        Task.FromResult(ReadResult());

    public Task<RecordedRange> ReadRangeAsync(
        JobId job,
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel,
        bool summarized = false
    ) => Task.FromResult(new RecordedRange(ReadResult() is { } found ? [found] : [], []));

    public Task<IReadOnlyCollection<JobId>> TrimAsync(
        IReadOnlyDictionary<JobId, HistoryPolicy> jobs,
        DateTimeOffset now,
        int maxRows,
        CancellationToken cancel
    )
    {
        var fault = TrimFault;
        trims.Writer.TryWrite((jobs, now));
        return fault is null ? Task.FromResult<IReadOnlyCollection<JobId>>([]) : throw new IOException(fault);
    }

    public Task<int> TrimOlderAsync(
        DateTimeOffset before,
        ImmutableHashSet<JobId> except,
        int maxRows,
        CancellationToken cancel
    )
    {
        var fault = OlderTrimFault;
        ExemptJobs = except;
        olderTrims.Writer.TryWrite(before);
        return fault is null ? Task.FromResult(0) : throw new IOException(fault);
    }

    public Task RunMaintenanceAsync(CancellationToken cancel) => OnTidy();

    public Task<DateTimeOffset?> ContinueMigrationAsync(FormatGate formats, CancellationToken cancel) =>
        Task.FromResult(OnMigrationStep());

    private static Task<T> NextAsync<T>(Channel<T> channel) =>
        channel.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(60), TimeProvider.System);

    internal sealed record Write(AttemptRecord[] Attempts, SkipRecord[] Skips)
    {
        public TaskCompletionSource Completion { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
