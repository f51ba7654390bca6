using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.Rules;

/// <summary>Finds the pauses that keep a dependent job from being triggered.</summary>
public static class PausedUpstream
{
    /// <param name="find">Returns null for a job that is not visible, which is assumed not to be paused.</param>
    /// <returns>The paused upstream jobs. Empty if scheduled runs still reach the job.</returns>
    public static ImmutableArray<JobId> FindPausedUpstreamJobs(JobView job, Func<JobId, JobView?> find)
    {
        Dictionary<JobId, ImmutableArray<JobId>> known = [];
        return FindUpstreamPauses(job);

        ImmutableArray<JobId> FindUpstreamPauses(JobView step)
        {
            if (step.Definition.Schedule is not AfterSchedule after)
                return [];
            var parents = after.Jobs.Select(FindPauses).ToList();
            return after.Join == AfterJoin.Any && parents.Exists(paused => paused.IsEmpty)
                ? []
                : [.. parents.SelectMany(paused => paused).Distinct()];
        }

        ImmutableArray<JobId> FindPauses(JobId name)
        {
            if (known.TryAdd(name, []) && find(name) is { } step)
                known[name] = step.Pause is null ? FindUpstreamPauses(step) : [name];
            return known[name];
        }
    }
}
