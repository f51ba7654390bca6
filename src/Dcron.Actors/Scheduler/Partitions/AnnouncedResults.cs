namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Open attempts that are known to have ended: a ledger precedes its results, and a slow write lets results
/// queue behind other messages. Not durable, because ledgers restore it.</summary>
internal sealed class AnnouncedResults(Partition partition)
{
    private readonly Dictionary<AttemptId, DateTimeOffset> announcementTimes = [];

    public DateTimeOffset? GetAnnouncementTime(AttemptId id) =>
        announcementTimes.TryGetValue(id, out var at) ? at : null;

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

    public void Remove(AttemptId id) => announcementTimes.Remove(id);

    private void AddIfOpen(Incarnation on, AttemptId id, DateTimeOffset now)
    {
        if (
            partition.Jobs.FindOpenAttempt(id) is { IsFinished: false } attempt
            && partition.AttemptReports.MayReportOnAttempt(on, attempt, null)
        )
            announcementTimes[id] = now;
    }
}
