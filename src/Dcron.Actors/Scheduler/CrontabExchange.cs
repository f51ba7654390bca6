using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler;

/// <summary>Sends one <see cref="CrontabReport"/> to all partitions and the history, and merges the answers.</summary>
internal static class CrontabExchange
{
    /// <summary>Applies separately to the partitions and to the history.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    public static async Task<CrontabOrders> RunAsync(
        NodeInfo node,
        CrontabReport report,
        IReadOnlyList<IActorRef> partitions,
        ICanTell history
    )
    {
        var admitted = SanitizeReport(report, node.Name);
        var answers = await Task.WhenAll(
            partitions.Select(partition =>
                partition.Ask<CrontabsAnswered>(
                    reply => new CrontabsReported(node, admitted, partitions.Count, reply),
                    Timeout,
                    CancellationToken.None
                )
            )
        );
        var orders = MergeAnswers(answers);
        if (orders.IsRejected)
            return orders;
        if (BuildHistoryRecords(admitted, answers) is not { IsEmpty: false } records)
            return orders with { IsRecorded = true };

        // Do not throw if the history is down, because the orders may contain a pause that must still reach the node.
        Task recorded = history.Ask<SchedulerRecorded>(new RecordFromScheduler(report.Number, records, []), Timeout);
        await recorded.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return orders with { IsRecorded = recorded.IsCompletedSuccessfully };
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
