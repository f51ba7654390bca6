using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Simulation.Guarantee;

namespace Dcron.Actors.Tests.Simulation.Checkers;

/// <summary>Guarantee: a cooldown skips exactly the due times during a run and during the cooldown after it.</summary>
internal sealed class CooldownChecker(JournalReader journal)
{
    /// <returns>The number of runs that followed a cooldown, and the number of skips that a cooldown caused after a run
    /// ended.</returns>
    public (int Runs, int Skips) CheckCooldowns()
    {
        var runs = 0;
        var skips = 0;
        foreach (var events in journal.Events.GroupBy(e => e.Job))
        {
            JobState? job = null;
            // latestEnd is the end of the latest run, and certainEnd is the latest end that the scheduler must honour.
            // They differ because the scheduler may ignore a run that was killed before the job had a cooldown.
            var certainEnd = (DateTimeOffset?)null;
            var latestEnd = (DateTimeOffset?)null;
            foreach (var e in events)
            {
                var cooldown = job?.Definition.Cooldown ?? TimeSpan.Zero;
                switch (e)
                {
                    case JobEvent.Put when job is null or { Deleted: true }:
                        certainEnd = null;
                        latestEnd = null;
                        break;
                    case JobEvent.Put x when x.Definition.Cooldown == TimeSpan.Zero:
                        certainEnd = null;
                        break;
                    case JobEvent.AttemptFinished { Result: { StartedAt: not null } or { Outcome: Outcome.Lost } } x
                        when !job!.BelongsToDeletedJob(x.Attempt.Execution):
                        latestEnd = Instants.Latest(latestEnd, x.Result.FinishedAt);
                        if (cooldown > TimeSpan.Zero)
                            certainEnd = Instants.Latest(certainEnd, Instants.Earlier(x.Result.FinishedAt, x.At));
                        break;
                    case JobEvent.ExecutionPlanned { Trigger: Trigger.Schedule or Trigger.CatchUp } x
                        when cooldown > TimeSpan.Zero:
                        var isFree =
                            job!.Open.IsEmpty && x.Execution.Due <= x.At && !(x.Execution.Due < certainEnd + cooldown);
                        Require(
                            isFree,
                            $"{x.Execution} was planned during a run or the cooldown from {certainEnd}:\n{journal.DescribeEvents(x.Execution)}"
                        );
                        if (certainEnd is not null)
                            runs++;
                        break;
                    case JobEvent.DueTimesSkipped x when StoredReason.IsCooldown(x.Reason) && job!.Open.IsEmpty:
                        Require(x.Through < latestEnd + cooldown, $"{x} reaches beyond the cooldown from {latestEnd}");
                        skips++;
                        break;
                }

                job = JobState.Apply(job, e);
            }
        }

        return (runs, skips);
    }
}
