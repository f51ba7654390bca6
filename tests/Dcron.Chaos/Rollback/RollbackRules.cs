using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Rollback;

/// <summary>Checks the ledger and the notifications of a run with store failovers.</summary>
internal static class RollbackRules
{
    /// <summary>Every job of the run has one attempt on one node, so any second start is a violation.</summary>
    public static IEnumerable<string> FindRepeats(IEnumerable<LedgerLine> ledger) =>
        from line in ledger
        where line.IsStart
        group line by line.Execution into starts
        where starts.Count() > 1
        select $"{starts.Key} ran more than once: {string.Join("; ", starts)}";

    /// <param name="alerts">When each notified rollback alert fired. It belongs to the last failover before it.</param>
    public static IEnumerable<string> FindWrongNotifications(
        IReadOnlyList<(StoreFailover Failover, DateTimeOffset At)> failovers,
        IEnumerable<DateTimeOffset> alerts
    )
    {
        var notified = alerts.Select(fired => failovers.Count(f => f.At <= fired) - 1).ToHashSet();
        if (notified.Contains(-1))
            yield return "a rollback was notified before the first failover";
        foreach (var (index, (failover, _)) in failovers.Index())
        {
            if (failover.LosesWrites && !notified.Contains(index))
                yield return $"{failover} lost journal entries, but no rollback was notified";
            if (!failover.LosesWrites && notified.Contains(index))
                yield return $"{failover} lost nothing, but a rollback was notified";
        }
    }
}
