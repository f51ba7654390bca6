using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>The attempts that Dcron calls Lost, by what ledger and nemesis know of them: told, and no violation by itself.</summary>
internal static class Losses
{
    // An end is heard of a moment after it was.
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(1);

    public static IEnumerable<Loss> Of(Evidence evidence)
    {
        var starts = evidence.Ledger.Where(l => l.IsStart).ToLookup(l => (l.Execution, l.Node, l.Attempt));
        return from execution in evidence.History
               from attempt in execution.Attempts
               where attempt.Outcome == "Lost"
               let start = starts[(execution.Id, attempt.Node, attempt.Number)].FirstOrDefault()
               select new Loss(execution.Id, attempt, CauseOf(evidence, execution.Id, attempt, start));
    }

    private static LossCause CauseOf(Evidence evidence, string execution, RecordedAttempt attempt, LedgerLine? start)
    {
        var from = (start?.Born ?? ExecutionName.Due(execution)) - Lateness.ArmedAhead;
        var to = attempt.FinishedAt + Moment ?? evidence.End;
        if (!evidence.WasStruck(attempt.Node, from, to)) return LossCause.NoFault;
        if (start is null) return LossCause.InDoubt;
        var death = evidence.Deaths.Where(d => d.Node == attempt.Node && d.At >= start.Born).MinBy(d => d.At);
        var wasKilled = death is not null && death.At <= to
            && evidence.Faults.Any(f => f.Kind is "kill" or "crash" && f.Target == attempt.Node && (f.From - death.At).Duration() <= Moment);
        return wasKilled ? LossCause.Killed : LossCause.TakenOut;
    }
}

internal sealed record Loss(string Execution, RecordedAttempt Attempt, LossCause Cause);

internal enum LossCause
{
    /// <summary>It ran, and the nemesis killed the process of its node.</summary>
    Killed,

    /// <summary>It ran on a node that the cluster went on without.</summary>
    TakenOut,

    /// <summary>It never started, and its node could not say so in time.</summary>
    InDoubt,

    /// <summary>The nemesis had not struck its node.</summary>
    NoFault,
}
