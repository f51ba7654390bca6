using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.Rules;

/// <summary>Handles dependencies on jobs that do not exist. These are allowed, so that jobs can be saved and deleted in
/// any order. They are reported in save and delete responses, in job lists, and by <c>why</c> and <c>dcron
/// doctor</c>.</summary>
public static class MissingParentRules
{
    /// <summary>The job's parents that do not exist, in the order in which the job declares them.</summary>
    public static ImmutableArray<JobId> FindMissingParents(JobDefinition job, Func<JobId, bool> exists) =>
        job.Schedule is AfterSchedule after ? FindMissingParents(after.Jobs, exists) : [];

    public static ImmutableArray<JobId> FindMissingParents(IEnumerable<JobId> parents, Func<JobId, bool> exists) =>
        [.. parents.Where(parent => !exists(parent))];

    /// <summary>With the join mode <c>any</c>, one existing parent is enough.</summary>
    public static bool IsBlockedByMissingParents(JobDefinition job, ImmutableArray<JobId> lost) =>
        job.Schedule is AfterSchedule after
        && !lost.IsEmpty
        && (after.Join == AfterJoin.All || lost.Length == after.Jobs.Length);

    /// <summary>One warning per missing parent, for responses that save or show the job.</summary>
    public static ImmutableArray<string> ToWarnings(ImmutableArray<JobId> lost) =>
        [.. lost.Select(parent => $"after: job '{parent}' does not exist yet")];

    /// <summary>The warning for the response to a deletion, or null if the job has no dependent jobs.</summary>
    /// <param name="dependents"><see cref="JobView.Dependents"/> from before the deletion.</param>
    public static string? GetDeletionWarning(JobId deleted, ImmutableArray<JobId> dependents) =>
        dependents switch
        {
            [] => null,
            [var one] =>
                $"after: '{one}' depends on the deleted job '{deleted}'; change its `after`, or recreate '{deleted}'",
            _ => $"after: {string.Join(", ", dependents.Select(f => $"'{f}'"))} depend on the deleted job '{deleted}'; "
                + $"change their `after`, or recreate '{deleted}'",
        };

    public static JobProblem? FindProblem(JobDefinition job, Func<JobId, bool> exists) =>
        FindMissingParents(job, exists) is var lost && IsBlockedByMissingParents(job, lost)
            ? new(MissReason.UpstreamMissing, $"upstream job not found: {string.Join(", ", lost)}")
            : null;
}
