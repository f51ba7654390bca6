using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Simulation.Guarantee;

namespace Dcron.Actors.Tests.Simulation.Checkers;

/// <summary>Guarantee: a graceful shutdown affects a job no worse than a crash does.</summary>
internal sealed class ShutdownChecker(JournalReader journal)
{
    // The graceful shutdowns and their periods. The From field is null until the scheduler has learned of the shutdown.
    private readonly List<(NodeInfo Node, DateTimeOffset? From, DateTimeOffset Until)> shutdowns = [];

    /// <summary>Records that a working node begins a graceful shutdown, which ends by the given time.</summary>
    public void RecordShutdown(NodeInfo node, DateTimeOffset until) => shutdowns.Add((node, null, until));

    /// <summary>Records that the scheduler has processed its inbox, and so knows of all shutdowns.</summary>
    public void RecordShutdownsSeen(DateTimeOffset now)
    {
        for (var i = 0; i < shutdowns.Count; i++)
            shutdowns[i] = shutdowns[i] with { From = shutdowns[i].From ?? now };
    }

    /// <summary>Records that a node has stopped, was downed or was replaced by a new process.</summary>
    public void RecordNodeLeft(Incarnation on, DateTimeOffset now)
    {
        for (var i = 0; i < shutdowns.Count; i++)
            if (shutdowns[i].Node.Incarnation == on && now < shutdowns[i].Until)
                shutdowns[i] = shutdowns[i] with { Until = now };
    }

    /// <summary>Drops the shutdowns in progress, because the next scheduler may not learn of them.</summary>
    public void RecordSchedulerCrash(DateTimeOffset now) => shutdowns.RemoveAll(s => s.Until > now);

    public void CheckOutcomes()
    {
        var killed = journal.Events.OfType<JobEvent.ExecutionKilled>().Select(e => e.Execution).ToHashSet();
        foreach (var e in journal.Events)
        {
            switch (e)
            {
                case JobEvent.AttemptFinished { Result: { Outcome: Outcome.Cancelled, StartedAt: not null } result } x:
                    Require(
                        killed.Contains(x.Attempt.Execution)
                            || result.Reason.StartsWith("replaced by", StringComparison.Ordinal),
                        $"{x.Attempt} ran and is cancelled, which nobody wanted ({result.Reason}):\n{journal.DescribeEvents(x.Attempt.Execution)}"
                    );
                    break;
                case JobEvent.AttemptFinished { Result: { Outcome: Outcome.Skipped } result } x:
                    CheckSkip(x, result.Reason, GetNamedNodes(x.Attempt.Execution));
                    break;
                case JobEvent.DueTimesSkipped x:
                    CheckSkip(x, x.Reason, named: []);
                    break;
            }
        }
    }

    private IReadOnlyList<string> GetNamedNodes(ExecutionId id) =>
        journal.Events.OfType<JobEvent.ExecutionPlanned>().FirstOrDefault(e => e.Execution == id)?.Overrides?.Nodes
        ?? [];

    // A run on named nodes waits only for those, and gives way to the next run whether they crashed or are stopping.
    private void CheckSkip(JobEvent e, string reason, IReadOnlyList<string> named) =>
        Require(
            !reason.StartsWith("no eligible node", StringComparison.Ordinal)
                || (named.Count > 0 && reason.EndsWith("the next run is due", StringComparison.Ordinal))
                || !shutdowns.Any(s =>
                    s.From < e.At && e.At < s.Until && (named.Count == 0 || named.Contains(s.Node.Name))
                ),
            $"Skipped while the node that is missed did its last work: {e}"
        );
}
