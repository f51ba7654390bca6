using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Simulation.Guarantee;

namespace Dcron.Actors.Tests.Simulation.Checkers;

/// <summary>Guarantees: an attempt starts at most once and on its own node, an execution is retried only after a
/// failure, and a killed execution is not retried.</summary>
internal sealed class AttemptChecker(JournalReader journal)
{
    private readonly Dictionary<AttemptId, NodeInfo> startedOn = [];
    private readonly Dictionary<ExecutionId, List<AttemptId>> firstAttempts = [];

    public bool HasStarted(ExecutionId execution) => startedOn.Keys.Any(id => id.Execution == execution);

    public void CheckAndRecordStart(AttemptId id, NodeInfo node)
    {
        var execution = id.Execution;
        Require(id.Node == node.Name, $"{id} started on {node.Name}");
        Require(startedOn.TryAdd(id, node), $"{id} started twice: on {startedOn.GetValueOrDefault(id)} and on {node}");
        if (id.Number > 1)
            Require(
                !GetFinishedAttempts(execution)
                    .Any(f => f.Attempt.Node == id.Node && f.Result.Outcome == Outcome.Succeeded),
                $"{id} started after a success on its node:\n{journal.DescribeEvents(execution)}"
            );

        if (journal.GetDefinitionsSincePlanning(execution).Any(d => d.OnLost == OnLost.Rerun || d.Target.Nodes != 1))
            return;
        if (id.Number > 1)
        {
            Require(
                GetFinishedAttempts(execution)
                    .Any(f =>
                        f.Attempt.Number == id.Number - 1 && f.Result.Outcome is Outcome.Failed or Outcome.TimedOut
                    ),
                $"{id} started, and no attempt before it is known to have failed:\n{journal.DescribeEvents(execution)}"
            );
            return;
        }

        if (!firstAttempts.TryGetValue(execution, out var others))
            firstAttempts[execution] = others = [];
        others.Add(id);
        Require(
            others.Count == 1,
            $"{execution} started more than once: {string.Join(" and ", others)}:\n{journal.DescribeEvents(execution)}"
        );
    }

    public void CheckKills()
    {
        var killed = new HashSet<(ExecutionId Execution, string Node)>();
        var planned = new HashSet<ExecutionId>();
        var ofDeletedJob = new HashSet<ExecutionId>();
        bool IsKilled(ExecutionId id, string node) => killed.Contains((id, "")) || killed.Contains((id, node));
        foreach (var e in journal.Events)
        {
            switch (e)
            {
                case JobEvent.ExecutionKilled x:
                    killed.Add((x.Execution, x.Node));
                    break;
                case JobEvent.Deleted x:
                    ofDeletedJob.UnionWith(planned.Where(id => id.Job == x.Job));
                    break;
                case JobEvent.ExecutionPlanned x:
                    planned.Add(x.Execution);
                    // A new job with the same name may run a due time that the deleted job never started, whether the
                    // kill came before or after the deletion.
                    if (ofDeletedJob.Remove(x.Execution))
                        killed.RemoveWhere(kill => kill.Execution == x.Execution);
                    break;
                case JobEvent.AttemptPlanned x:
                    Require(
                        !IsKilled(x.Execution, x.Attempt.Node),
                        $"{x.Execution} was killed and is tried again:\n{journal.DescribeEvents(x.Execution)}"
                    );
                    break;
                case JobEvent.AttemptMoved { Replacement: not null } x:
                    Require(
                        !IsKilled(x.OriginalAttempt.Execution, x.OriginalAttempt.Node),
                        $"{x.OriginalAttempt} was killed and moves on:\n{journal.DescribeEvents(x.OriginalAttempt.Execution)}"
                    );
                    break;
            }
        }
    }

    private IEnumerable<JobEvent.AttemptFinished> GetFinishedAttempts(ExecutionId id) =>
        journal.Events.OfType<JobEvent.AttemptFinished>().Where(e => e.Attempt.Execution == id);
}
