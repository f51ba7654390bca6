using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>Compares Dcron's history and due time outcomes with the ledger and the schedules.</summary>
internal static class HistoryRules
{
    private static readonly string[] FinalOutcomes =
    [
        "Succeeded",
        "Failed",
        "TimedOut",
        "Cancelled",
        "Lost",
        "Skipped",
    ];
    private static readonly string[] StartedOutcomes = ["Succeeded", "Failed", "TimedOut", "Lost"];
    private static readonly TimeSpan OneSecond = TimeSpan.FromSeconds(1);

    /// <summary>Every due time of the schedules in effect must have an execution, or a skip with a reason.</summary>
    public static IEnumerable<Violation> NotAccountedFor(EvidenceIndex file)
    {
        foreach (var (job, spans) in file.Timelines)
        {
            if (spans.Count == 0 || spans[^1].Definition is null)
                continue;
            if (!file.Evidence.JobsAtEnd.Contains(job))
            {
                yield return new Violation(
                    "vanished",
                    job,
                    spans[^1].From,
                    $"the job {job} was put, acknowledged at {spans[^1].From:HH:mm:ss.fff}, and is not there"
                );
                continue;
            }

            // Check only the job's latest generation. The records of an earlier job with the same name were deleted
            // with that job.
            foreach (var due in spans.Where(s => s.Generation == spans[^1].Generation).SelectMany(GetDueTimes))
            {
                if (file.FindAccountingEntry(job, due) is not { } entry)
                    yield return new Violation("identity", job, due, $"nothing is known of {job}, due {due:HH:mm:ss}");
                else if (!FinalOutcomes.Contains(entry.Outcome))
                    yield return new Violation(
                        "identity",
                        job,
                        due,
                        $"{job}, due {due:HH:mm:ss}, is {entry.Outcome}: {entry.Reason}"
                    );
                else if (entry.Outcome == "Skipped" && entry.Reason.Length == 0)
                    yield return new Violation(
                        "identity",
                        job,
                        due,
                        $"{job}, due {due:HH:mm:ss}, is skipped without a reason"
                    );
            }
        }
    }

    /// <summary>No execution may be unfinished after the settling period.</summary>
    public static IEnumerable<Violation> NotFinal(EvidenceIndex file) =>
        [
            .. file.Evidence.StillOpen.Select(o => new Violation(
                "not final",
                ExecutionName.GetJob(o),
                ExecutionName.GetDueTime(o.Split(' ')[0]),
                $"still open: {o}"
            )),
            .. from execution in file.Evidence.History
            where execution.Outcome is null || execution.Attempts.Any(a => a.Outcome is null)
            where !file.Evidence.StillOpen.Any(o => o.StartsWith(execution.Id + " ", StringComparison.Ordinal))
            select new Violation(
                "not final",
                ExecutionName.GetJob(execution.Id),
                ExecutionName.GetDueTime(execution.Id),
                $"{execution.Id} has no outcome in the history"
            ),
        ];

    /// <summary>Every start in the ledger must be in the history as an attempt that ran or may have run.</summary>
    public static IEnumerable<Violation> StartedWithoutRecord(EvidenceIndex file)
    {
        foreach (var start in file.Starts)
        {
            if (file.FindAttempt(start) is not { } record)
            {
                yield return new Violation(
                    "unrecorded",
                    start.Job,
                    start.ProcessCreatedAt,
                    $"the history does not know that it started: {start}"
                );
            }
            else if (
                record.Outcome is not null
                && !StartedOutcomes.Contains(record.Outcome)
                && record.StartedAt is null
            )
            {
                yield return new Violation(
                    "unrecorded",
                    start.Job,
                    start.ProcessCreatedAt,
                    $"the history says that it never started ({record.Outcome}: {record.Reason}): {start}"
                );
            }
        }
    }

    /// <summary>Every success in the history must have a start and an end in the ledger.</summary>
    public static IEnumerable<Violation> RecordedWithoutStart(EvidenceIndex file)
    {
        foreach (var execution in file.Evidence.History)
        {
            foreach (var attempt in execution.Attempts.Where(a => a.Outcome == "Succeeded"))
            {
                var start = file.StartsByExecution[execution.Id]
                    .FirstOrDefault(l => l.Node == attempt.Node && l.Attempt == attempt.Number);
                if (start is not null && file.FindEndTime(start) is not null)
                    continue;
                yield return new Violation(
                    "invented",
                    ExecutionName.GetJob(execution.Id),
                    attempt.FinishedAt ?? ExecutionName.GetDueTime(execution.Id),
                    $"{execution.Id} {attempt.Node} attempt {attempt.Number} succeeded, and the ledger has {(start is null ? "no start" : "no end")} of it"
                );
            }
        }
    }

    // Excludes a second at each end of the span, because the scheduler's clock may have been on the other side of a
    // second boundary.
    private static IEnumerable<DateTimeOffset> GetDueTimes(JobStateSpan span)
    {
        if (span.Definition?.Schedule is not { } beat)
            return [];
        return beat.GetDueTimesBetween(span.From + OneSecond, span.To - OneSecond);
    }
}
