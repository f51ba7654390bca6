using Akka.Actor;

namespace Dcron.Actors.Scheduler.Partitions;

internal sealed partial class PartitionRound
{
    /// <summary>
    /// Rules to persist, or null if unchanged. They follow the events, so that a partial write causes the rules to be
    /// applied again.
    /// </summary>
    public PauseRules? NewRules { get; private set; }

    /// <summary>
    /// Applies the pause rules to every job, and replies once the affected armed attempts are revoked.
    /// </summary>
    private void HandleApplyPauses(ApplyPauses request)
    {
        if (request.Rules.Version > partition.PauseRules.Version)
        {
            NewRules = partition.PauseRules = request.Rules;
            context = partition.CreateContext(now);
        }

        // Only affected jobs: this runs in every term, and deciding on all of 100,000 jobs would take a quarter of a
        // restart.
        foreach (
            var job in partition
                .Jobs.All.Where(j => j.Pause is not null || partition.PauseRules.FindFor(j.Definition) is not null)
                .ToList()
        )
            Decide(job.Name, before => DecidePauses(before!));
        replies.Add(_ =>
            partition.HeldReplies.Hold(
                [.. partition.Jobs.All.Where(j => partition.GetUnconfirmedNodes(j).Any()).Select(j => j.Name)],
                now + partition.Settings.RevocationTimeout,
                (unreached, self) =>
                    request.Asker.Tell(new PausesApplied(partition.Index, request.Rules.Version, unreached), self)
            )
        );
    }

    private Decision DecidePauses(JobState job)
    {
        var decision = new Decision(job, context);
        Pauses.ApplyPauseRules(decision);
        return decision;
    }
}
