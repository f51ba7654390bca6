using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using static Dcron.Core.Primitives.DurationText;

namespace Dcron.Core.Findings;

/// <summary>Evaluates a job's SLA (<see cref="Expectations"/>).</summary>
public static class SlaRules
{
    /// <summary>The typical duration is the median of at most this many successful runs.</summary>
    public const int MaxBaselineRuns = 20;

    private const int MinBaselineRuns = 5;

    // Smaller deviations are ignored: a 2 s job that takes 5 s only indicates a busy machine.
    private static readonly TimeSpan DurationTolerance = TimeSpan.FromSeconds(30);

    /// <summary>The most recent deadline that has passed. Null if the job has no deadline.</summary>
    public static DateTimeOffset? FindLastDeadline(JobDefinition job, DateTimeOffset now)
    {
        if (job.Expect.DoneBy is not { } time || TimeZones.Find(GetDeadlineZone(job)) is not { } zone)
            return null;
        var at = DayTime.LastOccurrence(time, GetDeadlineZone(job), now);
        var offsetBefore = zone.GetUtcOffset(at.AddSeconds(-1));
        if (zone.GetUtcOffset(at) <= offsetBefore)
            return at;

        // A daylight saving jump skipped or landed on the deadline. Use the earlier offset, so that the run has as much
        // time as on other days.
        var postponed = at + (time - TimeOnly.FromDateTime(at.UtcDateTime + offsetBefore));
        return postponed <= now ? postponed : FindLastDeadline(job, at.AddSeconds(-1));
    }

    public static bool InheritsUpstreamTimeZone(JobDefinition job) =>
        job is { Expect: { DoneBy: not null, TimeZone: null }, Schedule: AfterSchedule { TimeZone: null } };

    /// <summary>The time zone shared by all scheduled upstream jobs, or null if they differ.</summary>
    public static string? FindCommonTimeZone(IEnumerable<JobAlertFacts> upstream)
    {
        var zones = upstream
            .Select(job => job.Definition.Schedule)
            .Where(schedule => schedule is not AfterSchedule)
            .Where(schedule => schedule.GetNextDueTime(DateTimeOffset.UnixEpoch) is not null)
            .Select(schedule => schedule.TimeZone ?? "UTC");
        return zones.Distinct().ToList() is [var zone] ? zone : null;
    }

    /// <summary>
    /// The last due time in the day before a deadline. A dependent job uses those of its upstream jobs. Null if nothing
    /// was due.
    /// </summary>
    /// <param name="upstream">All direct and indirect upstream jobs.</param>
    public static DateTimeOffset? FindRequiredDueTime(
        JobAlertFacts job,
        DateTimeOffset deadline,
        IReadOnlyDictionary<JobId, JobAlertFacts> upstream
    )
    {
        var through = deadline.AddSeconds(-1);
        var after = Instants.Later(FindLastDeadline(job.Definition, through)!.Value.AddSeconds(-1), job.CreatedAt);
        var found = new Dictionary<JobId, DateTimeOffset?>();
        return after < through ? FindDueTime(job) : null;

        DateTimeOffset? FindDueTime(JobAlertFacts? step)
        {
            if (step is null or { IsPaused: true } or { Definition.Schedule: AfterSchedule { On: AfterOn.Failure } })
                return null;
            if (!found.TryAdd(step.Name, null))
                return found[step.Name];
            var definition = step.Definition;
            if (definition.Schedule is not AfterSchedule join)
                return found[step.Name] = DueTimes.LatestRunnable(definition, after, through, 1) is [var last]
                    ? FindActualDueTime(step, last)
                    : null;
            var parents = join.Jobs.Select(parent => FindDueTime(upstream.GetValueOrDefault(parent))).ToList();
            var due =
                join.Join == AfterJoin.Any ? parents.Max()
                : parents.Contains(null) ? null
                : parents.Min();
            var counts =
                due is { } at
                && definition.WhyExcluded(at) is null
                && !(at < definition.StartsAt)
                && !(at >= definition.ExpiresAt);
            return found[step.Name] = counts ? due : null;
        }

        // Before an edit or a change of its time zone's rules, only the job's executions show when it was due.
        DateTimeOffset? FindActualDueTime(JobAlertFacts step, DateTimeOffset due) =>
            due > step.UpdatedAt
            && !step.LastOutcomes.Any(end =>
                end.Execution.Due > step.UpdatedAt
                && ZoneRuleChanges.MayBeSameLocalTime(step.Definition, end.Execution, due)
            )
                ? AfterCooldown(step, due)
                : step
                    .LastOutcomes.Select(end => end.Execution)
                    .Where(id => string.IsNullOrEmpty(id.Suffix))
                    .Select(id => id.Due)
                    .Concat(step.UnfinishedDueTimes)
                    .Where(at => at > after && at <= through)
                    .Max(at => (DateTimeOffset?)at);

        // A due time that a cooldown skipped need not meet the deadline. The run that started the cooldown must meet it
        // instead, if that run was due in the day before the deadline.
        DateTimeOffset? AfterCooldown(JobAlertFacts step, DateTimeOffset due)
        {
            var cooldown = step.Definition.Cooldown;
            var previous = step.LastOutcomes.FirstOrDefault(end =>
                end.Outcome != Outcome.Skipped && end.Execution.Due <= due && end.At <= deadline
            );
            if (cooldown == TimeSpan.Zero || previous is null || due >= previous.At + cooldown)
                return due;
            return previous.Execution.Due > after ? previous.Execution.Due : null;
        }
    }

