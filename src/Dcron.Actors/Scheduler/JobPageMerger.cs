using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler;

/// <summary>Merges the job pages of all partitions into one page.</summary>
internal static class JobPageMerger
{
    public static JobsListed Merge(IReadOnlyList<JobsListed> parts, ListJobs query)
    {
        if (query.Deleted)
            return MergeDeleted(parts, query.Limit);
        var all = parts.SelectMany(p => p.Items).OrderBy(j => j.Definition.Name).Take(query.Limit + 1).ToList();
        var more = all.Count > query.Limit || parts.Any(p => p.More);
        return new JobsListed([.. all.Take(query.Limit)], more && all.Count > 0);
    }

    // A partition's page may end before the limit although more jobs follow. The merged page must then end at that
    // page's last name, or the next page would skip jobs.
    private static JobsListed MergeDeleted(IReadOnlyList<JobsListed> parts, int limit)
    {
        var through = parts.Where(p => p.More).Select(p => (JobId?)p.Deleted[^1].Name).Min();
        var all = parts
            .SelectMany(p => p.Deleted)
            .Where(d => through is null || d.Name <= through)
            .OrderBy(d => d.Name)
            .ToList();
        return new JobsListed([], all.Count > limit || through is not null) { Deleted = [.. all.Take(limit)] };
    }
}
