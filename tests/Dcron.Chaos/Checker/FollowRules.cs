using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>Checks dependent jobs. <see cref="LaunchRules.StartedTwice"/> covers duplicate runs for one due
/// time.</summary>
internal static class FollowRules
{
    /// <summary>When its upstream jobs end with the required outcomes, a dependent job must run or be skipped with a
    /// reason.</summary>
    public static IEnumerable<Violation> DependentRunMissing(EvidenceIndex file)
    {
        foreach (var job in file.Evidence.Jobs.Values.Where(j => j.After is not null))
        {
            if (file.Timelines[job.Name] is not [{ From: var since }, ..])
                continue;
            var known = job.After!.Parents.Distinct()
                .SelectMany(p => GetFinishedExecutions(file, p))
                .ToLookup(e => e.Tail);
            foreach (var ends in known)
            {
                var last = ends.Max(e => e.At);
                // Executions that are due after the end of the chaos run are ignored below, because no data was
                // collected for them.
                var execution = $"{job.Name}.{ends.Key}";
                if (
                    last <= since
                    || ExecutionName.GetDueTime(execution) >= file.Evidence.End
                    || !job.After.IsReady([.. ends.Select(e => e.Execution.Outcome)])
                )
                    continue;
                if (
                    file.FindExecution(execution) is not null
                    || file.FindAccountingEntry(
                        job.Name,
                        ExecutionName.GetDueTime(execution),
                        ExecutionName.GetSuffix(execution)
                    )
                        is { Outcome: "Skipped", Reason.Length: > 0 }
                )
                    continue;
                yield return new Violation(
                    "follow",
                    job.Name,
                    last,
                    $"nothing is known of {execution}, although {DescribeOutcomes(ends.Select(e => e.Execution))}"
                );
            }
        }
    }

    /// <summary>A dependent job may run only after its upstream jobs ended with the required outcomes.</summary>
    public static IEnumerable<Violation> StartedWithoutUpstreamResult(EvidenceIndex file)
    {
        foreach (
            var start in file.Starts.Where(l =>
                l.Attempt == 1
                && file.GetJob(l).After is not null
                && file.FindExecution(l.Execution) is { Trigger: "after" }
            )
        )
        {
            var after = file.GetJob(start).After!;
            var parents = after
                .Parents.Select(p => file.FindExecution($"{p}.{ExecutionName.GetDueAndSuffix(start.Execution)}"))
                .ToList();
            if (
                after.IsReady([.. parents.Select(p => p?.Outcome)])
                || after.IsReady([.. parents.Select(p => GetOutcomeAssumingLoss(file, p, start.ProcessCreatedAt))])
            )
                continue;
            yield return new Violation(
                "follow",
                start.Job,
                start.ProcessCreatedAt,
                $"runs {(after.All ? "after all" : "after any")} on {after.On}, and started although {DescribeOutcomes(parents)}: {start}"
            );
        }
    }

    // How long after a dependent job's start a node that was presumed lost may still report an upstream result. The
    // dependent job acted on the outcome that was known at the time.
    private static readonly TimeSpan LateResultWindow = TimeSpan.FromSeconds(60);

    private static string? GetOutcomeAssumingLoss(
        EvidenceIndex file,
        RecordedExecution? parent,
        DateTimeOffset followed
    ) => parent?.Attempts.Any(a => MayHaveBeenLost(file, parent.Id, a, followed)) == true ? "Lost" : parent?.Outcome;

    // Whether the attempt may have been marked Lost temporarily because its node died. This never happens to an attempt
    // that waits for its node to restart.
    private static bool MayHaveBeenLost(
        EvidenceIndex file,
        string execution,
        RecordedAttempt attempt,
        DateTimeOffset followed
    ) =>
        attempt.StartedAt is { } started
        && file.DiedBetween(attempt.Node, started, followed + LateResultWindow)
        && !file.StartsByExecution[execution]
            .Any(l => l.Node == attempt.Node && l.Attempt == attempt.Number && file.Survival.IsProtected(l));

    private static IEnumerable<(string Tail, RecordedExecution Execution, DateTimeOffset At)> GetFinishedExecutions(
        EvidenceIndex file,
        string parent
    ) =>
        from execution in file.Evidence.History
        where ExecutionName.GetJob(execution.Id) == parent && execution.Outcome is not null
        select (
            ExecutionName.GetDueAndSuffix(execution.Id),
            execution,
            execution.Attempts.Max(a => a.FinishedAt) ?? ExecutionName.GetDueTime(execution.Id)
        );

    private static string DescribeOutcomes(IEnumerable<RecordedExecution?> parents) =>
        string.Join(", ", parents.Select(p => p is null ? "one parent has no execution" : $"{p.Id} ended {p.Outcome}"));
}
