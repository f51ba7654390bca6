using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation;

// Guarantee: a graceful shutdown affects a job no worse than a crash does.
internal sealed partial class Promises
{
    // From is null until the scheduler has learned of the shutdown.
    private readonly List<(Incarnation On, DateTimeOffset? From, DateTimeOffset Until)> stops = [];

    /// <summary>Records that a working node begins a graceful shutdown, which ends by the given time.</summary>
    public void Stops(Incarnation on, DateTimeOffset until) => stops.Add((on, null, until));

    /// <summary>Records that the scheduler has processed its inbox, and so knows of all shutdowns.</summary>
    public void Heard(DateTimeOffset now)
    {
        for (var i = 0; i < stops.Count; i++) stops[i] = stops[i] with { From = stops[i].From ?? now };
    }

    /// <summary>Records that a node has stopped or was downed.</summary>
    public void Left(Incarnation on, DateTimeOffset now)
    {
        for (var i = 0; i < stops.Count; i++)
            if (stops[i].On == on && now < stops[i].Until) stops[i] = stops[i] with { Until = now };
    }

    /// <summary>Drops the shutdowns in progress, because the next scheduler may not learn of them.</summary>
    public void SchedulerDied(DateTimeOffset now) => stops.RemoveAll(s => s.Until > now);

    private void CheckStops()
    {
        var killed = Events().OfType<JobEvent.ExecutionKilled>().Select(e => e.Execution).ToHashSet();
        foreach (var e in Events())
        {
            switch (e)
            {
                case JobEvent.AttemptFinished { Result: { Outcome: Outcome.Cancelled, StartedAt: not null } result } x:
                    Require(killed.Contains(x.Attempt.Execution) || result.Reason.StartsWith("replaced by", StringComparison.Ordinal), $"{x.Attempt} ran and is cancelled, which nobody wanted ({result.Reason}):\n{Story(x.Attempt.Execution)}");
                    break;
                case JobEvent.AttemptFinished { Result: { Outcome: Outcome.Skipped } result } x: CheckSkip(x, result.Reason); break;
                case JobEvent.DueTimesSkipped x: CheckSkip(x, x.Reason); break;
            }
        }
    }

    private void CheckSkip(JobEvent e, string reason) =>
        Require(!reason.StartsWith("no eligible node", StringComparison.Ordinal) || !stops.Any(s => s.From < e.At && e.At < s.Until), $"Skipped while the node that is missed did its last work: {e}");
}
