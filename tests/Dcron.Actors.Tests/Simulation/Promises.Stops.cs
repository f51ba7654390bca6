using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation;

// A node that is stopped costs a job no more than one that crashes.
internal sealed partial class Promises
{
    // From when the scheduler has heard of it.
    private readonly List<(Incarnation On, DateTimeOffset? From, DateTimeOffset Until)> stops = [];

    /// <summary>A node that works is told to stop, and will have ended by then.</summary>
    public void Stops(Incarnation on, DateTimeOffset until) => stops.Add((on, null, until));

    /// <summary>The scheduler has taken all that it was told.</summary>
    public void Heard(DateTimeOffset now)
    {
        for (var i = 0; i < stops.Count; i++) stops[i] = stops[i] with { From = stops[i].From ?? now };
    }

    /// <summary>It has ended, or is thrown out.</summary>
    public void Left(Incarnation on, DateTimeOffset now)
    {
        for (var i = 0; i < stops.Count; i++)
            if (stops[i].On == on && now < stops[i].Until) stops[i] = stops[i] with { Until = now };
    }

    /// <summary>The next scheduler may not hear of what stops now.</summary>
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
