namespace Dcron.Core.Primitives;

/// <summary>Derives an execution's outcome from its attempts: the worst of the last attempts of all placements. Skipped
/// attempts, whose node left before the due time, count only if there are no others.</summary>
/// <remarks>A placement is one of the nodes that the execution was planned for. Attempt n replaces attempt n-1 of the
/// same node. If that node has none, it replaces attempt n-1 of a node without an attempt n, preferring a lost one. A
/// retry on another node thus supersedes a lost attempt.</remarks>
public static class Outcomes
{
    private static readonly Outcome[] WorstFirst =
    [
        Outcome.Failed,
        Outcome.TimedOut,
        Outcome.Lost,
        Outcome.Cancelled,
        Outcome.Skipped,
        Outcome.Succeeded,
    ];

    /// <exception cref="ArgumentException">There is no attempt, or an outcome is unknown.</exception>
    public static Outcome FromAttempts(IEnumerable<(string Node, int Number, Outcome Outcome)> attempts) =>
        GetDecidingAttempt(attempts).Outcome;

    /// <summary>The attempt that determines the execution's outcome: the worst of the last attempts, with ties broken
    /// by node name.</summary>
    /// <exception cref="ArgumentException">There is no attempt, or an outcome is unknown.</exception>
    public static (string Node, int Number, Outcome Outcome) GetDecidingAttempt(
        IEnumerable<(string Node, int Number, Outcome Outcome)> attempts
    )
    {
        var all = attempts.ToList();
        if (all.Count == 0)
            throw new ArgumentException("An execution without attempts has no outcome.", nameof(attempts));
        if (all.Count == 1)
            return all[0];
        return GetLastAttempts(all)
            .OrderBy(a => GetSeverityRank(a.Outcome))
            .ThenBy(a => a.Node, StringComparer.Ordinal)
            .First();
    }

    private static List<(string Node, int Number, Outcome Outcome)> GetLastAttempts(
        List<(string Node, int Number, Outcome Outcome)> all
    )
    {
        var counted = all.Where(a => a.Outcome != Outcome.Skipped).ToList();
        if (counted.Count == 0)
            return all;

        var last = new List<(string Node, int Number, Outcome Outcome)>();
        foreach (var round in counted.GroupBy(a => a.Number).OrderBy(g => g.Key))
        {
            var nodes = round.Select(a => a.Node).ToHashSet();
            foreach (var attempt in round.OrderBy(a => a.Node, StringComparer.Ordinal))
            {
                var replaced = FindReplacedAttemptIndex(last, attempt, nodes);
                if (replaced < 0)
                    last.Add(attempt);
                else
                    last[replaced] = attempt;
            }
        }

        return last;
    }

    private static int FindReplacedAttemptIndex(
        List<(string Node, int Number, Outcome Outcome)> last,
        (string Node, int Number, Outcome Outcome) attempt,
        HashSet<string> round
    )
    {
        var own = last.FindIndex(a => a.Node == attempt.Node && a.Number < attempt.Number);
        if (own >= 0 || attempt.Number == 1)
            return own;

        var free = last.FindIndex(a => IsReplaceable(a) && a.Outcome == Outcome.Lost);
        return free >= 0 ? free : last.FindIndex(IsReplaceable);

        bool IsReplaceable((string Node, int Number, Outcome Outcome) a) =>
            a.Number == attempt.Number - 1 && !round.Contains(a.Node) && a.Outcome != Outcome.Succeeded;
    }

    private static int GetSeverityRank(Outcome outcome)
    {
        var rank = Array.IndexOf(WorstFirst, outcome);
        return rank >= 0
            ? rank
            : throw new ArgumentException(
                $"Outcome {outcome} has no place in the order from worst to best.",
                nameof(outcome)
            );
    }
}