    /// <summary>False if the alert kind belongs to an SLA that the job does not have.</summary>
    internal static bool IsAlertKindApplicable(Expectations expect, AlertKind kind) =>
        kind switch
        {
            AlertKind.Overdue => expect.DoneBy is not null,
            AlertKind.Late => expect.StartsWithin is not null,
            AlertKind.TooLong => expect.RunsAtMost is not null,
            AlertKind.TooShort => expect.RunsAtLeast is not null,
            _ => true,
        };

    internal static string? GetOverdueReason(JobAlertFacts job)
    {
        if (job.SlaDueTime is not { } due)
            return null;
        if (job.LastOutcomes.Any(end => end.Outcome == Outcome.Succeeded && end.Execution.Due >= due))
            return null;
        // If the list of retained results is full and all of them are for later due times, the success may have been
        // dropped from it, so the job is not reported as overdue.
        if (job.LastOutcomes.Count == JobState.MaxLastOutcomes && job.LastOutcomes[^1].Execution.Due > due)
            return null;
        var state = job.LastOutcomes.FirstOrDefault(end => end.Execution.Due >= due) is { } ended
            ? Cause.FromUpstreamOutcome(job.Name, ended.Outcome).Text
            : "it has not finished";
        return $"the run due at {Instants.Format(due)} had to finish by {DayTime.Format(job.Definition.Expect.DoneBy!.Value)} {GetDeadlineZone(job.Definition)}; {state}";
    }

    /// <summary>For each SLA, returns the run that determines its status and a description of the breach, or null if
    /// the SLA is met.</summary>
    internal static IEnumerable<(AlertKind Kind, RunTimes Run, string? Broken)> EvaluateRuns(JobAlertFacts job)
    {
        var expect = job.Definition.Expect;
        var runs = job.RunTimings.OrderByDescending(run => run.FinishedOrObservedAt).ThenBy(run => run.Id.Due).ToList();
        if (expect.StartsWithin is { } within && runs.Find(DecidesLateness) is { } start)
        {
            var what = start.Duration is null
                ? "it has not started"
                : $"it started {FormatElapsed(start.StartDelay!.Value)} late";
            var breach = start.StartDelay > within ? $"{what}; expected to start within {FormatElapsed(within)}" : null;
            yield return (AlertKind.Late, start, breach);
        }

        if (
            expect.RunsAtMost is { } most
            && runs.Find(run => run.Outcome == Outcome.Succeeded || IsLong(run)) is { } slow
        )
            yield return (AlertKind.TooLong, slow, IsLong(slow) ? DescribeDuration(slow, most, "at most") : null);
        if (expect.RunsAtLeast is { } least && runs.Find(run => run.Outcome == Outcome.Succeeded) is { } fast)
            yield return (AlertKind.TooShort, fast, IsShort(fast) ? DescribeDuration(fast, least, "at least") : null);

        bool DecidesLateness(RunTimes run) =>
            run.StartDelay > expect.StartsWithin || run is { StartDelay: not null, Outcome: not null };

        bool IsLong(RunTimes run) =>
            expect.RunsAtMost!.Fixed is { } bound
                ? run.Duration > bound
                : run.Duration > DurationTolerance
                    && GetTypicalDuration(runs, run) is { } usual
                    && run.Duration > 2 * usual
                    && run.Duration > usual + DurationTolerance;

        bool IsShort(RunTimes run) =>
            expect.RunsAtLeast!.Fixed is { } bound
                ? run.Duration < bound
                : GetTypicalDuration(runs, run) is { } usual
                    && run.Duration < usual / 4
                    && run.Duration < usual - DurationTolerance;

        string DescribeDuration(RunTimes run, RunLength bound, string side) =>
            $"it {(run.Outcome is null ? "was still running after" : "ran for")} {FormatElapsed(run.Duration!.Value)}; "
            + (
                bound.Fixed is null
                    ? $"the typical duration is {FormatElapsed(GetTypicalDuration(runs, run)!.Value)}"
                    : $"expected {side} {bound}"
            );
    }

    private static TimeSpan? GetTypicalDuration(List<RunTimes> latestFirst, RunTimes before)
    {
        var earlier = latestFirst.Where(run =>
            run is { Outcome: Outcome.Succeeded, Duration: not null }
            && run.FinishedOrObservedAt < before.FinishedOrObservedAt
        );
        var lengths = earlier.Take(MaxBaselineRuns).Select(run => run.Duration).Order().ToList();
        return lengths.Count < MinBaselineRuns ? null : lengths[lengths.Count / 2];
    }

    private static string GetDeadlineZone(JobDefinition job) => job.Expect.TimeZone ?? job.Schedule.TimeZone ?? "UTC";
}
