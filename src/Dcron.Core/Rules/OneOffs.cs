using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.Rules;

/// <summary>Detects one-off jobs that never run because their time had passed when they were saved.</summary>
public static class OneOffs
{
    /// <param name="stored">The stored job with this name, before or after the schedule was saved. Null if there is
    /// none.</param>
    public static ImmutableArray<string> GetPastTimeWarnings(Schedule schedule, JobView? stored, DateTimeOffset now)
    {
        if (schedule is not OnceSchedule once || once.DueTime > now)
            return [];
        var wasInTime =
            stored is { Definition.Schedule: OnceSchedule saved }
            && saved.DueTime == once.DueTime
            && (stored.UpdatedAt < once.DueTime || !IsMissed(stored));
        const string Remedy = "Set a later time, or run it manually";
        return wasInTime
            ? []
            : [$"schedule: {Instants.Format(once.DueTime)} has passed, so the job will not run. {Remedy}"];
    }

    /// <summary>Whether the only due time has passed without an execution or a later manual run.</summary>
    public static bool IsMissed(JobView job) =>
        job.Definition.Schedule is OnceSchedule once
        && job.ScheduleCursor >= once.DueTime
        && !job
            .OpenExecutions.Select(open => open.Id)
            .Concat(job.LastOutcomes.Select(last => last.Execution))
            .Any(run => CoversDueTime(run, once.DueTime));

    // A later run without a suffix belongs to the job's previous schedule.
    private static bool CoversDueTime(ExecutionId run, DateTimeOffset due) =>
        run.Due == due || (run.Due > due && !string.IsNullOrEmpty(run.Suffix));
}
