using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>Keeps a local time from running twice when new time zone rules move it to a later instant. The evidence is
/// the job's own state: its latest runs no longer fit its unchanged schedule. So the rule also holds after a restart,
/// and after a failover to a node with other tzdata.</summary>
internal static class ZoneRuleChanges
{
    public const string SkipReason =
        StoredReason.DuplicatePrefix + "the time zone's rules changed, and this local time has already run";

    private static readonly TimeSpan OffsetStep = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan MaxShift = TimeSpan.FromHours(12);

    // Frequent jobs keep their pace, as when daylight saving time ends.
    private static readonly TimeSpan MinInterval = TimeSpan.FromMinutes(5);

    /// <summary>Skips the due time if it has already run under other rules.</summary>
    public static bool TrySkipRepeat(Decision decision, DateTimeOffset due)
    {
        var job = decision.Job;
        if (
            job.Definition.Schedule.TimeZone is null
            || due - job.Cursor > MaxShift
            || due - job.StartedThrough < MinInterval
        )
            return false;
        var runs = GetLatestRuns(job, decision.Context);
        if (
            runs is not [var latest, ..]
            || due - latest < MinInterval
            || runs.TrueForAll(run => IsDue(job.Definition, run))
        )
            return false;
        if (due > latest + FindShift(job.Definition, runs))
            return false;
        // Dependent jobs are not notified, because one that runs on any outcome would run again.
        decision.Emit(
            new JobEvent.DueTimesSkipped(job.Name, decision.Now, Planning.SecondBefore(due), due, SkipReason)
        );
        return true;
    }

    /// <summary>Whether the run may be this due time under other rules.</summary>
    public static bool MayBeSameLocalTime(JobDefinition job, ExecutionId run, DateTimeOffset due) =>
        job.Schedule.TimeZone is not null
        && string.IsNullOrEmpty(run.Suffix)
        && (due - run.Due).Duration() <= MaxShift
        && !IsDue(job, run.Due);

    // The due times that the current schedule has planned, newest first.
    private static List<DateTimeOffset> GetLatestRuns(JobState job, PlanningContext context)
    {
        // A run that was armed before an edit may have started after it.
        var changedAt = job.ScheduleSince ?? job.UpdatedAt;
        var isOriginal = changedAt == job.CreatedAt && (job.Revision == 1 || job.ScheduleSince is not null);
        var since = isOriginal ? changedAt : changedAt + context.ArmAhead;
        return
        [
            .. job
                .Last.Select(last => last.Execution)
                .Concat(job.Open.Select(open => open.Id))
                .Where(id => string.IsNullOrEmpty(id.Suffix))
                .Select(id => id.Due)
                .Append(job.StartedThrough)
                .Where(due => due > since && due <= job.Cursor)
                .Distinct()
                .OrderDescending(),
        ];
    }

    // The smallest change of the offset that maps the most runs onto consecutive due times.
    private static TimeSpan FindShift(JobDefinition job, List<DateTimeOffset> runs) =>
        Enumerable
            .Range(0, (int)(MaxShift / OffsetStep) + 1)
            .SelectMany(steps => new[] { steps * OffsetStep, -steps * OffsetStep })
            .MaxBy(shift =>
                runs.TakeWhile(
                        (run, i) =>
                            IsDue(job, run + shift) && (i == 0 || job.NextDue(run + shift) == runs[i - 1] + shift)
                    )
                    .Count()
            );

    private static bool IsDue(JobDefinition job, DateTimeOffset at) => job.NextDue(Planning.SecondBefore(at)) == at;
}
