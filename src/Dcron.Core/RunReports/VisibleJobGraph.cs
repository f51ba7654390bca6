using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.RunReports;

/// <summary>The dependency graph of the jobs that are visible to a user.</summary>
public sealed class VisibleJobGraph(Func<JobId, JobView?> findJob)
{
    private readonly Dictionary<JobId, int> depthCache = [];

    public JobView? FindJob(JobId job) => findJob(job);

    public bool IsStandalone(JobId job) => !GetVisibleParents(job).Any() && !GetVisibleDependents(job).Any();

    /// <summary>All direct and indirect upstream jobs, nearest first.</summary>
    public IEnumerable<JobId> GetAncestors(IEnumerable<JobId> jobs) => TraverseBreadthFirst(jobs, GetVisibleParents);

    /// <summary>The job and all jobs connected to it by dependencies in either direction, nearest first.</summary>
    public IEnumerable<JobId> GetWorkflowJobs(JobId job) =>
        TraverseBreadthFirst([job], step => GetVisibleParents(step).Concat(GetVisibleDependents(step))).Prepend(job);

    /// <summary>Sorts jobs so that each comes after its upstream jobs.</summary>
    public IEnumerable<JobId> SortByRunOrder(IEnumerable<JobId> jobs) =>
        jobs.OrderBy(GetDependencyDepth).ThenBy(job => job);

    /// <summary>Sorts into run order within each workflow. Workflows keep the order of their first jobs.</summary>
    public IEnumerable<JobId> SortByWorkflow(IReadOnlyList<JobId> jobs)
    {
        var left = jobs.ToHashSet();
        return jobs.SelectMany(job =>
                left.Contains(job) ? SortByRunOrder(GetWorkflowJobs(job).Where(left.Remove).ToList()) : []
            )
            .ToList();
    }

    /// <summary>The latest due time that the job or an upstream job has reached, if any.</summary>
    public DateTimeOffset? GetLatestDueTime(JobId job, DateTimeOffset now) =>
        GetAncestors([job])
            .Append(job)
            .Select(findJob)
            .OfType<JobView>()
            .SelectMany(view =>
                view.OpenExecutions.Select(open => open.Id).Concat(view.LastOutcomes.Select(last => last.Execution))
            )
            .Where(id => string.IsNullOrEmpty(id.Suffix) && id.Due <= now)
            .Max(id => (DateTimeOffset?)id.Due);

    /// <summary>The job's workflow, without step states. A large workflow is truncated to the nearest steps.</summary>
    /// <param name="isImportant">Selects steps to keep regardless of distance, up to half of the step limit.</param>
    public WorkflowRun GetSurroundingWorkflow(JobId job, Func<JobId, bool> isImportant)
    {
        var all = GetWorkflowJobs(job).ToList();
        if (all.Count == 1)
            return WorkflowRun.None;
        var kept = all.Where(isImportant).Take(WorkflowRun.MaxSteps / 2).Union(all).Take(WorkflowRun.MaxSteps).ToList();
        var steps = SortByRunOrder(kept)
            .Select(step => new WorkflowStep(step, GetDependencyDepth(step), null)
            {
                Parents = [.. GetVisibleParents(step)],
                HiddenParentCount = CountHiddenParents(step),
            });
        return new WorkflowRun([.. steps], all.Count - kept.Count);
    }

    private int CountHiddenParents(JobId job) =>
        findJob(job)?.Definition.Schedule is AfterSchedule after ? after.Jobs.Count(parent => !IsVisible(parent)) : 0;

    /// <summary>The length of the longest dependency path to the job.</summary>
    public int GetDependencyDepth(JobId job)
    {
        // Iterative, because a chain may have thousands of jobs, and a read model taken during edits may contain a
        // dependency cycle.
        var open = new Stack<JobId>([job]);
        var entered = new HashSet<JobId>();
        while (open.TryPeek(out var top))
        {
            if (depthCache.ContainsKey(top))
                open.Pop();
            else if (!entered.Add(top))
                depthCache[top] = GetVisibleParents(top)
                    .Select(parent => depthCache.GetValueOrDefault(parent) + 1)
                    .DefaultIfEmpty()
                    .Max();
            else
                foreach (var parent in GetVisibleParents(top))
                    open.Push(parent);
        }

        return depthCache[job];
    }

    internal IEnumerable<JobId> GetVisibleParents(JobId job) =>
        findJob(job)?.Definition.Schedule is AfterSchedule after ? after.Jobs.Where(IsVisible) : [];

    internal IEnumerable<JobId> GetVisibleDependents(JobId job) => findJob(job)?.Dependents.Where(IsVisible) ?? [];

    private bool IsVisible(JobId job) => findJob(job) is not null;

    internal static IEnumerable<JobId> TraverseBreadthFirst(
        IEnumerable<JobId> from,
        Func<JobId, IEnumerable<JobId>> next
    )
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
