using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>The attempts that Dcron calls Lost, by what ledger and nemesis know of them: told, and no violation by itself.</summary>
internal static class Losses
{
    // An end is heard of a moment after it was.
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
    /// <summary>It ran, and the nemesis killed or restarted only the process of its node.</summary>
    Killed,

    /// <summary>It was running when the nemesis killed it with its machine: the ledger has no end line.</summary>
    MachineLost,

    /// <summary>It had ended, but its result was lost with the machine.</summary>
    ResultLost,

    /// <inheritdoc cref="Exposure.Terminated"/>
    Terminated,

    /// <inheritdoc cref="Exposure.AwayTooLong"/>
    AwayTooLong,

    /// <summary>It ran on a node that the cluster went on without.</summary>
    TakenOut,

    /// <summary>It never started. Its node could not know that after a crash, even if it was back at once, or did not report it in time.</summary>
    InDoubt,

    /// <summary>The nemesis had not struck its node.</summary>
    NoFault,
}
