using Dcron.Core.Executions;

namespace Dcron.Core.History;

/// <summary>Combines an execution with its reruns on named nodes, which repair only those nodes.</summary>
internal static class PartialReruns
{
    /// <param name="runs">The executions of one due time, latest first.</param>
    /// <returns>The latest, unless it has left nodes unrepaired.</returns>
    public static AccountingEntry Combine(IEnumerable<(AccountingEntry Entry, bool NamesNodes)> runs)
    {
        var all = runs.ToList();
        var first = all.FindIndex(run => !run.NamesNodes) is >= 0 and var whole ? whole : all.Count - 1;
        return all.Take(first).Reverse().Select(run => run.Entry).Aggregate(all[first].Entry, Apply);
    }

    private static AccountingEntry Apply(AccountingEntry earlier, AccountingEntry rerun)
    {
        HashSet<string> named = [.. rerun.Summary?.Groups.SelectMany(group => group.Nodes) ?? [rerun.Node ?? ""]];
        var others = (earlier.Summary?.Groups ?? [])
            .Select(group => group with { Nodes = group.Nodes.RemoveAll(named.Contains) })
            .Where(group => !group.Nodes.IsEmpty)
            .ToList();
        if (rerun.Outcome == DueTimeOutcome.Open || !others.Exists(group => group.NeedsRerun))
            return rerun;

        var groups = others
            .Concat(rerun.Summary?.Groups ?? [new((Outcome)rerun.Outcome, rerun.Reason, "", [.. named])])
            .GroupBy(group => group with { Nodes = [] })
            .Select(same => same.Key with { Nodes = [.. same.SelectMany(group => group.Nodes)] })
            .OrderBy(group => Outcomes.GetSeverityRank(group.Outcome ?? Outcome.Skipped));
        var summary = earlier.Summary! with { Groups = [.. groups] };
        return others.Find(group => group is { NeedsRerun: true, Outcome: not (null or Outcome.Skipped) }) is { } left
            ? earlier with
            {
                Summary = summary,
                Outcome = (DueTimeOutcome)left.Outcome!,
                Reason = left.Reason,
                Node = left.Nodes[0],
            }
            : rerun with
            {
                Summary = summary,
            };
    }
}
