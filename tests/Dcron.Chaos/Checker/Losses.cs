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
            Exposure.MachineLost => LossCause.MachineLost,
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

    /// <inheritdoc cref="Exposure.MachineLost"/>
    MachineLost,

    /// <inheritdoc cref="Exposure.Terminated"/>
    Terminated,

    /// <inheritdoc cref="Exposure.AwayTooLong"/>
    AwayTooLong,

    /// <summary>It ran on a node that the cluster went on without.</summary>
    TakenOut,

    /// <summary>It never started, and its node could not say so in time.</summary>
    InDoubt,

    /// <summary>The nemesis had not struck its node.</summary>
    NoFault,
}
