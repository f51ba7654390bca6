namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Open attempts that are known to have ended: a ledger precedes its results, and a slow write lets results
/// queue behind other messages. Not durable, because ledgers restore it.</summary>
internal sealed class AnnouncedResults(Partition partition)
{
    private readonly Dictionary<JobId, Dictionary<AttemptId, DateTimeOffset>> timesByJob = [];

    public IReadOnlyDictionary<AttemptId, DateTimeOffset> GetForJob(JobId job) =>
        timesByJob.TryGetValue(job, out var times) ? times : ImmutableDictionary<AttemptId, DateTimeOffset>.Empty;

    public void AddFromLedger(NodeReady ready, DateTimeOffset now)
    {
        foreach (var entry in ready.LedgerEntries)
            if (entry.Phase == LedgerPhase.Finished)
                AddIfOpen(ready.Node.Incarnation, entry.Id, now);
    }

    public void AddFromReports(NodeReports reports, DateTimeOffset now)
    {
        // A result on the fast path does not cause planning, so the order of such results does not matter.
        foreach (var report in reports.Reports)
            if (report is Report.Finished && partition.Jobs.FindFastPathJob(report.Attempt.Execution.Job) is null)
                AddIfOpen(reports.Process, report.Attempt, now);
    }

    public void Remove(AttemptId id)
    {
        if (timesByJob.TryGetValue(id.Execution.Job, out var times) && times.Remove(id) && times.Count == 0)
            timesByJob.Remove(id.Execution.Job);
    }

    private void AddIfOpen(Incarnation on, AttemptId id, DateTimeOffset now)
    {
        if (
            partition.Jobs.FindOpenAttempt(id) is not { IsFinished: false } attempt
            || !partition.AttemptReports.MayReportOnAttempt(on, attempt, null)
        )
            return;
        if (!timesByJob.TryGetValue(id.Execution.Job, out var times))
            timesByJob[id.Execution.Job] = times = [];
        times[id] = now;
    }
}
