using Dcron.Chaos.Operation;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>Checks the guarantees that API responses give to the client.</summary>
internal static class ClientRules
{
    /// <summary>After a pause, delete or edit is acknowledged, nothing that it forbids may start, except on nodes that
    /// the response lists.</summary>
    public static IEnumerable<Violation> StartedAfterReply(EvidenceIndex file)
    {
        foreach (var start in file.Starts.Where(l => l.IsScheduled))
        {
            if (
                FindStateAtStart(file, start) is not { } span
                || span.Unreached.Contains(start.Node)
                || HadStartedBefore(file, start, span.From)
            )
                continue;
            var forbiddingChange = span switch
            {
                { Definition: null } => "deleted",
                { Paused: true } => "paused",
                { Definition.Edition: var edition } when edition > start.Edition => $"put with edition {edition}",
                _ => null,
            };
            if (forbiddingChange is not null)
                yield return new Violation(
                    "after reply",
                    start.Job,
                    start.ProcessCreatedAt,
                    $"the job was {forbiddingChange}, acknowledged at {span.From:HH:mm:ss.fff}, and nothing else was asked until {span.To:HH:mm:ss.fff}: {start}"
                );
        }
    }

    /// <summary>An acknowledged manual run must be in the history.</summary>
    public static IEnumerable<Violation> AcknowledgedRunMissing(EvidenceIndex file) =>
        from call in file.Evidence.Calls
        where
            call is { Kind: CallKind.Run, Acknowledged: true, Execution: not null }
            && file.FindExecution(call.Execution!) is null
            && !WasDeletedLater(file, call)
        select new Violation(
            "run forgotten",
            call.Job,
            call.Done,
            $"the run {call.Execution} was acknowledged, and the history does not know it"
        );

    /// <summary>Requests with the same idempotency key must produce one run, and there must not be more runs than
    /// requests.</summary>
    public static IEnumerable<Violation> RunDuplicated(EvidenceIndex file)
    {
        var manual = file.Evidence.History.Where(e => e.Trigger == "manual").ToLookup(e => ExecutionName.GetJob(e.Id));
        foreach (var runs in file.Evidence.Calls.Where(c => c.Kind == CallKind.Run && !c.Refused).GroupBy(c => c.Job))
        {
            foreach (
                var same in runs.Where(c => c is { Key: not null, Execution: not null })
                    .GroupBy(c => c.Key)
                    .Where(g => g.Select(c => c.Execution).Distinct().Count() > 1)
            )
                yield return new Violation(
                    "run doubled",
                    runs.Key,
                    same.Last().Done,
                    $"one key became {string.Join(" and ", same.Select(c => c.Execution).Distinct())}"
                );

            var asked =
                runs.Where(c => c.Key is null).Count()
                + runs.Where(c => c.Key is not null).Select(c => c.Key).Distinct().Count();
            if (manual[runs.Key].Count() is var known && known > asked)
                yield return new Violation(
                    "run doubled",
                    runs.Key,
                    runs.Last().Done,
                    $"{asked} runs of {runs.Key} were asked for, and the history has {known}"
                );
        }
    }

    /// <summary>After a kill is acknowledged, no attempt of the execution may start, except on nodes that the response
    /// lists.</summary>
    public static IEnumerable<Violation> StartedAfterKill(EvidenceIndex file) =>
        from call in file.Evidence.Calls
        where call is { Kind: CallKind.Kill, Acknowledged: true, Execution: not null }
        from start in file.StartsByExecution[call.Execution!]
        where
            start.ProcessCreatedAt > call.Done + Verdict.TimeTolerance
            && !call.Unreached.Contains(start.Node)
            && !HadStartedBefore(file, start, call.Done)
        select new Violation(
            "after reply",
            start.Job,
            start.ProcessCreatedAt,
            $"the execution was killed, acknowledged at {call.Done:HH:mm:ss.fff}: {start}"
        );

    /// <summary>A backfill must not repeat a due time that already ran.</summary>
    public static IEnumerable<Violation> BackfilledTwice(EvidenceIndex file) =>
        from due in file
            .Starts.Where(l => l.IsScheduled || file.FindExecution(l.Execution) is { Trigger: "backfill" })
            .GroupBy(l => (l.Job, l.Due))
        let executions = due.Select(l => l.Execution).Distinct().ToList()
        where executions.Count > 1 && !file.WasDeleted(due.Key.Job, due.Key.Due, due.Max(l => l.ProcessCreatedAt))
        select new Violation(
            "backfill",
            due.Key.Job,
            due.Max(l => l.ProcessCreatedAt),
            $"one due time has run more than once: {string.Join(", ", executions)}"
        );

    // Finds the job's known state when the attempt's process was created. A margin is left at both ends of each span,
    // because process creation times read slightly early, and runs start within milliseconds of a resume.
    private static JobStateSpan? FindStateAtStart(EvidenceIndex file, LedgerLine start) =>
        file
            .Timelines.GetValueOrDefault(start.Job)
            ?.FirstOrDefault(s =>
                s.From + Verdict.TimeTolerance < start.ProcessCreatedAt
                && start.ProcessCreatedAt + Verdict.TimeTolerance < s.To
            );

    // Whether the executor began the launch before the response. In that case the process may be created slightly after
    // the response.
    private static bool HadStartedBefore(EvidenceIndex file, LedgerLine start, DateTimeOffset answered) =>
        file.FindAttempt(start)?.StartedAt is { } begun
        && begun <= answered + file.GetClockOffset(start.Node, start.ProcessCreatedAt);

    private static bool WasDeletedLater(EvidenceIndex file, ClientCall run) =>
        file.Evidence.Calls.Any(c => c.Kind == CallKind.Delete && c.Job == run.Job && c.Done >= run.Sent);
}
