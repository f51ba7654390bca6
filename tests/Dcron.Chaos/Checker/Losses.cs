using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>Classifies Lost attempts by cause, using the ledger and the injected faults. Losses are reported, but are not violations.</summary>
internal static class Losses
{
    // Dcron learns of a node's failure shortly after it happens.
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(1);

    public static IEnumerable<Loss> Of(Evidence evidence)
    {
        var file = new CaseFile(evidence);
        return from execution in evidence.History
               from attempt in execution.Attempts
               where attempt.Outcome == "Lost"
               select new Loss(execution.Id, attempt, CauseOf(file, execution.Id, attempt));
    }

    private static LossCause CauseOf(CaseFile file, string execution, RecordedAttempt attempt)
    {
        var start = file.StartsOf[execution].FirstOrDefault(l => l.Node == attempt.Node && l.Attempt == attempt.Number);
        var from = (start?.Born ?? ExecutionName.Due(execution)) - Lateness.ArmedAhead;
        var to = attempt.FinishedAt + Moment ?? file.Evidence.End;
        if (!file.Evidence.WasStruck(attempt.Node, from, to)) return LossCause.NoFault;
        if (start is null) return LossCause.InDoubt;
        return file.Survival.Of(start) switch
        {
            Exposure.MachineLost => file.EndOf(start) is null ? LossCause.MachineLost : LossCause.ResultLost,
            Exposure.Terminated => LossCause.Terminated,
            Exposure.AwayTooLong => LossCause.AwayTooLong,
            Exposure.ProcessEnded when file.Survival.WasKilledOrRestarted(start) => LossCause.Killed,
            _ => LossCause.TakenOut,
        };
    }
}

internal sealed record Loss(string Execution, RecordedAttempt Attempt, LossCause Cause);

internal enum LossCause
{
    /// <summary>It started, and a fault killed or restarted only its node's process.</summary>
    Killed,

    /// <summary>It was running when a fault crashed its machine, so the ledger has no end line.</summary>
    MachineLost,

    /// <summary>It had ended, but its result was lost with the machine.</summary>
    ResultLost,

    /// <inheritdoc cref="Exposure.Terminated"/>
    Terminated,

    /// <inheritdoc cref="Exposure.AwayTooLong"/>
    AwayTooLong,

    /// <summary>It ran on a node that was downed.</summary>
    TakenOut,

    /// <summary>It never started. Its node could not know that after a crash, even with an immediate restart, or did not report it in time.</summary>
    InDoubt,

    /// <summary>No fault affected its node.</summary>
    NoFault,
}
