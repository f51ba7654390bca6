using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.Night;

/// <summary>Which job runs after which, among the jobs that somebody sees.</summary>
public sealed class JobChains(Func<JobId, JobView?> find)
{
    private readonly Dictionary<JobId, int> depths = [];

    public bool StandsAlone(JobId job) => !Parents(job).Any() && !Followers(job).Any();

    /// <summary>All that these run after, the nearest first.</summary>
    public IEnumerable<JobId> Before(IEnumerable<JobId> jobs) => Walk(jobs, Parents);

    /// <summary>The job with what it runs after and what runs after it, the nearest of each, in the order of running.</summary>
    public List<(JobId Job, int Depth)> Around(JobId job, int mostEachWay) =>
    [
        .. Before([job]).Take(mostEachWay).Append(job).Concat(Walk([job], Followers).Take(mostEachWay)).Distinct()
            .Select(step => (Job: step, Depth: DepthOf(step))).OrderBy(step => step.Depth).ThenBy(step => step.Job),
    ];

    /// <summary>The length of the longest way to it.</summary>
    public int DepthOf(JobId job)
    {
        // Without recursion, since a chain may be thousands long; and a picture that is taken during edits may show a circle.
        var (open, entered) = (new Stack<JobId>([job]), new HashSet<JobId>());
        while (open.TryPeek(out var top))
        {
            if (depths.ContainsKey(top)) open.Pop();
            else if (!entered.Add(top)) depths[top] = Parents(top).Select(parent => depths.GetValueOrDefault(parent) + 1).DefaultIfEmpty().Max();
            else foreach (var parent in Parents(top)) open.Push(parent);
        }

        return depths[job];
    }

    private IEnumerable<JobId> Parents(JobId job) => find(job)?.Definition.Schedule is AfterSchedule after ? after.Jobs.Where(IsSeen) : [];

    private IEnumerable<JobId> Followers(JobId job) => find(job)?.Followers.Where(IsSeen) ?? [];

    private bool IsSeen(JobId job) => find(job) is not null;

    private static IEnumerable<JobId> Walk(IEnumerable<JobId> from, Func<JobId, IEnumerable<JobId>> next)
    {
        var open = new Queue<JobId>(from);
        var seen = open.ToHashSet();
        while (open.TryDequeue(out var job))
            foreach (var other in next(job).Where(seen.Add))
            {
                open.Enqueue(other);
                yield return other;
            }
    }
}
