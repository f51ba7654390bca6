using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>Checks each node of the jobs that run on all nodes.</summary>
internal static class GroupRules
{
    /// <summary>A node may repeat an execution only after its own attempt has failed.</summary>
    public static IEnumerable<Violation> RepeatedWithoutOwnFailure(EvidenceIndex file) =>
        from start in file.Starts
        where start.Attempt > 1 && file.GetJob(start) is { Nodes: null, RerunsWhenLost: false }
        where file.FindAttempt(start with { Attempt = start.Attempt - 1 }) is not { Outcome: "Failed" or "TimedOut" }
        select new Violation("twice", start.Job, start.ProcessCreatedAt, $"its own node did not fail before: {start}");

    /// <summary>Once a node has run a job, each execution that is planned later must have a record of that node. No
    /// fault drains or retires a node.</summary>
    public static IEnumerable<Violation> NodeNotAccountedFor(EvidenceIndex file)
    {
        var firstStarts = file
            .Starts.Where(start => file.GetJob(start).Nodes is null)
            .OrderBy(start => start.ProcessCreatedAt)
            .DistinctBy(start => (start.Job, start.Node))
            .ToLookup(start => start.Job);
        return from execution in file.Evidence.History
            where
                execution.Outcome is not (null or "Skipped" or "Cancelled")
                && execution.Attempts.Any(a => a.Node.Length > 0)
            let due = ExecutionName.GetDueTime(execution.Id)
            from first in firstStarts[ExecutionName.GetJob(execution.Id)]
            where
                first.ProcessCreatedAt + Lateness.ArmedAhead < due && execution.Attempts.All(a => a.Node != first.Node)
            select new Violation("node missing", first.Job, due, $"{execution.Id} has no record of {first.Node}");
    }
}
