using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Core.Rules;

// Marking a due time as succeeded.
public static partial class JobDecisions
{
    private static Decision MarkSucceeded(Decision decision, JobCommand.MarkSucceeded mark)
    {
        var job = decision.Job;
        var id = mark.InPlaceOf with { Suffix = mark.Suffix };
        if (job.Last.Any(last => last.Execution == id))
            return decision.WithReply(new JobReply.Accepted(JobChange.None, job.Revision, []));
        if ((WhyNotReplaceable(job, mark.InPlaceOf, decision.Context) ?? WhyOutdated(job, mark)) is { } reason)
            return decision.WithReply(new JobReply.Refused(reason));

        decision.Emit(
            new JobEvent.MarkedSucceeded(
                job.Name,
                decision.Now,
                id,
                mark.InPlaceOf.Suffix ?? "",
                mark.By,
                StoredReason.Mark(mark.By, mark.Reason)
            )
            {
                BackfillId = mark.BackfillId,
                Dependents = decision.Context.DependentsOf(job.Name),
            }
        );
        return decision.WithReply(new JobReply.Accepted(JobChange.Updated, job.Revision, []));
    }

    private static string? WhyOutdated(JobState job, JobCommand.MarkSucceeded mark)
    {
        var due = mark.InPlaceOf.Due;
        var checkedThrough = mark.CheckedThrough?.ToUnixTimeMilliseconds() ?? long.MinValue;
        if (
            job.Backfill?.Left.Contains(due) == true
            || job.Open.Any(open => open.Due == due && open.Trigger == Trigger.Backfill)
        )
            return $"a rerun or backfill of {mark.InPlaceOf} is running or queued; wait for it to finish, or cancel it";

        return
            job.Last.FirstOrDefault(last =>
                last.Execution.Due == due && last.At.ToUnixTimeMilliseconds() > checkedThrough
            )
                is { } ended
            ? $"{ended.Execution} has just finished; check its result, and try again if needed"
            : null;
    }
}
