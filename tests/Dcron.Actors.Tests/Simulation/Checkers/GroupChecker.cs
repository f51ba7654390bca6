using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Simulation.Guarantee;

namespace Dcron.Actors.Tests.Simulation.Checkers;

/// <summary>Guarantees for a job on all nodes: a node repeats an execution only after its own failure, and each node
/// has a result in each execution.</summary>
internal sealed class GroupChecker(JournalReader journal)
{
    private readonly HashSet<string> neverDrained = ["n0", "n1", "n2"];

    public void RecordDrain(string node) => neverDrained.Remove(node);

    public void CheckStart(AttemptId id)
    {
        if (id.Execution.Suffix.Length > 0 && GetPlan(id.Execution).Overrides is { Nodes: [_, ..] named })
            Require(named.Contains(id.Node), $"{id} started, though the run names other nodes");
        if (id.Number == 1 || journal.GetDefinitionsSincePlanning(id.Execution).Any(d => d.Target.Nodes is not null))
            return;
        var previous = id with { Number = id.Number - 1 };
        Require(
            journal.Events.Any(e =>
                e is JobEvent.AttemptFinished { Result.Outcome: Outcome.Failed or Outcome.TimedOut or Outcome.Lost } x
                && x.Attempt == previous
            ),
            $"{id} started, though its node did not fail before:\n{journal.DescribeEvents(id.Execution)}"
        );
    }

    /// <summary>Requires that all jobs always ran on all nodes.</summary>
    /// <returns>The number of attempts that were skipped because their node was absent.</returns>
    public int CheckEveryNodeHasResult()
    {
        var results = journal.Events.OfType<JobEvent.AttemptFinished>().ToLookup(e => e.Attempt.Execution);
        foreach (var end in journal.Events.OfType<JobEvent.ExecutionEnded>())
        {
            // These outcomes account for the whole group.
            if (end.Outcome is Outcome.Skipped or Outcome.Cancelled)
                continue;
            var named = end.Execution.Suffix.Length > 0 ? GetPlan(end.Execution).Overrides?.Nodes.ToHashSet() : null;
            var missing = (named ?? neverDrained).Except(results[end.Execution].Select(e => e.Attempt.Node)).ToList();
            Require(
                missing.Count == 0,
                $"{end.Execution} has no result of {string.Join(", ", missing)}:\n{journal.DescribeEvents(end.Execution)}"
            );
        }

        return results.Sum(execution => execution.Count(e => StoredReason.IsAbsent(e.Result.Reason)));
    }

    private JobEvent.ExecutionPlanned GetPlan(ExecutionId id) =>
        journal.Events.OfType<JobEvent.ExecutionPlanned>().Last(e => e.Execution == id);
}
