using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Schedules;

namespace Dcron.Core.Rules;

/// <summary>
/// Jobs that run after others which do not exist. That is allowed, so that a set of jobs can be saved and deleted in any order, and said
/// wherever somebody looks: in the answers to both, in lists, by <c>why</c> and by <c>dcron doctor</c>.
/// </summary>
public static class LostParents
{
    /// <summary>The parents of a job that do not exist, in the order in which it names them.</summary>
    public static ImmutableArray<JobId> Of(JobDefinition job, Func<JobId, bool> exists) =>
        job.Schedule is AfterSchedule after ? Of(after.Jobs, exists) : [];

    public static ImmutableArray<JobId> Of(IEnumerable<JobId> parents, Func<JobId, bool> exists) => [.. parents.Where(parent => !exists(parent))];

    /// <summary>Whether a job cannot run while these parents do not exist: with <c>any</c> one that is there is enough.</summary>
    public static bool Stop(JobDefinition job, ImmutableArray<JobId> lost) =>
        job.Schedule is AfterSchedule after && !lost.IsEmpty && (after.Join == AfterJoin.All || lost.Length == after.Jobs.Length);

    /// <summary>For the answer to a request that saves or shows the job: one warning a parent.</summary>
    public static ImmutableArray<string> Warn(ImmutableArray<JobId> lost) => [.. lost.Select(parent => $"after: job '{parent}' does not exist yet")];

    /// <summary>For the answer to a deletion; null: no job runs after it.</summary>
    /// <param name="followers">As <see cref="JobView.Followers"/> has them before it.</param>
    public static string? WarnOfDeletion(JobId deleted, ImmutableArray<JobId> followers) => followers switch
    {
        [] => null,
        [var one] => $"after: '{one}' depends on the deleted job '{deleted}'; change its `after`, or recreate '{deleted}'",
        _ => $"after: {string.Join(", ", followers.Select(f => $"'{f}'"))} depend on the deleted job '{deleted}'; "
            + $"change their `after`, or recreate '{deleted}'",
    };
}
