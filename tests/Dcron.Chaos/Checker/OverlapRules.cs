using Dcron.Chaos.Operation;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>Checks overlap policies and concurrency limits.</summary>
internal static class OverlapRules
{
    private const string SkippedForOverlap = "overlap: ";
    private const string QueueFullSuffix = "and no more may wait";

    /// <summary>Executions of a job that forbids overlap must not run concurrently, whether its policy is skip, queue
    /// or replace.</summary>
    public static IEnumerable<Violation> Overlapped(EvidenceIndex file)
    {
        var mayBeForced = MayBeForced(file);
        foreach (
            var starts in file
                .Starts.Where(l => file.GetJob(l).ForbidsOverlap && !mayBeForced(l))
                .GroupBy(l => (l.Job, file.GetJob(l).HasIndependentNodes ? l.Node : ""))
        )
        {
            var running = starts
                .OrderBy(l => l.ProcessCreatedAt)
                .Select(l => (Start: l, Until: file.GetRunningUntil(l)))
                .ToList();
            for (var i = 1; i < running.Count; i++)
            {
                var start = running[i].Start;
                // Ignore runs from before a deletion of the job. They keep running, but do not belong to the new job
                // with the same name.
                foreach (
                    var other in running
                        .Take(i)
                        .Where(o =>
                            o.Start.Execution != start.Execution
                            && o.Until > start.ProcessCreatedAt + Verdict.TimeTolerance
                            && !file.WasDeleted(start.Job, o.Start.ProcessCreatedAt, start.ProcessCreatedAt)
                        )
                )
                    yield return new Violation(
                        "overlap",
                        start.Job,
                        start.ProcessCreatedAt,
                        $"started while another ran until {other.Until:HH:mm:ss.fff}: {start}; the other: {other.Start}"
                    );
            }
        }
    }

    /// <summary>A due time may be skipped for overlap only by the skip policy, or by the queue policy when the queue is
    /// full.</summary>
    public static IEnumerable<Violation> SkippedInsteadOfQueued(EvidenceIndex file) =>
        from entry in file.Evidence.Accounting
        where entry.Outcome == "Skipped" && entry.Reason.StartsWith(SkippedForOverlap, StringComparison.Ordinal)
        let policy = file.Evidence.Jobs[entry.Job].Overlap
        where
            policy != "skip" && !(policy == "queue" && entry.Reason.EndsWith(QueueFullSuffix, StringComparison.Ordinal))
        select new Violation(
            "queue",
            entry.Job,
            entry.Due,
            $"{entry.Job}, due {entry.Due:HH:mm:ss}, has overlap {policy} and was skipped: {entry.Reason}"
        );

    /// <summary>An attempt that is recorded as killed, timed out or replaced must not keep running.</summary>
    public static IEnumerable<Violation> NotEnded(EvidenceIndex file) =>
        from start in file.Starts
        let record = file.FindAttempt(start)
        where record is { Outcome: "Cancelled" or "TimedOut", FinishedAt: not null }
        let end = file.FindEndTime(start)
        where
            end is not null
            && end > record.FinishedAt + Verdict.TimeTolerance + file.GetClockOffset(start.Node, end.Value)
        select new Violation(
            "not ended",
            start.Job,
            end.Value,
            $"{record.Outcome} at {record.FinishedAt:HH:mm:ss.fff} ({record.Reason}), and its work went on until {end:HH:mm:ss.fff}: {start}"
        );

    /// <summary>A pool must never run more attempts than its limit allows.</summary>
    public static IEnumerable<Violation> OverLimit(EvidenceIndex file)
    {
        foreach (var pool in file.Starts.Where(l => file.GetJob(l).Pool is not null).GroupBy(l => file.GetJob(l).Pool!))
        {
            var running = new List<(LedgerLine Start, DateTimeOffset Until)>();
            foreach (var start in pool.OrderBy(l => l.ProcessCreatedAt))
            {
                running.RemoveAll(r => r.Until <= start.ProcessCreatedAt + Verdict.TimeTolerance);
                running.Add((start, file.GetRunningUntil(start)));
                if (running.Count > pool.Key.Max)
                    yield return new Violation(
                        "limit",
                        start.Job,
                        start.ProcessCreatedAt,
                        $"{running.Count} run, and {Pool.Label}={pool.Key.Name} allows {pool.Key.Max}: {string.Join("; ", running.Select(r => $"{r.Start} until {r.Until:HH:mm:ss.fff}"))}"
                    );
            }
        }
    }

    // Forced runs may overlap. The execution ID of an unacknowledged run is unknown, so any unidentified manual run of
    // that job may be the forced one.
    private static Func<LedgerLine, bool> MayBeForced(EvidenceIndex file)
    {
        var runs = file.Evidence.Calls.Where(c => c.Kind == CallKind.Run).ToList();
        var forced = runs.Where(c => c.Forced && c.Execution is not null).Select(c => c.Execution!).ToHashSet();
        var unforced = runs.Where(c => !c.Forced && c.Execution is not null).Select(c => c.Execution!).ToHashSet();
        var inDoubt = runs.Where(c => c.Forced && c.Execution is null && !c.Refused).Select(c => c.Job).ToHashSet();
        return line =>
            forced.Contains(line.Execution)
            || (
                inDoubt.Contains(line.Job)
                && !unforced.Contains(line.Execution)
                && file.FindExecution(line.Execution) is not { Trigger: not "manual" }
            );
    }
}
