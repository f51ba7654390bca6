using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.Findings;

/// <summary>Jobs that fail for the same cause, and the dependent jobs that did not run as a result.</summary>
public sealed record ProblemGroup(IReadOnlyList<FailingJob> Jobs, IReadOnlyList<JobView> BlockedDependents)
{
    /// <summary>Stays the same while jobs join and leave the group.</summary>
    public (string Code, string Cause, JobId? Job) Key => GetGroupKey(Jobs[0]);

    /// <summary>The most severe first, then those that affect the most jobs.</summary>
    public static List<ProblemGroup> GroupByCause(IReadOnlyList<FailingJob> failing)
    {
        var byName = failing.ToDictionary(one => one.Job.Definition.Name);
        var groups = failing
            .Select(one => (Job: one, Root: RootOf(one)))
            .GroupBy(one => GetGroupKey(one.Root))
            .Select(same => new ProblemGroup(
                [.. same.Where(one => ReferenceEquals(one.Job, one.Root)).Select(one => one.Job)],
                [.. same.Where(one => !ReferenceEquals(one.Job, one.Root)).Select(one => one.Job.Job)]
            ));
        return
        [
            .. groups.OrderByDescending(group =>
                (group.Jobs[0].Finding.Severity, group.Jobs.Count + group.BlockedDependents.Count)
            ),
        ];

        FailingJob RootOf(FailingJob job)
        {
            // The depth limit guards against a dependency cycle.
            var root = job;
            for (var depth = 0; depth < 1000; depth++)
            {
                var isBlocked = root.Finding.Reason == MissReason.Upstream;
                if (!isBlocked || root.Job.Definition.Schedule is not AfterSchedule after)
                    return root;
                var next = after.Jobs.Select(byName.GetValueOrDefault).FirstOrDefault(upstream => upstream is not null);
                if (next is null)
                    return root;
                root = next;
            }

            return job;
        }
    }

    // An exit code without an error message is no evidence of a shared cause, so such jobs stay separate.
    private static (string, string, JobId?) GetGroupKey(FailingJob one)
    {
        var cause = one.Finding.Cause;
        var hasNoMessage = one.Job.LastOutcomes.Any(last => last.Outcome == Outcome.Failed && last.Reason == cause);
        return (one.Finding.Code.Name, cause, hasNoMessage ? one.Job.Definition.Name : (JobId?)null);
    }
}
