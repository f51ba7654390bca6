using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>Checks the ledger for duplicate and early starts.</summary>
internal static class LaunchRules
{
    private static readonly TimeSpan ClockSlack = TimeSpan.FromSeconds(1);

    /// <summary>No attempt may start twice. An at-most-once job also must not have more first attempts than its node
    /// count, and each retry must follow a failed attempt.</summary>
    public static IEnumerable<Violation> StartedTwice(EvidenceIndex file)
    {
        foreach (var execution in file.StartsByExecution)
        {
            foreach (var same in execution.GroupBy(l => (l.Node, l.Attempt)).Where(g => g.Count() > 1))
                yield return CreateViolation(
                    same.OrderBy(l => l.ProcessCreatedAt).Last(),
                    "the same attempt has started before"
                );

            var job = file.GetJob(execution.First());
            if (job.RerunsWhenLost)
                continue;
            var firsts = execution.Where(l => l.Attempt == 1).OrderBy(l => l.ProcessCreatedAt).ToList();
            foreach (var more in firsts.Skip(job.Nodes ?? int.MaxValue))
                yield return CreateViolation(
                    more,
                    $"it is for {job.Nodes} node(s), and has started on {string.Join(", ", firsts.Select(f => f.Node))}"
                );
            foreach (
                var unfounded in execution
                    .GroupBy(l => l.Attempt)
                    .Where(g => g.Key > 1)
                    .SelectMany(g => FindRetriesWithoutFailure(file, [.. g.OrderBy(l => l.ProcessCreatedAt)]))
            )
                yield return CreateViolation(unfounded, "no attempt before it is known to have failed");
        }
    }

    /// <summary>No attempt may start before its due time.</summary>
    public static IEnumerable<Violation> TooEarly(EvidenceIndex file) =>
        from start in file.Starts
        where
            start.ProcessCreatedAt
            < start.Due - Verdict.TimeTolerance - file.GetClockOffset(start.Node, start.ProcessCreatedAt)
        select new Violation(
            "early",
            start.Job,
            start.ProcessCreatedAt,
            $"started {(start.Due - start.ProcessCreatedAt).TotalMilliseconds:0} ms before it was due: {start}"
        );

    private static IEnumerable<LedgerLine> FindRetriesWithoutFailure(EvidenceIndex file, List<LedgerLine> starts)
    {
        var number = starts[0].Attempt - 1;
        var failures = file.FindExecution(starts[0].Execution)
            ?.Attempts.Where(a => a.Number == number && a.Outcome is "Failed" or "TimedOut")
            .Select(a => a.FinishedAt)
            .Order()
            .ToList()
            ?? [];
        for (var i = 0; i < starts.Count; i++)
        {
            var slack = ClockSlack + file.GetClockOffset(starts[i].Node, starts[i].ProcessCreatedAt);
            if (i >= failures.Count || failures[i] > starts[i].ProcessCreatedAt + slack)
                yield return starts[i];
        }
    }

    private static Violation CreateViolation(LedgerLine start, string why) =>
        new("twice", start.Job, start.ProcessCreatedAt, $"{why}: {start}");
}
