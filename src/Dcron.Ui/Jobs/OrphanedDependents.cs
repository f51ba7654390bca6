namespace Dcron.Ui.Jobs;

/// <summary>Finds the remaining jobs that lose an upstream job in a deletion.</summary>
internal static class OrphanedDependents
{
    public static IReadOnlyList<JobId> Find(IReadOnlyList<JobView> deleted) =>
        [.. deleted.SelectMany(j => j.Dependents).Distinct().Except(deleted.Select(j => j.Definition.Name)).Order()];
}
