using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.Night;

/// <summary>Which job runs after which, among the jobs that somebody sees.</summary>
public sealed class JobChains(Func<JobId, JobView?> find)
{
    private readonly Dictionary<JobId, int> depths = [];

    public JobView? Find(JobId job) => find(job);

    public bool StandsAlone(JobId job) => !Parents(job).Any() && !Followers(job).Any();

    /// <summary>All that these run after, the nearest first.</summary>
    public IEnumerable<JobId> Before(IEnumerable<JobId> jobs) => Walk(jobs, Parents);

    /// <summary>The job and all jobs that dependencies connect it with in either direction, the nearest first.</summary>
    public IEnumerable<JobId> Workflow(JobId job) => Walk([job], step => Parents(step).Concat(Followers(step))).Prepend(job);

    /// <summary>Each job comes after those that it depends on.</summary>
    public IEnumerable<JobId> InRunOrder(IEnumerable<JobId> jobs) => jobs.OrderBy(DepthOf).ThenBy(job => job);

    /// <summary>The same, with the jobs of each workflow together. Workflows keep the order of their first jobs.</summary>
    public IEnumerable<JobId> ByWorkflow(IReadOnlyList<JobId> jobs)
    {
        var left = jobs.ToHashSet();
        return jobs.SelectMany(job => left.Contains(job) ? InRunOrder(Workflow(job).Where(left.Remove).ToList()) : []).ToList();
    }

    /// <summary>The latest due time that the job or a job upstream has reached; null: there is none yet.</summary>
    public DateTimeOffset? LatestDue(JobId job, DateTimeOffset now) => Before([job]).Append(job).Select(find).OfType<JobView>()
        .SelectMany(view => view.Open.Select(open => open.Id).Concat(view.Last.Select(last => last.Execution)))
        .Where(id => string.IsNullOrEmpty(id.Suffix) && id.Due <= now).Max(id => (DateTimeOffset?)id.Due);

    /// <summary>The workflow of a job, without states. Of a large one, it keeps the nearest steps.</summary>
    /// <param name="isImportant">Such steps are kept however far away they are, and may take half of the room.</param>
    public WorkflowRun Around(JobId job, Func<JobId, bool> isImportant)
    {
        var all = Workflow(job).ToList();
        if (all.Count == 1) return WorkflowRun.None;
        var kept = all.Where(isImportant).Take(WorkflowRun.MaxSteps / 2).Union(all).Take(WorkflowRun.MaxSteps).ToList();
        var steps = InRunOrder(kept).Select(step => new ChainStep(step, DepthOf(step), null)
        {
            Parents = [.. Parents(step)],
            HiddenParents = (find(step)?.Definition.Schedule as AfterSchedule)?.Jobs.Count(parent => !IsSeen(parent)) ?? 0,
        });
        return new WorkflowRun([.. steps], all.Count - kept.Count);
    }

    /// <summary>A recorded reason, without the name of an upstream job that is not seen.</summary>
    public string Redact(string reason) => StoredReason.UpstreamJob(reason) is { } upstream && !IsSeen(upstream)
        ? "an upstream job outside your label scope did not succeed"
        : reason;

    public ExecutionView Redact(ExecutionView run) => run with
    {
        Reason = Redact(run.Reason),
        Attempts = [.. run.Attempts.Select(one => one.Result is { } result ? one with { Result = result with { Reason = Redact(result.Reason) } } : one)],
    };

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

    internal IEnumerable<JobId> Parents(JobId job) => find(job)?.Definition.Schedule is AfterSchedule after ? after.Jobs.Where(IsSeen) : [];

    internal IEnumerable<JobId> Followers(JobId job) => find(job)?.Followers.Where(IsSeen) ?? [];

    private bool IsSeen(JobId job) => find(job) is not null;

    internal static IEnumerable<JobId> Walk(IEnumerable<JobId> from, Func<JobId, IEnumerable<JobId>> next)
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
