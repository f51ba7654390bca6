using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>The rules for marking a due time as succeeded without running it.</summary>
internal static class SuccessMarks
{
    public static Decision MarkSucceeded(Decision decision, JobCommand.MarkSucceeded mark)
    {
        var job = decision.Job;
        var id = mark.ReplacedExecution with { Suffix = mark.Suffix };
        if (job.Last.Any(last => last.Execution == id))
            return decision.WithReply(new JobReply.Accepted(JobChange.None, job.Revision, []));
        var reason = ManualRuns.WhyNotReplaceable(job, mark.ReplacedExecution, decision.Context)
            ?? WhyOutdated(job, mark);
        if (reason is not null)
            return decision.WithReply(new JobReply.Refused(reason));

        var suffix = mark.ReplacedExecution.Suffix ?? "";
        var note = StoredReason.FormatMarkedSucceeded(mark.RequestedBy, mark.Reason);
        var marked = new JobEvent.MarkedSucceeded(job.Name, decision.Now, id, suffix, mark.RequestedBy, note)
        {
            BackfillId = mark.BackfillId,
            Dependents = decision.Context.GetDependents(job.Name),
        };
        decision.Emit(marked);
        return decision.WithReply(new JobReply.Accepted(JobChange.Updated, job.Revision, []));
    }

    private static string? WhyOutdated(JobState job, JobCommand.MarkSucceeded mark)
    {
        var due = mark.ReplacedExecution.Due;
        var checkedThrough = mark.LatestCheckedResultAt?.ToUnixTimeMilliseconds() ?? long.MinValue;
        var isQueued = job.Backfill?.Left.Contains(due) == true;
        if (isQueued || job.Open.Any(open => open.Due == due && open.Trigger == Trigger.Backfill))
            return $"a rerun or backfill of {mark.ReplacedExecution} is running or queued; wait for it to finish, or cancel it";

        var ended = job.Last.FirstOrDefault(last =>
            last.Execution.Due == due && last.At.ToUnixTimeMilliseconds() > checkedThrough
        );
        return ended is null ? null : $"{ended.Execution} has just finished; check its result, and try again if needed";
    }
}
