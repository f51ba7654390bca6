using Dcron.Chaos.Operation;

namespace Dcron.Chaos.Checker;

/// <summary>Checks that stopping a node does not record attempts as cancelled.</summary>
internal static class StopRules
{
    /// <summary>A started attempt may be Cancelled only by a client or by its overlap policy. An attempt that a
    /// stopping node interrupts is Lost, as after a crash.</summary>
    public static IEnumerable<Violation> CancelledWithoutRequest(EvidenceIndex file)
    {
        var killed = file
            .Evidence.Calls.Where(c => c is { Kind: CallKind.Kill, Refused: false })
            .Select(c => c.Execution)
            .ToHashSet();
        return from start in file.Starts
            where file.GetJob(start).Overlap != "replace" && !killed.Contains(start.Execution)
            let record = file.FindAttempt(start)
            where record is { Outcome: "Cancelled" }
            select new Violation(
                "cut off",
                start.Job,
                record.FinishedAt ?? start.ProcessCreatedAt,
                $"nobody wanted it to end, and it is cancelled ({record.Reason}): {start}"
            );
    }
}
