using Dcron.Core.Jobs;

namespace Dcron.Ui.Jobs;

/// <summary>Jobs that stay when others are deleted, and ran after one of those.</summary>
internal static class OrphanedDependents
{
    public static IReadOnlyList<JobId> By(IReadOnlyList<JobView> deleted) =>
        [.. deleted.SelectMany(j => j.Followers).Distinct().Except(deleted.Select(j => j.Definition.Name)).Order()];
}
