using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>Checks that due times respect calendars and jitter.</summary>
internal static class DueRules
{
    /// <summary>A due time that a calendar excludes must not start. Manual runs are exempt.</summary>
    public static IEnumerable<Violation> StartedThoughExcluded(EvidenceIndex file) =>
        from start in file.Starts
        where file.GetJob(start).Exclusion is { } exclusion && exclusion.Covers(start.Due)
        where start.IsScheduled || file.FindExecution(start.Execution) is { Trigger: "backfill" }
        select new Violation(
            "excluded",
            start.Job,
            start.ProcessCreatedAt,
            $"calendar {file.GetJob(start).Exclusion!.Calendar} excludes its due time: {start}"
        );

    /// <summary>A skip must name the calendar as its reason exactly when the calendar excludes the due time.</summary>
    public static IEnumerable<Violation> SkippedForAnotherReason(EvidenceIndex file) =>
        from entry in file.Evidence.Accounting
        where
            entry.Outcome == "Skipped"
            && file.Evidence.Jobs[entry.Job].Exclusion is { } exclusion
            && exclusion.Covers(entry.Due) != entry.Reason.Contains($"'{exclusion.Calendar}'", StringComparison.Ordinal)
        select new Violation(
            "excluded",
            entry.Job,
            entry.Due,
            $"{entry.Job}, due {entry.Due:HH:mm:ss}, is skipped for another reason than whether its calendar excludes it: {entry.Reason}"
        );

    /// <summary>A jittered start time must be within the jitter window, and the job must not start before it.</summary>
    public static IEnumerable<Violation> OutsideJitter(EvidenceIndex file)
    {
        foreach (var ((job, due), at) in file.Evidence.StartTimes)
        {
            if (at < due || at >= due + file.Evidence.Jobs[job].Jitter)
                yield return new Violation(
                    "jitter",
                    job,
                    due,
                    $"{job}, due {due:HH:mm:ss}, is to start at {at:HH:mm:ss}, outside of its {file.Evidence.Jobs[job].Jitter.TotalSeconds} s"
                );
        }

        foreach (var start in file.Starts.Where(l => l.IsScheduled))
        {
            if (
                file.Evidence.StartTimes.TryGetValue((start.Job, start.Due), out var at)
                && start.ProcessCreatedAt
                    < at - Verdict.TimeTolerance - file.GetClockOffset(start.Node, start.ProcessCreatedAt)
            )
                yield return new Violation(
                    "jitter",
                    start.Job,
                    start.ProcessCreatedAt,
                    $"started {(at - start.ProcessCreatedAt).TotalMilliseconds:0} ms before {at:HH:mm:ss}, its start by the job's jitter: {start}"
                );
        }
    }
}
