using System.Collections.Immutable;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;
using Dcron.Ui.Jobs;

namespace Dcron.Ui.Now;

/// <summary>Jobs that are on and cannot run all the same.</summary>
/// <param name="First">A page's worth, by name.</param>
public sealed record StuckJobs(ImmutableArray<StuckJob> First, int Total)
{
    public const int MaxShown = 8;

    public static readonly StuckJobs None = new([], 0);

    internal static StuckJobs Of(IEnumerable<JobView> jobs, JobBlockers hindrances)
    {
        var found = jobs.Select(job => (job.Definition.Name, Why: hindrances.Why(job))).Where(j => j.Why is not null).Select(j => new StuckJob(j.Name, j.Why!)).ToList();
        return new StuckJobs([.. found.OrderBy(j => j.Job).Take(MaxShown)], found.Count);
    }
}

public sealed record StuckJob(JobId Job, string Why);
