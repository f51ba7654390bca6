using Dcron.Core.Jobs;

namespace Dcron.Ui.Jobs;

/// <summary>Finds the remaining jobs that lose an upstream job in a deletion.</summary>
internal static class OrphanedDependents
{
    public static IReadOnlyList<JobId> By(IReadOnlyList<JobView> deleted) =>
        [.. deleted.SelectMany(j => j.Followers).Distinct().Except(deleted.Select(j => j.Definition.Name)).Order()];
}
