using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>Classifies Lost attempts by cause, using the ledger and the injected faults. Losses are reported, but are
/// not violations.</summary>
internal static class Losses
{
    // Dcron learns of a node's failure shortly after it happens.
    private static readonly TimeSpan DetectionSlack = TimeSpan.FromSeconds(1);

    public static IEnumerable<Loss> Classify(Evidence evidence)
    {
        var file = new EvidenceIndex(evidence);
        return from execution in evidence.History
            from attempt in execution.Attempts
            where attempt.Outcome == "Lost"
            select new Loss(execution.Id, attempt, GetCause(file, execution.Id, attempt));
    }

    private static LossCause GetCause(EvidenceIndex file, string execution, RecordedAttempt attempt)
    {
        var start = file.StartsByExecution[execution]
            .FirstOrDefault(l => l.Node == attempt.Node && l.Attempt == attempt.Number);
        var from = (start?.ProcessCreatedAt ?? ExecutionName.GetDueTime(execution)) - Lateness.ArmedAhead;
        var to = attempt.FinishedAt + DetectionSlack ?? file.Evidence.End;
        if (!file.Evidence.HadFault(attempt.Node, from, to))
            return LossCause.NoFault;
        if (start is null)
            return LossCause.InDoubt;
        return file.Survival.GetExposure(start) switch
        {
            Exposure.MachineLost => file.FindEndTime(start) is null ? LossCause.MachineLost : LossCause.ResultLost,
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
    /// <summary>The attempt started, and a fault killed or restarted only its node's process.</summary>
    Killed,

    /// <summary>The attempt's machine crashed while it ran, so the ledger has no end line.</summary>
    MachineLost,

    /// <summary>The attempt had ended, but its result was lost with the machine.</summary>
    ResultLost,

    /// <inheritdoc cref="Exposure.Terminated"/>
    Terminated,

    /// <inheritdoc cref="Exposure.AwayTooLong"/>
    AwayTooLong,

    /// <summary>The attempt ran on a node that was downed.</summary>
    TakenOut,

    /// <summary>The attempt never started, but its node did not confirm that in time. A crashed node cannot know
    /// whether the attempt started, even if it restarts immediately.</summary>
    InDoubt,

    /// <summary>No fault affected the attempt's node.</summary>
    NoFault,
}
