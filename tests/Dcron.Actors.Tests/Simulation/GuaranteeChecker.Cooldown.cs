using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation;

// Guarantee: a cooldown skips exactly the due times during a run and during the cooldown after it.
internal sealed partial class GuaranteeChecker
{
    /// <returns>The number of runs that followed a cooldown, and the number of skips that a cooldown caused after a run
    /// ended.</returns>
    public (int Runs, int Skips) CheckCooldowns()
    {
        var runs = 0;
        var skips = 0;
        foreach (var events in Events().GroupBy(e => e.Job))
        {
            JobState? job = null;
            // The scheduler may ignore a run that was killed before the job had a cooldown.
            var certain = (DateTimeOffset?)null;
            var latest = (DateTimeOffset?)null;
            foreach (var e in events)
            {
                var cooldown = job?.Definition.Cooldown ?? TimeSpan.Zero;
                switch (e)
                {
                    case JobEvent.Put when job is null or { Deleted: true }:
                        certain = null;
                        latest = null;
                        break;
                    case JobEvent.Put x when x.Definition.Cooldown == TimeSpan.Zero:
                        certain = null;
                        break;
                    case JobEvent.AttemptFinished { Result: { StartedAt: not null } or { Outcome: Outcome.Lost } } x
                        when !job!.IsOrphan(x.Attempt.Execution):
                        latest = Instants.Latest(latest, x.Result.FinishedAt);
                        if (cooldown > TimeSpan.Zero)
                            certain = Instants.Latest(certain, Instants.Earlier(x.Result.FinishedAt, x.At));
                        break;
                    case JobEvent.ExecutionPlanned { Trigger: Trigger.Schedule or Trigger.CatchUp } x
                        when cooldown > TimeSpan.Zero:
                        var isFree =
                            job!.Open.IsEmpty && x.Execution.Due <= x.At && !(x.Execution.Due < certain + cooldown);
                        Require(
                            isFree,
                            $"{x.Execution} was planned during a run or the cooldown from {certain}:\n{DescribeEvents(x.Execution)}"
                        );
                        if (certain is not null)
                            runs++;
                        break;
                    case JobEvent.DueTimesSkipped x when StoredReason.IsCooldown(x.Reason) && job!.Open.IsEmpty:
                        Require(x.Through < latest + cooldown, $"{x} reaches beyond the cooldown from {latest}");
                        skips++;
                        break;
                }

                job = JobState.Apply(job, e);
            }
        }

        return (runs, skips);
    }
}
