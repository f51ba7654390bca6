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

    /// <summary>The last attempt of each placement, in linear time apart from sorting.</summary>
    internal static List<(string Node, int Number, Outcome Outcome)> GetLastAttempts(
        List<(string Node, int Number, Outcome Outcome)> all
    )
    {
        var counted = all.Where(a => a.Outcome != Outcome.Skipped).ToList();
        if (counted.Count == 0)
            return all;

        var last = new List<(string Node, int Number, Outcome Outcome)>();
        var indexByNode = new Dictionary<string, int>();
        var rounds = all.ToLookup(a => a.Number);
        foreach (var round in counted.GroupBy(a => a.Number).OrderBy(g => g.Key))
        {
            // A retry that its node declined lies between the failure and the attempt that replaces it.
            var replaced = round.Key - 1;
            while (rounds.Contains(replaced) && rounds[replaced].All(a => a.Outcome == Outcome.Skipped))
                replaced--;
            var nodes = round.Select(a => a.Node).ToHashSet();
            var replaceable = new Queue<int>(
                from one in last.Index()
                where one.Item.Number == replaced && one.Item.Outcome != Outcome.Succeeded
                where !nodes.Contains(one.Item.Node)
                orderby one.Item.Outcome != Outcome.Lost
                select one.Index
            );
            foreach (var attempt in round.OrderBy(a => a.Node, StringComparer.Ordinal))
            {
                var isRetry = indexByNode.TryGetValue(attempt.Node, out var index) && last[index].Number < round.Key;
                if (isRetry || replaceable.TryDequeue(out index))
                {
                    indexByNode.Remove(last[index].Node);
                    last[index] = attempt;
                }
                else
                {
                    index = last.Count;
                    last.Add(attempt);
                }
                indexByNode[attempt.Node] = index;
            }
        }

        return last;
    }

    internal static int GetSeverityRank(Outcome outcome)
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
