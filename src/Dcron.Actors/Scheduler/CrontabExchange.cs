using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler;

/// <summary>Sends the <see cref="CrontabReport"/>s of one session to all partitions and the history, and merges the
/// answers. Run one exchange at a time.</summary>
internal sealed class CrontabExchange(
    NodeInfo node,
    IReadOnlyList<IActorRef> partitions,
    ICanTell history,
    TimeProvider clock
) : IDisposable
{
    /// <summary>How long an answer waits for the history.</summary>
    public static readonly TimeSpan HistoryTimeout = TimeSpan.FromSeconds(5);

    /// <summary>A history that is full or restarts drops records without an answer.</summary>
    private static readonly TimeSpan LostWriteTimeout = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource sessionEnd = new();
    private (Task Write, HashSet<(AttemptId, AttemptResult)> Records)? slowWrite;

    public void Dispose()
    {
        sessionEnd.Cancel();
        sessionEnd.Dispose();
    }

    // The partitions have no timeout, because a second copy would only queue behind the first. A partition that loses
    // the report has restarted, which ends the session.
    public async Task<CrontabOrders> RunAsync(CrontabReport report)
    {
        var admitted = SanitizeReport(report, node.Name);
        var answers = await Task.WhenAll(
            partitions.Select(partition =>
                partition.Ask<CrontabsAnswered>(
                    reply => new CrontabsReported(node, admitted, partitions.Count, reply),
                    Timeout.InfiniteTimeSpan,
                    sessionEnd.Token
                )
            )
        );
        var orders = MergeAnswers(answers);
        if (orders.IsRejected)
            return orders;
        if (BuildHistoryRecords(admitted, answers) is not { IsEmpty: false } records)
            return orders with { IsRecorded = true };

        return orders with
        {
            IsRecorded = await TryRecordAsync(report.Number, records),
        };
    }

    /// <summary>Removes the parts of the report that the node is not authorized to send.</summary>
    public static CrontabReport SanitizeReport(CrontabReport report, string node)
    {
        var declaration = report.Declaration is { } declared ? SanitizeDeclaration(declared, node) : null;
        var results = report.Results with
        {
            Runs = report.Results.Runs.RemoveAll(run =>
                run.Execution is { IsScheduled: false, Trigger: not Trigger.Manual }
            ),
            Records = report.Results.Records.RemoveAll(record => record.Id.Node != node),
        };
        return report with { Declaration = declaration, Results = results };
    }

    // The node repeats its records until they are recorded, so a repeat waits for the write that is already queued.
    private async Task<bool> TryRecordAsync(long number, ImmutableArray<AttemptRecord> records)
    {
        var missing = records;
        if (slowWrite is { } earlier)
        {
            await WaitForHistoryAsync(earlier.Write);
            if (!earlier.Write.IsCompleted)
                return false;
            if (earlier.Write.IsCompletedSuccessfully)
                missing = records.RemoveAll(record => earlier.Records.Contains((record.Id, record.Result)));
        }

        var write = missing.IsEmpty
            ? Task.CompletedTask
            : history.Ask<SchedulerRecorded>(new RecordFromScheduler(number, missing, []), LostWriteTimeout);
        await WaitForHistoryAsync(write);
        slowWrite = write.IsCompletedSuccessfully
            ? null
            : (write, records.Select(one => (one.Id, one.Result)).ToHashSet());
        return slowWrite is null;
    }

    // Does not throw if the history is down, because the orders may contain a pause that must still reach the node.
    private async Task WaitForHistoryAsync(Task write) =>
        await write.WaitAsync(HistoryTimeout, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static CrontabDeclaration SanitizeDeclaration(CrontabDeclaration declared, string node)
    {
        var lines =
            from line in declared.Lines.Take(WatchedCrontabs.MaxLinesPerNode).DistinctBy(line => line.Job.Name)
            let job = WatchedJobs.SanitizeDeclaredJob(line.Job, node)
            where job is not null
            select line with
            {
                Job = job,
            };
        var inactive = declared.Inactive.Take(WatchedCrontabs.MaxLinesPerNode).DistinctBy(line => line.Job);
        return declared with { Lines = [.. lines], Inactive = [.. inactive.Select(TruncateCause)] };
    }

    public static CrontabOrders MergeAnswers(IReadOnlyList<CrontabsAnswered> answers)
    {
        var parts = answers.Select(answer => answer.Orders).ToList();
        return parts.Find(part => part.IsRejected)
            ?? parts[0] with
            {
                Pauses = [.. parts.SelectMany(part => part.Pauses)],
                Executions = [.. parts.SelectMany(part => part.Executions)],
                Duplicates = [.. parts.SelectMany(part => part.Duplicates).DistinctBy(line => line.Job)],
                ResetsClock = parts.Exists(part => part.ResetsClock),
                IsProvisional = parts.Exists(part => part.IsProvisional),
                Problems = [.. parts.SelectMany(part => part.Problems)],
            };
    }

    private static InactiveLine TruncateCause(InactiveLine line) =>
        line with
        {
            Cause = NodeProblems.TruncateAndSanitize(line.Cause),
        };

    // The records get the cluster's revision numbers, because the node's local ones cannot be looked up in the cluster.
    private static ImmutableArray<AttemptRecord> BuildHistoryRecords(
        CrontabReport report,
        CrontabsAnswered[] answers
    ) =>
        [
            .. from record in report.Results.Records
            let job = record.Id.Execution.Job
            let answer = answers[job.GetPartition(answers.Length)]
            where !answer.NameClashingJobs.Contains(job)
            select record with
            {
                JobRevision = answer.RevisionsByJob.GetValueOrDefault(job, record.JobRevision),
            },
        ];
}

/// <summary>Executor link to each partition. Answered by <see cref="CrontabsAnswered"/> when its effects are
/// durable.</summary>
internal sealed record CrontabsReported(NodeInfo Node, CrontabReport Report, int PartitionCount, IActorRef ReplyTo);

internal sealed record CrontabsAnswered(CrontabOrders Orders)
{
    /// <summary>The revisions of the jobs that mirror the node's per-node lines.</summary>
    public ImmutableDictionary<JobId, long> RevisionsByJob { get; init; } = ImmutableDictionary<JobId, long>.Empty;

    /// <summary>Unrelated jobs that share a line's name. The line's output must not appear in their history.</summary>
    public ImmutableHashSet<JobId> NameClashingJobs { get; init; } = [];
}
