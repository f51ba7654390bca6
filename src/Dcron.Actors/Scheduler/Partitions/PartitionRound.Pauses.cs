using Akka.Actor;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler.Partitions;

internal sealed partial class PartitionRound
{
    /// <summary>Rules to persist after the events, so that what is torn between them is done again; null: they are as they were.</summary>
    public PauseRules? NewRules { get; private set; }

    /// <summary>Lets every job follow the rules, and answers when nothing that was armed can start any more.</summary>
    private void Take(FollowPauses follow)
    {
        if (follow.Rules.Version > partition.PauseRules.Version)
        {
            NewRules = partition.PauseRules = follow.Rules;
            context = partition.Context(now);
        }

        // Every term begins with this: deciding about all jobs was a quarter of a restart with 100,000.
        foreach (var job in partition.Jobs.All.Where(j => j.Pause is not null || partition.PauseRules.For(j.Definition) is not null).ToList())
            Decide(job.Name, before => Followed(before!));
        replies.Add(_ => partition.Held.Hold(
            [.. partition.Jobs.All.Where(j => partition.Unconfirmed(j).Any()).Select(j => j.Name)],
            now + partition.Settings.RevocationTimeout,
            (unreached, self) => follow.Asker.Tell(new PausesFollowed(partition.Index, follow.Rules.Version, unreached), self)));
    }

    private Decision Followed(JobState job)
    {
        var decision = new Decision(job, context);
        Pauses.Follow(decision);
        return decision;
    }
}
